import type { Value } from "@concordat/crdt";
import {
  type AttributeOperation,
  changesAnything,
  type Effect,
  isKnownTo,
  kindsWritten,
  type RecordedChange,
} from "./history.js";
import { valueName } from "./value-name.js";

export interface Claimed {
  /**
   * Returns whether the replica is guaranteed to have the change. If the result is false, the replica may still have
   * the change.
   */
  readonly isCertain: (change: RecordedChange) => boolean;
  /**
   * Returns whether the replica has purged the change. A purged removal no longer hides writes that its writer had not
   * seen.
   */
  readonly isPurged: (change: RecordedChange) => boolean;
  /**
   * Whether the operations belong to a UUID that was created more than once. A removal then hides only the values that
   * its writer had seen in the same instance of the entry, and this model cannot decide which value is visible instead.
   */
  readonly hasSeveral?: boolean;
  /** A rejoin may have rewritten values with a timestamp just after this time, in microseconds. */
  readonly rewrittenAfterMicros?: number;
}

/** A counter is not checked if it has more than this many possible sums. */
const SUMS_MAX = 20_000;

/**
 * Returns why `shown` cannot be the value of an attribute after `operations`. Returns `undefined` if the value is
 * possible, or if this model cannot decide.
 *
 * The replica has seen every operation for which `isCertain` is true, and possibly other operations. The model is
 * deliberately simple: the newest write wins for a register, a set element and a map key, and a counter is a sum.
 */
export const whyNotShown = (
  shown: Value | undefined,
  operations: readonly AttributeOperation[],
  claimed: Claimed,
): string | undefined => {
  const kinds = kindsWritten(operations);
  const [kind] = kinds;
  if (kinds.size === 0)
    return shown === undefined ? undefined : `has the value ${valueName(shown)}, which nobody wrote`;
  if (kinds.size > 1) return whyNotCarriedOn(shown, operations, claimed);
  switch (kind) {
    case "register": {
      const writes = registerWrites(operations);
      return isShownAsSet(shown, writes, claimed) ? undefined : whyNotNewest(shown, writes, claimed);
    }
    case "set":
      return whyNotElements(shown, operations, claimed);
    case "map":
      return whyNotKeys(shown, operations, claimed);
    case "counter":
      return whyNotSum(shown, operations, claimed);
    default:
      return undefined;
  }
};

/**
 * Checks an attribute that changed from a register to a set or a counter. The set or counter starts with the register's
 * value. The check applies only if the replica is known to have every change. In addition, each writer that added to
 * the attribute must have seen the register's value, and must not have repeated any of its elements.
 */
const whyNotCarriedOn = (
  shown: Value | undefined,
  operations: readonly AttributeOperation[],
  claimed: Claimed,
): string | undefined => {
  const written = operations.filter(({ effect }) => changesAnything(effect));
  const [last, ...before] = written
    .filter(({ effect }) => effect.kind === "register")
    .toSorted((left, right) => (isLater(left.change, right.change) ? -1 : 1));
  const added = written.filter(({ effect }) => effect.kind !== "register");
  const isPlain =
    written.every(({ change }) => claimed.isCertain(change)) &&
    [...added, ...(last ? [last] : [])].every(({ change }) => before.every((old) => isKnownTo(change, old.change))) &&
    added.every(({ change }) => last && isKnownTo(change, last.change));
  const isRepeated = operations.some(({ effect }) => effect.kind === "set" && effect.isSame);
  if (last?.effect.kind !== "register" || added.length === 0 || !isPlain || isRepeated) return undefined;
  const { value } = last.effect;
  const first: Effect | undefined = Array.isArray(value)
    ? { kind: "set", present: value, absent: [] }
    : typeof value === "number"
      ? { kind: "counter", amount: value }
      : undefined;
  return first && whyNotShown(shown, [{ change: last.change, effect: first }, ...added], claimed);
};

interface Write<T> {
  readonly change: RecordedChange;
  readonly value: T;
}

const registerWrites = (operations: readonly AttributeOperation[]): Write<Value | undefined>[] =>
  operations.flatMap(({ change, effect }) =>
    effect.kind === "register" && !effect.isSame ? [{ change, value: effect.value }] : [],
  );

type ChangeOrder = Pick<RecordedChange, "ts" | "server">;

export const isLater = (left: ChangeOrder, right: ChangeOrder): boolean =>
  left.ts > right.ts || (left.ts === right.ts && left.server > right.server);

