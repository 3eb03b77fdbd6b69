import type { Uuid } from "@concordat/crdt";
import { Problem } from "@concordat/json";
import type { AttributeSchema, Transaction } from "@concordat/replica";
import { entryToWrite, nameScopeOf } from "@concordat/replica/internal";
import { isRecord, KIND, kindNamed } from "@concordat/replica/portable";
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
    const rulesOf = lookUpRules(transaction, operation.op === "save" ? operation.kind : (given[KIND] ?? current[KIND]));
    let givenBytes = 0;
    for (const name of Object.keys(given)) givenBytes += estimate.given(name, given[name], rulesOf(name));
    totalBytes += givenBytes;
    // Encoding and checking an entry briefly needs as much memory again.
    largestBytes = Math.max(largestBytes, givenBytes);
    // A request for a single entry cannot be split, and even the largest entry must remain writable.
    if (uuid && operations.length > 1) {
      const [counted, effectOn] = [replacedByUuid.get(uuid), effectsOf(operation, current, rulesOf)];
      const replaced = counted ?? new Set<string>();
      replacedByUuid.set(uuid, replaced);
      for (const [name, value] of Object.entries(current)) {
        const [rules, effect] = [rulesOf(name), effectOn(name)];
        if (counted === undefined) totalBytes += estimate.stored(name, value, rules);
        // A further edit of the same value reuses the memory of the first one.
        if (effect === undefined || replaced.has(name) || (effect === "edited" && counted)) continue;
        totalBytes += estimate.changed(value, rules, effect);
        if (effect !== "edited") replaced.add(name);
      }
    }
    if (totalBytes + largestBytes > budgetBytes) throw tooManyValues(heapBytes, index, operations.length);
  }
};

/** Returns a function that tells what an operation does to a stored attribute, or `undefined` if it does nothing. */
const effectsOf = (
  operation: EntryOperation,
  current: Named,
  rulesOf: RulesOf,
): ((name: string) => Effect | undefined) => {
  if (operation.op === "delete") return () => "deleted";
  const given = givenValues(operation);
  const keepsKind = !Object.hasOwn(given, KIND) || given[KIND] === current[KIND];
  if (!(operation.op === "modify" || operation.op === "patch") || !keepsKind) return () => "replaced";
  // The rules identify an attribute, because a request may use its declared name instead of its stored name.
  const effects = new Map<AttributeSchema, Effect>();
  for (const [name, change] of Object.entries(given)) {
    const rules = rulesOf(name);
    const editsKeys = isRecord(change) && (operation.op === "patch" || "set" in change || "remove" in change);
    const isEdit = rules.merge === "map" ? editsKeys : rules.merge === "set" && isRecord(change);
    effects.set(rules, isEdit ? "edited" : "replaced");
  }
  return (name) => effects.get(rulesOf(name));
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

const tooManyValues = (heapBytes: number, fitting: number, total: number): Problem => {
  const failure = `The request involves too many values for this node's heap of ${Math.round(heapBytes / MIB)} MiB, so nothing was written.`;
  const fit = fitting > 0 ? ` Only the first ${fitting} of its ${total} operations would fit.` : "";
  const remedy = "Split it into several requests, or raise the node's --max-old-space-size.";
  return new Problem("body_too_large", `${failure}${fit} ${remedy}`);
};
