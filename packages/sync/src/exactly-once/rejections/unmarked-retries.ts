import type { Operation } from "@concordat/client/protocol";
import type { Transaction, Uuid } from "@concordat/replica";
import { clientCountOf } from "@concordat/replica/sync";
import type { RepeatedIncrement, RepeatedIncrements, UnpackedWrite } from "../../request/received-request.js";
import { type Counter, type CounterIncrement, keyOfCounter, sumIncrements } from "../../write/counter-increments.js";
import { includesOriginal } from "../../write/counter-writes.js";
import { hasFieldReceipt } from "../../write/field-receipts.js";
import { hashedUuid } from "../../write/hashed-uuid.js";
import { firstStepOf } from "../../write/running-total.js";
import { hashCounter, hashEntry, type MarkedOriginal, type Original } from "./rejection-marks.js";

/*
 * Finds the retries of a client that sends no `repeats`, such as a client up to version 1.3. A retry keeps the UUIDs of
 * its new entries, and nothing else distinguishes it from a new transaction.
 */

/** The increments of a transaction that repeat rejected transactions. */
export interface Repeats {
  readonly repeated: RepeatedIncrements;
  /** The counters whose right value the node cannot know. */
  readonly doubts: readonly Counter[];
  /** The receipts which record that the transaction has replaced an original, although it may be no retry. */
  readonly replacements?: readonly Uuid[];
}

/**
 * Adds the repeats of the marked `originals` to those that the client has `named`.
 *
 * An increment that only may be a retry replaces an original which the counter still lacks, and is reported. That is
 * the value which the client's running total would give under an open ID, so a retry counts once.
 *
 * @param by the client ID under which `write` is executed.
 */
export const inferRepeats = async (
  transaction: Transaction,
  originals: readonly MarkedOriginal[],
  { by, write }: { readonly by: string; readonly write: UnpackedWrite },
  named: Repeats,
): Promise<Repeats> => {
  if (originals.length === 0) return named;
  const created = findNewEntries(write.operations).map(hashEntry);
  const [repeated, doubts, replacements] = [new Map(named.repeated), [...named.doubts], [] as Uuid[]];
  for (const { increment, ...counter } of sumIncrements(write.operations)) {
    const [key, hash] = [keyOfCounter(counter), hashCounter(counter)];
    const [first, ...others] = named.repeated.get(key) ?? [];
    const inferred: RepeatedIncrement[] = [];
    for (const { amounts, entries, ...original } of originals) {
      const amount = amounts.get(hash);
      if (amount === undefined || named.repeated.get(key)?.some((one) => isSameOriginal(one, original))) continue;
      const receipt = hashedUuid("replaced", original.by, original.number, key);
      if (await hasFieldReceipt(transaction, receipt)) continue;
      if (!entries.some((one) => created.includes(one))) {
        // A resend under the original's ID is older than the rejection.
        const mayBeRetry =
          isAlike({ amounts, entries }, created, hash, increment) && !(write.token && original.by === by);
        if (!mayBeRetry || (await includesOriginal(transaction, counter, original))) continue;
        doubts.push(counter);
        replacements.push(receipt);
      }
      inferred.push({ ...original, increment: amount });
    }
    // After an upgrade of the page, `repeats` may name only an earlier retry, which has counted under the original.
    const corrected = first ? [{ ...first, increment: first.increment - sumOf(inferred) }, ...others] : [];
    if (inferred.length > 0) repeated.set(key, [...inferred, ...corrected]);
  }
  return { repeated, doubts, replacements };
};

/** Returns the counters in which a transaction may repeat one of the `originals`. */
export const findPossibleRepeats = (
  originals: readonly MarkedOriginal[],
  operations: readonly Operation[],
): Counter[] => {
  const created = findNewEntries(operations).map(hashEntry);
  const counters: Counter[] = [];
  for (const { increment, ...counter } of originals.length > 0 ? sumIncrements(operations) : []) {
    const hash = hashCounter(counter);
    const mayRepeat = (original: MarkedOriginal): boolean =>
      original.entries.some((one) => created.includes(one)) || isAlike(original, created, hash, increment);
    if (originals.some((original) => original.amounts.has(hash) && mayRepeat(original))) counters.push(counter);
  }
  return counters;
};

/** Returns whether an increment can be a retry, although its transaction has none of the original's new entries. */
const isAlike = (
  { amounts, entries }: Pick<MarkedOriginal, "amounts" | "entries">,
  created: readonly string[],
  counterHash: string,
  increment: number,
): boolean => entries.length === 0 || (created.length === 0 && increment === amounts.get(counterHash));

/** Returns the parts of a transaction's increments that do not repeat one of the `originals`. */
export const findNewIncrements = (
  originals: readonly MarkedOriginal[],
  operations: readonly Operation[],
): CounterIncrement[] => {
  const created = findNewEntries(operations).map(hashEntry);
  const retried = originals.filter(({ entries }) => entries.some((one) => created.includes(one)));
  return sumIncrements(operations).flatMap((one) => {
    const increment = retried.reduce((rest, { amounts }) => rest - (amounts.get(hashCounter(one)) ?? 0), one.increment);
    return increment === 0 ? [] : { ...one, increment };
  });
};

/** Returns the counters of existing entries that a client has not changed since its transaction `number`. */
export const findFirstIncrements = async (
  transaction: Transaction,
  { by, number }: Original,
  operations: readonly Operation[],
): Promise<Counter[]> => {
  const created = findNewEntries(operations);
  const counters: Counter[] = [];
  for (const { attribute, uuid } of sumIncrements(operations)) {
    const { step } = await clientCountOf(transaction, uuid, attribute, by);
    if (step < firstStepOf({ number: number + 1 }) && !created.includes(uuid)) counters.push({ attribute, uuid });
  }
  return counters;
};

export const findNewEntries = (operations: readonly Operation[]): Uuid[] =>
  operations.flatMap(({ op, uuid }) => (op === "create" ? uuid : []));

export const isSameOriginal = (one: Original, other: Original): boolean =>
  one.by === other.by && one.number === other.number;

const sumOf = (repeats: readonly RepeatedIncrement[]): number => repeats.reduce((sum, one) => sum + one.increment, 0);
