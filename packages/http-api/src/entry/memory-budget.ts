import type { Uuid } from "@concordat/crdt";
import { Problem } from "@concordat/json";
import type { AttributeSchema, Attributes, Transaction } from "@concordat/replica";
import { entryToWrite, nameScopeOf } from "@concordat/replica/internal";
import { isRecord, isSameGiven, KIND, kindNamed } from "@concordat/replica/portable";
import type { EntryOperation } from "./entry-operation.js";
import { type Effect, HeapEstimate } from "./heap-estimate.js";

const MIB = 2 ** 20;

/** With a heap of this size or more, only the fixed limits of a request apply. */
const AMPLE_HEAP_BYTES = 1_024 * MIB;
/** The part of the heap that the node itself needs. */
const RESERVED_BYTES = 48 * MIB;

type Named = Readonly<Record<string, unknown>>;

/**
 * Rejects a request whose values would exhaust the heap. It counts the values of the operations, and the stored parts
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
  const estimate = new HeapEstimate();
  /** For each entry that has been counted, the attributes that no longer have their stored values. */
  const replacedByUuid = new Map<Uuid, Set<string>>();
  let [totalBytes, largestBytes] = [0, 0];
  for (const [index, operation] of operations.entries()) {
    const uuid = operation.op === "create" ? undefined : operation.uuid;
    const current = (uuid && (await entryToWrite(transaction, uuid))?.attributes) || {};
    const given = givenValues(operation);
    const names = namesOf(transaction, operation.op === "save" ? operation.kind : (given[KIND] ?? current[KIND]));
    const { rulesOf } = names;
    let givenBytes = 0;
    for (const name of Object.keys(given)) givenBytes += estimate.given(name, given[name], rulesOf(name));
    totalBytes += givenBytes;
    // Encoding and checking an entry briefly needs as much memory again.
    largestBytes = Math.max(largestBytes, givenBytes);
    // A request for a single entry cannot be split, and even the largest entry must remain writable.
    if (uuid && operations.length > 1) {
      const [counted, effectOn] = [replacedByUuid.get(uuid), effectsOf(operation, current, names)];
      const replaced = counted ?? new Set<string>();
      replacedByUuid.set(uuid, replaced);
      for (const [name, value] of Object.entries(current)) {
        const [rules, effect] = [rulesOf(name), effectOn(name)];
        if (counted === undefined) totalBytes += estimate.stored(name, value, rules);
        // A further edit of the same value reuses the memory of the first one.
        if (effect === undefined || replaced.has(name) || (effect.how === "edited" && counted)) continue;
        totalBytes += estimate.changed(value, rules, effect);
        if (effect.how !== "edited") replaced.add(name);
      }
    }
    if (totalBytes + largestBytes > budgetBytes) throw tooManyValues(heapBytes, index, operations.length);
  }
};

/** Returns a function that tells what an operation does to a stored attribute, or `undefined` if it does nothing. */
const effectsOf = (
  operation: EntryOperation,
  current: Attributes,
  { rulesOf, storedNameOf }: Names,
): ((name: string) => Effect | undefined) => {
  if (operation.op === "delete") return () => ({ how: "deleted" });
  const values = givenValues(operation);
  const given = new Map(Object.keys(values).map((name) => [storedNameOf(name), values[name]]));
  const isPartial = operation.op === "modify" || operation.op === "patch";
  const keepsKind = (isPartial && !given.has(KIND)) || given.get(KIND) === current[KIND];
  return (name) => {
    const change = given.get(name);
    const replaced = { how: "replaced", by: change } as const;
    if (!keepsKind) return replaced;
    // A put writes only the attributes that differ from the stored ones.
    if (!isPartial) return isSameGiven(current[name], change) ? undefined : replaced;
    if (!given.has(name)) return undefined;
    if (!isRecord(change)) return replaced;
    const { merge } = rulesOf(name);
    const editsKeys = operation.op === "patch" || "set" in change || "remove" in change;
    return merge === "set" || (merge === "map" && editsKeys) ? { how: "edited" } : replaced;
  };
};

const givenValues = (operation: EntryOperation): Named => {
  if (operation.op === "modify") return operation.changes;
  return "attributes" in operation ? operation.attributes : {};
};

/** Looks up an attribute by its declared or its stored name. */
interface Names {
  readonly rulesOf: (name: string) => AttributeSchema;
  readonly storedNameOf: (name: string) => string;
}

const namesOf = (transaction: Transaction, kindName: unknown): Names => {
  const scope = nameScopeOf(transaction);
  const kind = scope && kindNamed(scope.kinds, kindName);
  const declared = (name: string) => kind?.attributes.get(name) ?? kind?.byStored.get(name);
  return {
    rulesOf: (name) => declared(name)?.rules ?? scope?.schema[name] ?? {},
    storedNameOf: (name) => declared(name)?.stored ?? name,
  };
};

const tooManyValues = (heapBytes: number, fitting: number, total: number): Problem => {
  const failure = `The request involves too many values for this node's heap of ${Math.round(heapBytes / MIB)} MiB, so nothing was written.`;
  const fit = fitting > 0 ? ` Only the first ${fitting} of its ${total} operations would fit.` : "";
  const remedy = "Split it into several requests, or raise the node's --max-old-space-size.";
  return new Problem("body_too_large", `${failure}${fit} ${remedy}`);
};
