import type { Value } from "@concordat/crdt";
import type { AttributeHistory, Claimed } from "./attribute-history.js";
import { newestOf } from "./expected-field.js";
import { type AttributeOperation, isLater } from "./history.js";
import { valueName } from "./value-name.js";

/** A counter is not checked if it has more than this many possible sums. */
const SUMS_MAX = 20_000;

/** Returns every sum that takes one amount from each list, or `undefined` if there are too many sums. */
export const possibleSums = (choices: readonly (readonly number[] | undefined)[]): number[] | undefined => {
  let sums = [0];
  for (const amounts of choices) {
    if (amounts === undefined || sums.length > SUMS_MAX) return undefined;
    sums = [...new Set(sums.flatMap((sum) => amounts.map((amount) => sum + amount)))];
  }
  return sums;
};

/**
 * Checks that a counter equals its newest initial value, plus all increments that the replica must have, plus any
 * subset of the other increments. A deleted creation contributes nothing.
 */
export const whyNotSum = (
  shown: Value | undefined,
  creations: readonly AttributeHistory[],
  claimed: Claimed,
): string | undefined => {
  const isDue = ({ change }: AttributeOperation): boolean => claimed.isCertain(change) || claimed.hasRestamped(change);
  const remaining = creations.filter(({ liveness }) => liveness !== "deleted");
  const due = remaining.flatMap(({ liveness, operations }) => (liveness === "live" ? operations.filter(isDue) : []));
  if (shown === undefined) return due.every(isRemoval) ? undefined : "has no value, although it was incremented";
  if (typeof shown !== "number") return `has the value ${valueName(shown)}, but is a counter`;

  const newest = newestOf(due.filter(isStart));
  const starts = remaining
    .flatMap(({ operations }) => operations.filter(isStart))
    .filter(({ change }) => newest === undefined || !isLater(newest.change, change));
  const totals = remaining.map(({ liveness, operations }) => {
    const increments = operations.filter((one) => !isStart(one));
    const sums = possibleSums(increments.map((one) => (isDue(one) ? [amountOf(one)] : [0, amountOf(one)])));
    return sums && liveness === "uncertain" ? [0, ...sums] : sums;
  });
  const sums = possibleSums([[...starts.map(amountOf), ...(newest ? [] : [0])], ...totals]);
  if (sums?.includes(shown) ?? claimed.exempt("too-many-sums")) return undefined;
  return `has the value ${shown}, but its increments add up to ${sums?.slice(0, 10).join(" or ")}`;
};

/**
 * Returns whether a counter may be no plain sum. Removing an initial value is a write to a register, so two concurrent
 * removals subtract only once, and a removal can reveal the initial value of another creation.
 */
export const hasRivalStarts = (operations: readonly AttributeOperation[]): boolean => {
  const [starts, removals] = [operations.filter(isStart), operations.filter(isRemoval)];
  return starts.length > 0 && removals.length > 0 && starts.length + removals.length > 2;
};

const isRemoval = ({ effect }: AttributeOperation): boolean => effect.kind === "counter" && effect.isRemoval === true;

const isStart = ({ effect }: AttributeOperation): boolean => effect.kind === "counter" && effect.isStart === true;

const amountOf = ({ effect }: AttributeOperation): number => (effect.kind === "counter" ? effect.amount : 0);
