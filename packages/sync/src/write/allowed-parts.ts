import type { Entry } from "@concordat/replica";
import type { EntryEffect } from "@concordat/replica/sync";
import type { RepeatedIncrement } from "../request/received-request.js";
import { expectAllowed } from "./expect-allowed.js";
import type { ConditionContext } from "./preconditions.js";
import { Rejection } from "./rejection.js";

/** The repeated increments that one operation has added, by the stored name of their counter. */
export type AddedParts = ReadonlyMap<string, readonly RepeatedIncrement[]>;

/** The amounts that one original, or the user's correction, contributes to an entry's counters. */
type Part = Map<string, number>;

/**
 * Checks each part of a retried operation with `allows`. The client chooses how its increments are divided, and each
 * part takes effect alone if true totals replace the other parts. An uncorrected retry has only one part.
 *
 * The parts must pass either in the order in which they were made, or in the reverse order. Under a rule against
 * negative values, a top-up that was lowered passes in the first order, and a sale that was lowered in the second.
 *
 * @throws Rejection, CheckFailure
 */
export const expectPartsAllowed = async (
  context: ConditionContext,
  { after, before }: EntryEffect,
  added: AddedParts,
): Promise<void> => {
  if (after === undefined) return;
  const parts = listParts(before, after, added);
  if (parts.length < 2) return;
  const checkInOrder = async (ordered: readonly Part[]): Promise<void> => {
    let values = Object.fromEntries([...added.keys()].map((name) => [name, counterIn(before, name)]));
    for (const [at, part] of ordered.entries()) {
      const previous = at === 0 ? before : withValues(before ?? after, values);
      values = Object.fromEntries(Object.entries(values).map(([name, value]) => [name, value + (part.get(name) ?? 0)]));
      if (!Object.values(values).every(Number.isSafeInteger)) throw new Rejection("invalid_change");
      await expectAllowed(context, { before: previous, after: withValues(after, values) });
    }
  };
  await checkInOrder(parts).catch((error: unknown) => {
    if (error instanceof Rejection) return checkInOrder(parts.toReversed());
    throw error;
  });
};

/** Returns one part for each original, and then the rest of the change. Parts that change nothing are left out. */
const listParts = (before: Entry | undefined, after: Entry, added: AddedParts): Part[] => {
  const [partsByOriginal, rest] = [new Map<string, Part>(), new Map<string, number>()];
  for (const [name, increments] of added) {
    let amount = counterIn(after, name) - counterIn(before, name);
    for (const { by, increment, number } of increments) {
      const original = `${by} ${number}`;
      partsByOriginal.set(original, (partsByOriginal.get(original) ?? new Map()).set(name, increment));
      amount -= increment;
    }
    rest.set(name, amount);
  }
  return [...partsByOriginal.values(), rest].filter((part) => [...part.values()].some((amount) => amount !== 0));
};

const counterIn = (entry: Entry | undefined, name: string): number => Number(entry?.attributes[name] ?? 0);

const withValues = (entry: Entry, values: Readonly<Record<string, number>>): Entry => ({
  ...entry,
  attributes: { ...entry.attributes, ...values },
});
