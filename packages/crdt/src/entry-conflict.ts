import { type AttributeState, visibleKind } from "./attribute-state.js";
import type { EntryState, LiveEntry } from "./entry-state.js";
import { lostUpdates } from "./lost-updates.js";
import { type RegisterState, sameValue, type Version } from "./register-state.js";
import type { Uuid } from "./uuid.js";

/**
 * A conflict caused by a change that lost during a merge. The conflict is reported until a later write resolves it. See
 * ./README.md.
 */
export type EntryConflict = CreationConflict | DeletionConflict | OverwriteConflict;

/** An entry that was created earlier already uses this entry's UUID. */
export interface CreationConflict {
  readonly kind: "creation";
  readonly lostUuid: Uuid;
}

/** The entry was updated on one node while another node deleted it. */
export interface DeletionConflict {
  readonly kind: "deletion";
  /** The states of the attributes that were changed concurrently with the deletion. */
  readonly lost: ReadonlyMap<string, AttributeState>;
}

/** Concurrent writers set the same register or map key to different values. */
export interface OverwriteConflict {
  readonly kind: "overwrite";
  readonly attribute: string;
  /** The map key, or `undefined` if the attribute is a register. */
  readonly key: string | undefined;
  readonly winner: Version;
  /** The concurrent versions whose values differ from the winner's, newest first. */
  readonly losers: readonly Version[];
}

/** Returns the conflicts in `entry`. All nodes with the same state return the same conflicts. */
export const conflictsIn = (entry: EntryState): EntryConflict[] => {
  if (entry.kind === "tombstone") {
    const lost = lostUpdates(entry);
    return lost ? [{ kind: "deletion", lost }] : [];
  }
  const overwrites = overwritesIn(entry.attributes);
  return entry.conflictOf === undefined
    ? overwrites
    : [{ kind: "creation", lostUuid: entry.conflictOf }, ...overwrites];
};

/**
 * Returns the registers and map keys in which a value lost to a concurrent write.
 *
 * @internal
 */
export const overwritesIn = (attributes: LiveEntry["attributes"]): OverwriteConflict[] => {
  const conflicts: OverwriteConflict[] = [];
  for (const [attribute, state] of attributes) {
    if (!hasSiblings(state)) continue;
    for (const [key, register] of visibleRegisters(state)) {
      const losers = register.siblings.filter(({ value }) => !sameValue(value, register.value));
      if (losers.length > 0) conflicts.push({ kind: "overwrite", attribute, key, winner: register, losers });
    }
  }
  return conflicts;
};

/** Checks for concurrent writes. This is a fast path, because most attributes have none. */
const hasSiblings = ({ register, map }: AttributeState): boolean => {
  if (register && register.siblings.length > 0) return true;
  for (const one of map?.keys.values() ?? NO_REGISTERS) if (one.siblings.length > 0) return true;
  return false;
};

const NO_REGISTERS: readonly RegisterState[] = [];

const visibleRegisters = (state: AttributeState): Iterable<readonly [string | undefined, RegisterState]> => {
  const kind = visibleKind(state);
  if (kind === "register" && state.register) return [[undefined, state.register]];
  return kind === "map" ? (state.map?.keys ?? []) : [];
};
