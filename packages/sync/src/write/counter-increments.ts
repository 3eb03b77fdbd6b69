import type { Operation } from "@concordat/client/protocol";
import type { Uuid } from "@concordat/replica";
import type { EntryKinds } from "@concordat/replica/portable";

/** One counter of one entry. `attribute` is the stored name. */
export interface Counter {
  readonly uuid: Uuid;
  readonly attribute: string;
}

/** A transaction's change to one counter. */
export interface CounterIncrement extends Counter {
  readonly increment: number;
}

export const keyOfCounter = ({ attribute, uuid }: Counter): string => uuid + attribute;

/** Returns the sum of a transaction's increments for each counter that it changes, including those of new entries. */
export const sumIncrements = (operations: readonly Operation[]): CounterIncrement[] => {
  const sums = new Map<string, CounterIncrement>();
  for (const { changes, uuid } of operations)
    for (const [attribute, change] of Object.entries(changes)) {
      if (change.merge !== "counter") continue;
      const key = keyOfCounter({ uuid, attribute });
      sums.set(key, { uuid, attribute, increment: (sums.get(key)?.increment ?? 0) + change.increment });
    }
  return [...sums.values()];
};

/**
 * Returns those `counters` that one of the operations can change according to the schema. A client chooses the names in
 * its operations, and nothing checks them in a rejected transaction, a deletion or a skipped operation.
 */
export const keepDeclared = <One extends Counter>(
  counters: readonly One[],
  operations: readonly Operation[],
  kinds: EntryKinds,
): readonly One[] => {
  if (counters.length === 0) return counters;
  const declared = new Set<string>();
  for (const { changes, isCondition, kind, op, uuid } of operations)
    for (const attribute of op === "delete" || isCondition ? [] : Object.keys(changes))
      if (kinds.byName.get(kind)?.byStored.get(attribute)?.rules.merge === "counter")
        declared.add(keyOfCounter({ uuid, attribute }));
  return counters.filter((counter) => declared.has(keyOfCounter(counter)));
};
