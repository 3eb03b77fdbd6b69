import type { AttributeSchema } from "@concordat/replica";
import { isRecord } from "@concordat/replica/portable";

/**
 * The heap memory that a transaction needs for each part of an entry until it has committed, as measured on Node.js 20.
 * A part that merges separately costs far more than a value inside a JSON document, because it has a change ID.
 */
const BYTES = {
  attribute: 250,
  distinctName: 250,
  counter: 400,
  mapKey: 280,
  setElement: 140,
  storedSetElement: 110,
  /** A stored element of a set that is edited, or that loses the element in a replacement, needs this much more. */
  editedSetElement: 30,
  removedSetElement: 90,
  /** The additional cost of a stored attribute or map key that is removed, with no given value in its place. */
  removedValue: 120,
  /** The entries with the same value share most of the cost of updating an index. */
  indexRow: 60,
  indexedValue: 490,
  releasedUniqueValue: 500,
  container: 64,
  value: 8,
} as const;

/** A longer encoded value is kept outside the heap. */
const INLINE_BYTES_MAX = 64;

/** What an operation does to a stored value. An edit adds or removes some elements of a set or keys of a map. */
export type Effect = { readonly how: "edited" | "deleted" } | { readonly how: "replaced"; readonly by?: unknown };

/** Estimates the heap memory of the parts of one transaction. Each method returns the additional bytes. */
export class HeapEstimate {
  readonly #names = new Set<string>();
  readonly #indexedValues = new Map<AttributeSchema, Set<unknown>>();

  /** Estimates a value or a change in the request, which stays on the heap in its decoded form. */
  given(name: string, value: unknown, rules: AttributeSchema): number {
    const bytes = this.#attribute(name, rules);
    if (rules.merge === "counter") return bytes;
    if (rules.merge === "map") return bytes + sizeOf(value) + countKeys(value) * BYTES.mapKey;
    const values = valuesOf(value, rules);
    const elementBytes = rules.merge === "set" ? values.length * BYTES.setElement : 0;
    return bytes + sizeOf(value) + elementBytes + this.#indexRows(values, rules);
  }

  /**
   * Estimates a stored value of an entry that the transaction writes. Such a value stays encoded, outside the heap. The
   * elements of a set and the keys of a map are the exception, because they are held as strings.
   */
  stored(name: string, value: unknown, rules: AttributeSchema): number {
    const bytes = this.#attribute(name, rules);
    if (rules.merge === "set")
      return sum(valuesOf(value, rules), (one) => BYTES.storedSetElement + keySizeOf(one), bytes);
    if (rules.merge !== "map" || !isRecord(value)) return bytes + inlineSizeOf(value);
    return sum(Object.keys(value), (key) => BYTES.mapKey + keySizeOf(key) + inlineSizeOf(value[key]), bytes);
  }

  /** Estimates what a change adds to the cost of a stored value. An edit leaves the value's index rows in place. */
  changed(value: unknown, rules: AttributeSchema, effect: Effect): number {
    if (rules.merge === "counter") return 0;
    const copyBytes = effect.how === "replaced" ? replacementSizeOf(value, effect.by, rules) : 0;
    if (rules.merge === "map") return copyBytes;
    const values = valuesOf(value, rules);
    if (effect.how === "edited") return values.length * BYTES.editedSetElement;
    const uniqueBytes = rules.unique || rules.uniqueWith ? values.length * BYTES.releasedUniqueValue : 0;
    return copyBytes + uniqueBytes + this.#indexRows(values, rules);
  }

  #attribute(name: string, { merge }: AttributeSchema): number {
    const nameBytes = this.#names.has(name) ? 0 : BYTES.distinctName;
    this.#names.add(name);
    return nameBytes + (merge === "counter" ? BYTES.counter : BYTES.attribute);
  }

  #indexRows(values: readonly unknown[], rules: AttributeSchema): number {
    const { index, indexWith, ordered, reference, unique, uniqueWith } = rules;
    if (indexWith || uniqueWith || unique) return values.length * (BYTES.indexRow + BYTES.indexedValue);
    if (!(index || ordered || reference)) return 0;
    const known = this.#indexedValues.get(rules) ?? new Set();
    this.#indexedValues.set(rules, known);
    return sum(values, (value) => {
      if (known.has(value)) return BYTES.indexRow;
      // Remembering a large value would itself fill the heap.
      if (typeof value === "string" ? value.length <= INLINE_BYTES_MAX : typeof value !== "object") known.add(value);
      return BYTES.indexRow + BYTES.indexedValue;
    });
  }
}

const sum = <T>(items: readonly T[], bytesOf: (item: T) => number, initial = 0): number =>
  items.reduce((bytes, item) => bytes + bytesOf(item), initial);

/** Returns the elements of a set or of a change such as `{ add: [1, 2] }`, or else the attribute's only value. */
const valuesOf = (value: unknown, rules: AttributeSchema): readonly unknown[] => {
  if (rules.merge !== "set") return [value];
  if (Array.isArray(value)) return value;
  return isRecord(value) ? Object.values(value).flatMap((part) => valuesOf(part, rules)) : [];
};

/** Returns the cost of replacing a stored value. The estimate of each given part already covers one stored part. */
const replacementSizeOf = (stored: unknown, given: unknown, rules: AttributeSchema): number => {
  if (rules.merge === "map") return Math.max(0, countKeys(stored) - countKeys(given)) * BYTES.removedValue;
  const bytes = given === undefined ? BYTES.removedValue : 0;
  if (rules.merge !== "set") return bytes;
  const count = valuesOf(stored, rules).length;
  const covered = Math.min(count, valuesOf(given, rules).length);
  return bytes + covered * BYTES.editedSetElement + (count - covered) * BYTES.removedSetElement;
};

/** Counts the keys of a map, or of a change such as `{ set: { a: 1 } }`. */
const countKeys = (value: unknown): number => {
  if (!isRecord(value)) return 0;
  return Object.keys(value).length + (isRecord(value.set) ? Object.keys(value.set).length : 0);
};

const isScalar = (value: unknown): boolean =>
  typeof value !== "object" || value === null || value instanceof Uint8Array;

/** Returns the size of a decoded value. */
const sizeOf = (value: unknown): number => {
  if (typeof value === "string") return BYTES.value + value.length;
  if (isScalar(value)) return BYTES.value;
  return sum(Array.isArray(value) ? value : Object.values(value as object), sizeOf, BYTES.container);
};

/** Returns the size of a value that is held as a string of its encoded bytes. */
const keySizeOf = (value: unknown): number => {
  if (typeof value === "string") return Buffer.byteLength(value);
  if (value instanceof Uint8Array) return value.length;
  if (isScalar(value)) return BYTES.value;
  return sum(Array.isArray(value) ? value : Object.entries(value as object).flat(), keySizeOf, 1);
};

const inlineSizeOf = (value: unknown): number =>
  typeof value === "string" ? Math.min(value.length, INLINE_BYTES_MAX) : BYTES.value;
