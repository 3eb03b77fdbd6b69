import { hiddenProperty } from "@concordat/storage/internal";
import type { Adjustments, GivenAttributes } from "./entry.js";

/** Summarizes the assignments that a counter has received. Increments do not affect it. */
interface Assignments {
  /** The net amount by which assignments have changed the counter. */
  readonly adjustment: number;
  /** The number of assignments, if it is known. It also reveals those whose amounts are 0, or cancel each other. */
  readonly assignments?: number | undefined;
}

/** A counter as somebody has read it. */
export interface CounterReading extends Assignments {
  readonly value: number;
  /** Whether the counter has never been assigned. Only a client records such a reading. */
  readonly isUnassigned?: boolean;
  /** When a client made the oldest of its unconfirmed changes that the value includes. */
  readonly pendingMicros?: number;
}

/**
 * Maps the `attributes` of an entry to the readings of its counters, by stored name. The library's own copies keep the
 * readings. If the application passes the object back as `seen`, a write can therefore tell another user's assignment
 * from increments.
 */
export const COUNTER_READINGS = /* @__PURE__ */ hiddenProperty<object, ReadonlyMap<string, CounterReading>>(
  "counterReadings",
);

/** Gives `target` the counter readings of `source`, and returns `target`. */
export const keepReadings = <T extends object>(source: object, target: T): T => {
  const readings = COUNTER_READINGS.get(source);
  if (readings) COUNTER_READINGS.set(target, readings);
  return target;
};

/**
 * The size of the steps in which a plain number changes an adjustment. The number that it has replaced is unknown, so
 * the change is arbitrary. A difference between two adjustments is a real amount if it is below half a step.
 */
export const ADJUSTMENT_STEP = 2 ** 32;

/**
 * Returns the assignments that a counter had received when a user saw the number `seen`. If that is unknown, the whole
 * change since then is attributed to an assignment, so that the user's number is never added to somebody else's.
 *
 * @param then the reading that came with the seen values, if any.
 * @param now the current reading. It may be missing if the counter has never been assigned.
 */
export const assignmentsAt = (seen: number, then?: CounterReading, now?: CounterReading): Assignments => {
  const known = [now, then].find((reading) => reading?.value === seen);
  if (known) return { adjustment: known.adjustment, assignments: known.assignments };
  return { adjustment: now && !now.isUnassigned ? now.adjustment - (now.value - seen) : 0, assignments: 0 };
};

/** Returns one number that changes with every assignment to a counter, and with nothing else. */
export const stampOfAssignments = ({ adjustment, assignments = 0 }: Assignments): number =>
  adjustment + (assignments % ASSIGNMENTS_MODULUS) * ADJUSTMENT_STEP;

/** Keeps a stamp within the range of exact integers. */
const ASSIGNMENTS_MODULUS = 2 ** 16;

/** Converts the readings of an entry's counters to `Entry.adjustments`. */
export const adjustmentsOf = (readings: ReadonlyMap<string, CounterReading>): Adjustments => {
  // `Object.fromEntries` would take several times as long, and most entries have one counter.
  let all: Adjustments | undefined;
  readings.forEach((reading, name) => {
    const own = { [name]: stampOfAssignments(reading) };
    all = all ? { ...all, ...own } : own;
  });
  return all ?? {};
};

/** Returns the reading of a counter in `seen`, which comes from the caller's `adjustments` or from `seen` itself. */
export const readingOf = (
  seen: GivenAttributes,
  name: string,
  adjustments?: Adjustments,
): CounterReading | undefined => {
  const [value, adjustment] = [seen[name], adjustments?.[name]];
  if (typeof adjustment !== "number") return COUNTER_READINGS.get(seen)?.get(name);
  return { value: typeof value === "number" ? value : 0, adjustment };
};
