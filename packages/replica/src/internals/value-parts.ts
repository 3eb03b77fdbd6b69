// A write to a counter, a set or a map changes only a part of the value. The PostgreSQL bridge compares those parts.
import {
  ASSIGNED,
  type AttributeState,
  type ChangeId,
  type ElementKey,
  elementKey,
  laterChangeId,
  type ServerUuid,
  valuesIn,
} from "@concordat/crdt";
import { countedIn, countedRowsOf, mergedRows } from "../merge-type/client-counts.js";
import { PART_PREFIX } from "../merge-type/provisional-totals.js";

/** Limits the size of a row's record, and the receipts that are read for one attribute. */
const PARTS_MAX = 100;

/** The contributions to a counter. */
export interface CounterParts {
  /** The step of each client's running total. A resend keeps its step. */
  readonly steps: ReadonlyMap<string, number>;
  /** The part of the value that is not in a client's total. */
  readonly rest: number;
  /** The part of `rest` that each server has added by its own increments. The remainder was assigned. */
  readonly shares: ReadonlyMap<ServerUuid, number>;
}

/** An element of a set, or a key of a map. */
export interface Field {
  readonly key: string;
  /** A string that identifies the value. It is `undefined` if the field has been removed. */
  readonly value: string | undefined;
  readonly changeId: ChangeId;
}

/** Returns `undefined` if the counter has too many clients, or if a client's total may lack earlier increments. */
export const splitCounter = (state: AttributeState): CounterParts | undefined => {
  if (state.counter === undefined || state.register || (state.counter.clients?.size ?? 0) > PARTS_MAX) return undefined;
  const steps = new Map<string, number>();
  const shares = new Map<ServerUuid, number>();
  const assigned = mergedRows(valuesIn(state.named?.get(ASSIGNED)));
  for (const [server, { decrements, increments }] of state.counter.totals)
    shares.set(server, increments - decrements - (assigned.get(server)?.[1] ?? 0));
  let rest = countedIn(state);
  for (const [key, [step, amount]] of countedRowsOf(state)) {
    if (key.startsWith(PART_PREFIX)) return undefined;
    if (key.startsWith("+")) {
      steps.set(key.slice(1), step);
      rest -= amount;
    }
    if (key.startsWith("-"))
      for (const [server, share] of shares) if (key.startsWith(server, 1)) shares.set(server, share + amount);
  }
  return steps.size > PARTS_MAX ? undefined : { steps, rest, shares };
};

/**
 * Returns the fields of a set or a map, or `undefined` if the attribute has another type or too many fields.
 *
 * @param stored the attribute in each creation. Only the creations have the removals of a combined entry.
 */
export const listFields = (visible: AttributeState, stored: readonly AttributeState[]): Field[] | undefined => {
  const changes = new Map<string, ChangeId>();
  for (const { counter, map, register, set } of [visible, ...stored]) {
    if (counter || register?.value) return undefined;
    for (const [key, { changeId }] of [...(set?.elements ?? []), ...(map?.keys ?? [])]) {
      changes.set(key, laterChangeId(changes.get(key) ?? changeId, changeId));
      if (changes.size > PARTS_MAX) return undefined;
    }
  }
  if (changes.size === 0) return undefined;
  return [...changes].map(([key, changeId]) => {
    const bytes = visible.map?.keys.get(key)?.value;
    const isElement = visible.set?.elements.get(key as ElementKey)?.present;
    return { key, changeId, value: isElement ? "" : bytes && elementKey(bytes) };
  });
};