const newestCertain = <T>(writes: readonly Write<T>[], { isCertain }: Claimed): Write<T> | undefined =>
  writes
    .filter(({ change }) => isCertain(change))
    .reduce<Write<T> | undefined>(
      // If one change writes several times, its last write wins.
      (newest, write) => (!newest || !isLater(newest.change, write.change) ? write : newest),
      undefined,
    );

/**
 * For each purged removal that may have been the last write, returns the writes that the removal had not seen. The
 * purge makes those writes visible again. After a crash, it may be unknown whether a removal was committed.
 */
const leftByPurges = <T>(removed: T, writes: readonly Write<T>[], claimed: Claimed): Write<T>[][] => {
  const newest = newestCertain(writes, claimed);
  return writes
    .filter((write) => write === newest || (newest && isLater(write.change, newest.change)))
    .filter(({ change, value }) => value === removed && claimed.isPurged(change))
    .map(({ change: removal }) => writes.filter(({ change }) => change !== removal && !isKnownTo(removal, change)));
};

/**
 * For a UUID that was created several times, returns whether any removal could have hidden the `newest` write. This
 * includes removals that the replica may not have.
 */
const mayBeRemoved = <T>(
  removed: T,
  writes: readonly Write<T>[],
  newest: Write<T> | undefined,
  { hasSeveral }: Claimed,
): boolean =>
  hasSeveral === true &&
  writes.some(({ change, value }) => value === removed && !(newest && isLater(newest.change, change)));

/**
 * Returns whether `shown` is a valid result on a node whose schema declares the attribute as a set. Such a node returns
 * the elements of all arrays that nobody has replaced.
 */
const isShownAsSet = (
  shown: Value | undefined,
  writes: readonly Write<Value | undefined>[],
  claimed: Claimed,
): boolean => {
  const elementsOf = (value: Value | undefined): string[] => (Array.isArray(value) ? value.map(valueName) : []);
  const elements = elementsOf(shown);
  const newest = newestCertain(writes, claimed);
  // A later write, whose outcome is unknown because of a crash, may have replaced the newest write that the replica is
  // known to have.
  const later = writes.filter(
    ({ change }) => newest && isLater(change, newest.change) && isKnownTo(change, newest.change),
  );
  return (
    elements.length > 0 &&
    [newest, ...later].some((write) => elementsOf(write?.value).every((element) => elements.includes(element))) &&
    elements.every((element) => writes.some(({ value }) => elementsOf(value).includes(element)))
  );
};

/** Checks that the visible value comes from the newest write that the replica must have, or from a later write. */
const whyNotNewest = (
  shown: Value | undefined,
  writes: readonly Write<Value | undefined>[],
  claimed: Claimed,
): string | undefined => {
  const newest = newestCertain(writes, claimed);
  if (newest === undefined && shown === undefined) return undefined;
  const name = valueName(shown);
  const couldWin = writes.some(
    ({ change, value }) =>
      valueName(value) === name && (newest === undefined || change === newest.change || isLater(change, newest.change)),
  );
  if (couldWin) return undefined;
  if (mayBeRemoved(undefined, writes, newest, claimed)) return undefined;
  if (newest && mayWinByRejoin(shown, writes, newest, claimed)) return undefined;
  if (leftByPurges(undefined, writes, claimed).some((left) => !whyNotNewest(shown, left, claimed))) return undefined;
  return `has the value ${name}, but the newest write was ${newest ? `${valueName(newest.value)} at ${newest.change.ts}` : "none"}`;
};

/**
 * For a UUID that was created several times, returns whether a rejoin may have rewritten `shown` with a later timestamp
 * than the `newest` write. That is possible only if nobody has replaced `shown`, so that the two writes are concurrent.
 */
const mayWinByRejoin = (
  shown: Value | undefined,
  writes: readonly Write<Value | undefined>[],
  newest: Write<Value | undefined>,
  { hasSeveral, isCertain, rewrittenAfterMicros = 0 }: Claimed,
): boolean => {
  if (!hasSeveral || shown === undefined || newest.change.ts > rewrittenAfterMicros) return false;
  const isReplaced = (write: RecordedChange): boolean =>
    writes.some(({ change }) => change !== write && isCertain(change) && isKnownTo(change, write));
  return writes.some(({ change, value }) => valueName(value) === valueName(shown) && !isReplaced(change));
};

