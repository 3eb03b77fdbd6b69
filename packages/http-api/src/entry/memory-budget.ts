import type { Uuid } from "@concordat/crdt";
import { Problem } from "@concordat/json";
import type { AttributeSchema, Transaction } from "@concordat/replica";
import { entryToWrite, nameScopeOf } from "@concordat/replica/internal";
import { isRecord, KIND, kindNamed } from "@concordat/replica/portable";
import type { EntryOperation } from "./entry-operation.js";

const MIB = 2 ** 20;

/** With a heap of this size or more, only the fixed limits of a request apply. */
const AMPLE_HEAP_BYTES = 1_024 * MIB;
/** The part of the heap that the node itself needs. */
const RESERVED_BYTES = 48 * MIB;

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
  indexRow: 550,
  container: 64,
  value: 8,
} as const;

type Named = Readonly<Record<string, unknown>>;

/**
 * Rejects a request whose values would exhaust the heap. It counts the values of the operations, and the current values
 * of the entries that they write. Call it before the first operation is applied.
 *
 * @throws Problem `body_too_large`
 */
export const expectFitsInHeap = async (
  transaction: Transaction,
  operations: readonly EntryOperation[],
  heapBytes: number,
): Promise<void> => {
  if (heapBytes >= AMPLE_HEAP_BYTES) return;
  const budgetBytes = Math.max(heapBytes - RESERVED_BYTES, heapBytes / 2);
  const [loaded, names] = [new Set<Uuid>(), new Set<string>()];
  let [totalBytes, largestBytes] = [0, 0];
  for (const [index, operation] of operations.entries()) {
    const uuid = operation.op === "create" ? undefined : operation.uuid;
    const current = (uuid && (await entryToWrite(transaction, uuid))?.attributes) || {};
    const given = givenValues(operation);
    const rulesOf = lookUpRules(transaction, operation.op === "save" ? operation.kind : (given[KIND] ?? current[KIND]));
    const givenBytes = estimateEntry(given, rulesOf, names);
    totalBytes += givenBytes;
    // Encoding and checking an entry briefly needs as much memory again.
    largestBytes = Math.max(largestBytes, givenBytes);
    // A request for a single entry cannot be split, and even the largest entry must remain writable.
    if (uuid && operations.length > 1 && !loaded.has(uuid)) totalBytes += estimateEntry(current, rulesOf, names);
    if (uuid) loaded.add(uuid);
    if (totalBytes + largestBytes > budgetBytes) throw tooManyValues(heapBytes, index, operations.length);
  }
};

const givenValues = (operation: EntryOperation): Named => {
  if (operation.op === "modify") return operation.changes;
  return "attributes" in operation ? operation.attributes : {};
};

type RulesOf = (name: string) => AttributeSchema;

/** Returns a function that finds an attribute's rules by its declared or its stored name. */
const lookUpRules = (transaction: Transaction, kindName: unknown): RulesOf => {
  const scope = nameScopeOf(transaction);
  const kind = scope && kindNamed(scope.kinds, kindName);
  return (name) => (kind?.attributes.get(name) ?? kind?.byStored.get(name))?.rules ?? scope?.schema[name] ?? {};
};

/** @param names the attribute names that have been counted so far, to which this function adds the new names */
const estimateEntry = (attributes: Named, rulesOf: RulesOf, names: Set<string>): number => {
  const namesBefore = names.size;
  let bytes = 0;
  for (const name of Object.keys(attributes)) {
    names.add(name);
    bytes += estimateAttribute(attributes[name], rulesOf(name));
  }
  return bytes + (names.size - namesBefore) * BYTES.distinctName;
};

const estimateAttribute = (value: unknown, rules: AttributeSchema): number => {
  const { index, indexWith, merge, ordered, reference, unique, uniqueWith } = rules;
  if (merge === "counter") return BYTES.counter;
  const indexBytes = index || indexWith || ordered || reference || unique || uniqueWith ? BYTES.indexRow : 0;
  const bytes = BYTES.attribute + estimateValue(value);
  if (merge === "set") return bytes + countElements(value) * (BYTES.setElement + indexBytes);
  if (merge === "map") return bytes + countKeys(value) * BYTES.mapKey;
  return bytes + indexBytes;
};

/** Counts the elements of a set, or of a change such as `{ add: [1, 2] }`. */
const countElements = (value: unknown): number => {
  if (Array.isArray(value)) return value.length;
  return isRecord(value) ? Object.values(value).reduce((sum: number, part) => sum + countElements(part), 0) : 0;
};

/** Counts the keys of a map, or of a change such as `{ set: { a: 1 } }`. */
const countKeys = (value: unknown): number => {
  if (!isRecord(value)) return 0;
  return Object.keys(value).length + (isRecord(value.set) ? Object.keys(value.set).length : 0);
};

/**
 * Returns whether Node.js keeps a string outside the heap after reading it from the database. A request's own strings
 * are always on the heap, but the size of its body limits them.
 */
const isExternal = (text: string): boolean => text.length >= MIB && Buffer.byteLength(text) === text.length;

const estimateValue = (value: unknown): number => {
  if (typeof value === "string") return BYTES.value + (isExternal(value) ? 0 : value.length);
  if (typeof value !== "object" || value === null || value instanceof Uint8Array) return BYTES.value;
  const parts: readonly unknown[] = Array.isArray(value) ? value : Object.values(value);
  return parts.reduce((bytes: number, part) => bytes + estimateValue(part), BYTES.container);
};

const tooManyValues = (heapBytes: number, fitting: number, total: number): Problem => {
  const failure = `The request involves too many values for this node's heap of ${Math.round(heapBytes / MIB)} MiB, so nothing was written.`;
  const fit = fitting > 0 ? ` Only the first ${fitting} of its ${total} operations would fit.` : "";
  const remedy = "Split it into several requests, or raise the node's --max-old-space-size.";
  return new Problem("body_too_large", `${failure}${fit} ${remedy}`);
};
