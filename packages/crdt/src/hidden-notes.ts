import type { NamedKind } from "./named-kind.js";
import type { Value } from "./value.js";

/*
 * A hidden note is metadata that is stored in an attribute, and replicates with it like a custom merge type. Released
 * nodes therefore store and forward the notes that they do not know. This file declares every type of note.
 */

/**
 * Records that a plain value was written over other merge types. Its value is `[ts, sum]`: the time of that write, and
 * the counter's sum that the writer had seen. Older versions also wrote `[0, 0]`, which means that a complete value of
 * another merge type replaced the register. See section 2 of the data model.
 *
 * @internal
 */
export const JOINT: NamedKind = "x.concordat/joint";

/**
 * Accompanies a counter that clients update with their own running totals. A server adds the new part of a total to the
 * counter like any increment, and records that here. If two servers add the same part, the note cancels the duplicate.
 * Its value is a list of rows `[key, step, amount]`. See section 2 of the data model.
 *
 * @internal
 */
export const COUNTED: NamedKind = "x.concordat/counted";

/**
 * Accompanies a counter that was set to a number. Setting a counter adds the difference to the writer's own total, so
 * two nodes that set it at once both add theirs. This note records the differences, and two concurrent notes reveal the
 * conflict. It never changes the value of the counter. Its value is a list of rows `[key, step, amount]`.
 *
 * @internal
 */
export const ASSIGNED: NamedKind = "x.concordat/assigned";

/**
 * Accompanies values that a conflict resolution has rewritten. It records their original change IDs, so that the entry
 * does not lose a unique value by appearing newer. Its value is a list of rows `[value, time of the rewrite, original
 * time, original server, is accepted]`. See section 3 of the data model.
 *
 * @internal
 */
export const STANDING: NamedKind = "x.concordat/standing";

/**
 * Holds the `STANDING` notes of all creations in their combined entry. It is never stored in a creation, and does not
 * affect the entry's version.
 *
 * @internal
 */
export const COMBINED_STANDING: NamedKind = "x.concordat/united-standing";

/**
 * Accompanies a reference to a UUID that was created more than once, and names the creation that holds the UUID. Older
 * versions hide the reference without it. Its value is a list of rows `[target, time of its creation, time of the
 * reference]`.
 *
 * @internal
 */
export const MEANT: NamedKind = "x.concordat/meant";

/**
 * Accompanies the area of a child. Its value is `[uuid of the parent, time of the parent's area]`. It stops a node that
 * has an older area of the parent from moving the child back. See section 10 of the data model.
 *
 * @internal
 */
export const FOLLOWS: NamedKind = "x.concordat/follows";

/**
 * A hidden note next to the area of a creation. A creation with this note forms one entry only with the creations of
 * its UUID that are in the same area. See section 10 of the data model.
 *
 * @internal
 */
export const APART: NamedKind = "x.concordat/apart";

/**
 * Says what happens to one type of hidden note in each operation that handles whole attributes.
 *
 * @internal
 */
export interface HiddenNote {
  /**
   * Returns the value of the note after the timestamps of its writer were corrected.
   *
   * @param timeOf returns the new time for each timestamp, which may be unchanged.
   */
  readonly restamped: (value: Value, timeOf: (micros: number) => number) => Value;
  /**
   * What happens when several creations are combined into one entry. An `applied` note takes effect within its own
   * creation. The `merged` notes of all creations take effect together.
   */
  readonly combined: "applied" | "merged";
  /** What happens when a deleted entry is restored. A `rebuilt` note is derived again for the new creation. */
  readonly copied: "dropped" | "rebuilt";
  /**
   * What happens when a rejoin rewrites a late value with a new change ID. A note that is valid only with its original
   * change ID is `duplicated`, so that the original stays as a concurrent version.
   */
  readonly rewritten: "replaced" | "duplicated";
}

type Restamp = HiddenNote["restamped"];

const unchanged: Restamp = (value) => value;

const timesAt =
  (...positions: number[]): Restamp =>
  (cells, timeOf) =>
    (cells as readonly Value[]).map((cell, at) => (positions.includes(at) ? timeOf(cell as number) : cell));

const inEachRow =
  (restamp: Restamp): Restamp =>
  (rows, timeOf) =>
    (rows as readonly Value[]).map((row) => restamp(row, timeOf));

/** Restamps the rows `[key, step, amount]` whose step is a time. A step from the future would beat all later rows. */
const stepsWhere = (isTime: RegExp): Restamp =>
  inEachRow((row, timeOf) => (isTime.test((row as readonly string[])[0] ?? "") ? timesAt(1)(row, timeOf) : row));

/** Another node may have written the parent's area. Its time then stays, and a later one would block the next move. */
const restampedParent: Restamp = (cells, timeOf) => timesAt(1)(cells, (micros) => Math.min(micros, timeOf(micros)));

/**
 * All types of hidden notes.
 *
 * @internal
 */
export const HIDDEN_NOTES: ReadonlyMap<NamedKind, HiddenNote> = new Map<NamedKind, HiddenNote>([
  [JOINT, { restamped: timesAt(0), combined: "applied", copied: "rebuilt", rewritten: "duplicated" }],
  [COUNTED, { restamped: stepsWhere(/^$/), combined: "merged", copied: "rebuilt", rewritten: "replaced" }],
  [ASSIGNED, { restamped: stepsWhere(/^$/), combined: "merged", copied: "dropped", rewritten: "replaced" }],
  [STANDING, { restamped: inEachRow(timesAt(1, 2)), combined: "applied", copied: "dropped", rewritten: "replaced" }],
  [COMBINED_STANDING, { restamped: unchanged, combined: "applied", copied: "dropped", rewritten: "replaced" }],
  [MEANT, { restamped: inEachRow(timesAt(1, 2)), combined: "applied", copied: "dropped", rewritten: "replaced" }],
  [FOLLOWS, { restamped: restampedParent, combined: "applied", copied: "dropped", rewritten: "replaced" }],
  [APART, { restamped: unchanged, combined: "applied", copied: "dropped", rewritten: "replaced" }],
]);

/**
 * Returns whether a merge type is a hidden note. That includes the notes of later versions.
 *
 * @internal
 */
export const isHiddenNote = (type: string): boolean => type.startsWith("x.concordat/");
