import type { ChangeId } from "./change-id.js";
import type { NamedKind } from "./named-kind.js";
import type { ServerUuid } from "./uuid.js";
import type { Value } from "./value.js";

/*
 * A hidden note is metadata that is stored in an attribute, and replicates with it like a custom merge type. Released
 * nodes therefore store and forward even the types of note that they do not recognise. This file declares every type of
 * note.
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
 * A hidden note on a counter that clients update with their own running totals. A server applies the growth of a total
 * as an ordinary increment, and records the increment in this note. If two servers apply the same increment, the note
 * cancels the duplicate. Its value is a list of rows `[key, step, amount]`. See section 2 of the data model.
 *
 * @internal
 */
export const COUNTED: NamedKind = "x.concordat/counted";

/**
 * A hidden note on a counter that was set to an absolute value. Setting a counter adds the difference to the writer's
 * own total, so if two nodes set the counter concurrently, both differences are added. This note records the
 * differences, and two concurrent notes reveal the conflict. It never changes the value of the counter. Its value is a
 * list of rows `[key, step, amount]`.
 *
 * @internal
 */
export const ASSIGNED: NamedKind = "x.concordat/assigned";

/**
 * A hidden note on values that were rewritten to resolve a conflict. It records their original change IDs, so that the
 * entry does not lose a unique value by appearing newer. Its value is a list of rows `[value, time of the rewrite,
 * original time, original server, is accepted]`. See section 3 of the data model.
 *
 * @internal
 */
export const STANDING: NamedKind = "x.concordat/standing";

/**
 * A hidden note that collects the original change IDs of rewritten values (the `STANDING` notes) when several creations
 * of one UUID are read as one entry. This note is never stored in an individual creation, and does not affect the
 * entry's version.
 *
 * @internal
 */
export const COMBINED_STANDING: NamedKind = "x.concordat/united-standing";

/**
 * A hidden note on a reference to a UUID that was created more than once. The note identifies the creation that holds
 * the UUID. Without this note, older versions hide the reference. Its value is a list of rows `[target, time of its
 * creation, time of the reference]`.
 *
 * @internal
 */
export const MEANT: NamedKind = "x.concordat/meant";

/**
 * A hidden note on the area attribute of a child entry, whose area follows its parent's. Its value is `[uuid of the
 * parent, time of the parent's area]`. The note prevents a node with a stale copy of the parent from moving the child
 * back to its previous area. See section 10 of the data model.
 *
 * @internal
 */
export const FOLLOWS: NamedKind = "x.concordat/follows";

/**
 * A hidden note on an entry's area attribute. If the same UUID was created several times, a creation with this note is
 * combined only with creations in the same area. See section 10 of the data model.
 *
 * @internal
 */
export const APART: NamedKind = "x.concordat/apart";

/**
 * A hidden note that lists the earlier creations from which an entry was restored. Its value is `[role, is deleted,
 * [[time, server, role], ...]]`. See section 11 of the data model.
 *
 * @internal
 */
export const LINE: NamedKind = "x.concordat/line";

/**
 * Describes how the changes of a writer are reissued, after a fork or because their timestamps were in the future.
 *
 * @internal
 */
export interface Restamping {
  /** Returns the new time for each timestamp, which may be unchanged. */
  readonly timeOf: (micros: number) => number;
  /** Returns the new ID of a change, which may be unchanged. */
  readonly changeOf: (changeId: ChangeId) => ChangeId;
}

/**
 * Defines how one type of hidden note is treated by each operation that handles whole attributes.
 *
 * @internal
 */
export interface HiddenNote {
  /** Returns the value of the note after the changes of its writer were reissued. */
  readonly restamped: (value: Value, how: Restamping) => Value;
  /**
   * What happens when several creations are combined into one entry. An `applied` note takes effect within its own
   * creation. The `merged` notes of all creations take effect together.
   */
  readonly combined: "applied" | "merged";
  /**
   * What happens when a deleted entry is restored. A `kept` note is copied to the new creation with its change ID, and
   * a `rebuilt` note is derived again from the notes of all former creations.
   */
  readonly copied: "kept" | "rebuilt" | "dropped";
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
  (cells, { timeOf }) =>
    (cells as readonly Value[]).map((cell, at) => (positions.includes(at) ? timeOf(cell as number) : cell));

const inEachRow =
  (restamp: Restamp): Restamp =>
  (rows, how) =>
    (rows as readonly Value[]).map((row) => restamp(row, how));

/**
 * Restamps the rows `[key, step, amount]` whose step is a timestamp. A row with a future timestamp would otherwise win
 * over all later rows.
 */
const stepsWhere = (isTime: RegExp): Restamp =>
  inEachRow((row, how) => (isTime.test((row as readonly string[])[0] ?? "") ? timesAt(1)(row, how) : row));

/**
 * Restamps the recorded time of the parent's area, but never increases it. If another node wrote that area, the area
 * keeps its timestamp, and a later time in the note would block the child's next move.
 */
const restampedParent: Restamp = (cells, how) =>
  timesAt(1)(cells, { ...how, timeOf: (micros) => Math.min(micros, how.timeOf(micros)) });

const restampedLine: Restamp = (cells, { changeOf }) => {
  const [role, isDeleted, sources] = cells as unknown as readonly [number, boolean, [number, ServerUuid, number][]];
  const moved = sources.map(([ts, server, sourceRole]) => {
    const changeId = changeOf({ ts, server });
    return [changeId.ts, changeId.server, sourceRole];
  });
  return [role, isDeleted, moved];
};

/**
 * All types of hidden notes.
 *
 * @internal
 */
export const HIDDEN_NOTES: ReadonlyMap<NamedKind, HiddenNote> = new Map<NamedKind, HiddenNote>([
  [JOINT, { restamped: timesAt(0), combined: "applied", copied: "kept", rewritten: "duplicated" }],
  [COUNTED, { restamped: stepsWhere(/^($|~$|=)/), combined: "merged", copied: "rebuilt", rewritten: "replaced" }],
  [ASSIGNED, { restamped: stepsWhere(/^$/), combined: "merged", copied: "kept", rewritten: "replaced" }],
  [STANDING, { restamped: inEachRow(timesAt(1, 2)), combined: "applied", copied: "kept", rewritten: "replaced" }],
  [COMBINED_STANDING, { restamped: unchanged, combined: "applied", copied: "dropped", rewritten: "replaced" }],
  [MEANT, { restamped: inEachRow(timesAt(1, 2)), combined: "applied", copied: "kept", rewritten: "replaced" }],
  [FOLLOWS, { restamped: restampedParent, combined: "applied", copied: "kept", rewritten: "replaced" }],
  [APART, { restamped: unchanged, combined: "applied", copied: "dropped", rewritten: "replaced" }],
  [LINE, { restamped: restampedLine, combined: "applied", copied: "rebuilt", rewritten: "replaced" }],
]);

/**
 * Returns whether a merge type is a hidden note. This includes note types that later versions introduce.
 *
 * @internal
 */
export const isHiddenNote = (type: string): boolean => type.startsWith("x.concordat/");
