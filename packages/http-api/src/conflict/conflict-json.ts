import { attributesToJson, isoMicros, unreadMember, valueToJson } from "@concordat/json";
import type { Conflict, ConflictPage, ConflictSide } from "@concordat/replica";
import type * as v from "valibot";
import type { conflictPageShape, conflictShape, conflictSideShape } from "./conflict-shape.js";

/** A conflict as the data API returns it. */
export type ConflictJson = v.InferOutput<typeof conflictShape>;

/** The winning side or a losing side of a conflict. */
export type ConflictSideJson = v.InferOutput<typeof conflictSideShape>;

/** One page of conflicts, with the cursor for the next page. */
export type ConflictPageJson = v.InferOutput<typeof conflictPageShape>;

/**
 * Converts a page of conflicts to JSON. Conflicts with the same target are adjacent, and only the first of them
 * includes the target. This saves space, because a target may be large and may have many conflicts.
 */
export const conflictPageToJson = ({ conflicts, next }: ConflictPage): ConflictPageJson => ({
  conflicts: conflicts.map(({ target, ...conflict }, at) =>
    conflictToJson(target && conflict.cause !== conflicts[at - 1]?.cause ? { ...conflict, target } : conflict),
  ),
  ...(next !== undefined && { next }),
});

export const conflictToJson = (conflict: Conflict): ConflictJson => {
  const { id, cause, kind, uuid, attribute, key, violations, message, winner, losers, target, resolutions } = conflict;
  const side = attribute === undefined ? entrySide : valueSide;
  return {
    id,
    ...(cause !== undefined && { cause }),
    kind,
    uuid,
    ...(attribute !== undefined && { attribute }),
    ...(key !== undefined && { key }),
    ...(violations && { violations }),
    message,
    ...(winner && { winner: side(winner) }),
    losers: losers.map(side),
    ...(target && { target: entrySide(target) }),
    resolutions,
  };
};

const valueSide = (side: ConflictSide): ConflictSideJson => ({
  ...origin(side),
  ...(side.value === undefined ? { removed: true } : { value: valueToJson(side.value) }),
});

const entrySide = (side: ConflictSide): ConflictSideJson => ({
  ...origin(side),
  ...(side.attributes === undefined ? { deleted: true } : { attributes: attributesToJson(side.attributes) }),
  ...unreadMember(side.unread),
});

const origin = ({ uuid, changeId }: ConflictSide) => ({
  uuid,
  writtenAt: isoMicros(changeId.ts),
  server: changeId.server,
});
