import type { Operation } from "@concordat/client/protocol";
import type { Uuid } from "@concordat/replica";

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