const whyNotElements = (
  shown: Value | undefined,
  operations: readonly AttributeOperation[],
  claimed: Claimed,
): string | undefined => {
  if (shown !== undefined && !Array.isArray(shown)) return `has the value ${valueName(shown)}, but is a set`;
  const has = new Set((shown ?? []).map(valueName));
  const writes = new Map<string, Write<Value | undefined>[]>();
  const note = (element: Value, change: RecordedChange, isPresent: boolean): void => {
    const name = valueName(element);
    const all = writes.get(name) ?? [];
    all.push({ change, value: isPresent });
    writes.set(name, all);
  };
  for (const { change, effect } of operations) {
    if (effect.kind !== "set") continue;
    for (const element of effect.absent) note(element, change, false);
    for (const element of effect.present) note(element, change, true);
  }
  for (const name of has) if (!writes.has(name)) return `has the element ${name}, which nobody added`;
  for (const [name, all] of writes) {
    const why = whyNotPresence(has.has(name), all, claimed);
    if (why) return `element ${name} ${why}`;
  }
  return undefined;
};

const whyNotPresence = (
  isShown: boolean,
  writes: readonly Write<Value | undefined>[],
  claimed: Claimed,
): string | undefined => {
  const newest = newestCertain(writes, claimed);
  if (newest === undefined && !isShown) return undefined;
  const couldWin = writes.some(
    ({ change, value }) =>
      value === isShown && (newest === undefined || change === newest.change || isLater(change, newest.change)),
  );
  if (couldWin) return undefined;
  if (mayBeRemoved(false, writes, newest, claimed)) return undefined;
  if (leftByPurges(false, writes, claimed).some((left) => !whyNotPresence(isShown, left, claimed))) return undefined;
  return `is ${isShown ? "present" : "absent"}, but was last ${newest?.value ? "added" : "removed"} at ${newest?.change.ts}`;
};

const whyNotKeys = (
  shown: Value | undefined,
  operations: readonly AttributeOperation[],
  claimed: Claimed,
): string | undefined => {
  if (shown !== undefined && (typeof shown !== "object" || Array.isArray(shown)))
    return `has the value ${valueName(shown)}, but is a map`;
  const has = (shown ?? {}) as Readonly<Record<string, Value>>;
  const writes = new Map<string, Write<Value | undefined>[]>();
  const note = (key: string, change: RecordedChange, value: Value | undefined): void => {
    writes.set(key, [...(writes.get(key) ?? []), { change, value }]);
  };
  for (const { change, effect } of operations) {
    if (effect.kind !== "map") continue;
    for (const key of effect.removed) note(key, change, undefined);
    for (const [key, value] of Object.entries(effect.values)) note(key, change, value);
  }
  for (const key of Object.keys(has)) if (!writes.has(key)) return `has the key ${key}, which nobody wrote`;
  for (const [key, all] of writes) {
    const why = whyNotNewest(Object.hasOwn(has, key) ? has[key] : undefined, all, claimed);
    if (why) return `key ${key} ${why}`;
  }
  return undefined;
};

/**
 * Checks that a counter equals the sum of all increments that the replica must have, plus any subset of the other
 * increments.
 */
const whyNotSum = (
  shown: Value | undefined,
  operations: readonly AttributeOperation[],
  claimed: Claimed,
): string | undefined => {
  const isStart = ({ effect }: AttributeOperation): boolean => effect.kind === "counter" && effect.isStart === true;
  const starts = operations.filter(isStart).map((value) => ({ change: value.change, value }));
  if (starts.length > 1) {
    const newest = newestCertain(starts, claimed);
    const others = operations.filter((operation) => !isStart(operation));
    const reasons = starts
      .filter(({ change }) => newest === undefined || !isLater(newest.change, change))
      .map(({ value }) => whyNotSum(shown, [...others, value], claimed));
    return reasons.includes(undefined) ? undefined : reasons[0];
  }
  let certain = 0;
  let sums = new Set([0]);
  let isThere = false;
  for (const { change, effect } of operations) {
    if (effect.kind !== "counter") continue;
    if (claimed.isCertain(change)) {
      certain += effect.amount;
      isThere = true;
    } else if (effect.amount !== 0) sums = new Set([...sums, ...[...sums].map((sum) => sum + effect.amount)]);
    if (sums.size > SUMS_MAX) return undefined;
  }
  if (shown === undefined) return isThere ? `has no value, but its increments add up to ${certain}` : undefined;
  if (typeof shown !== "number") return `has the value ${valueName(shown)}, but is a counter`;
  return sums.has(shown - certain)
    ? undefined
    : `has the value ${shown}, but its increments add up to ${certain}, plus one of ${sums.size} sums of uncertain increments`;
};
