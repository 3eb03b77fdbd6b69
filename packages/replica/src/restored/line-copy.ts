import {
  type AttributeState,
  type ChangeId,
  deletedEntry,
  HIDDEN_NOTES,
  LINE,
  type LiveEntry,
  type Tombstone,
} from "@concordat/crdt";
import type { DeclaredMerge, DeclaredMerges } from "../database/constraint-index.js";
import { type MemberRole, writtenLineNote } from "../database/line-note.js";
import { hasClientCounts, hasOnlyNumbers, withReplacedCounts } from "../merge-type/combined-counts.js";
import { storableState } from "../merge-type/visible-state.js";
import { contributionOf, isSource, joinedLine, type Line } from "./entry-line.js";
import { copiedCounter, isCounterIn, type MemberState, mergedCounter } from "./line-counter.js";
import { contributionsByAttribute } from "./line-state.js";
import { joinedStates, mergedStates } from "./merged-members.js";

export interface LineCopy {
  readonly copy: LiveEntry;
  /**
   * The new tombstones for the states that were copied (the sources). They are written in the same change as the copy.
   * Sources with no changes since an earlier copy are omitted.
   */
  readonly copied: readonly Tombstone[];
}

export interface CopyWrite {
  readonly changeId: ChangeId;
  readonly role: Exclude<MemberRole, "original">;
  readonly merges: DeclaredMerges;
}

/**
 * Merges the data from an entry's original and all its restored copies (a line) into one new live copy. Several lines
 * are passed if a UUID was created independently more than once, and those creations were deleted together. The lines
 * are then combined the way readers saw them, and become one line.
 */
export const copyOfLines = (lines: readonly Line[], { changeId, role, merges }: CopyWrite): LineCopy => {
  const line = joinedLine(lines);
  const byLine = lines.map(contributionsByAttribute);
  const attributes = new Map<string, AttributeState>();
  for (const name of new Set(byLine.flatMap((byName) => [...byName.keys()]))) {
    const partsByLine = byLine.map((byName) => byName.get(name)).filter((parts) => parts !== undefined);
    const parts = partsByLine.flat();
    if (name === LINE) attributes.set(name, mergedStates(parts.map(({ state }) => state)));
    else if (isCounterIn(parts)) {
      const joined = partsByLine.length > 1 ? parts.filter(({ member }) => !isSource(member, line)) : undefined;
      attributes.set(name, copiedCounter(mergedCounter(parts, joined), changeId));
    } else attributes.set(name, copiedValues(partsByLine, merges.get(name)));
  }
  const note = { role, isDeleted: false, sources: line.names };
  attributes.set(LINE, writtenLineNote(attributes.get(LINE), note, changeId));
  const [{ conflictOf, uuid }] = line.members;
  return {
    copy: { kind: "live", uuid: conflictOf ?? uuid, createdAt: changeId, conflictOf: undefined, attributes },
    copied: line.members
      .filter((member) => !isSource(member, line) || contributionOf(member, line).size > 0)
      .map((member) => deletedEntry(member, changeId)),
  };
};

const copiedValues = (partsByLine: readonly (readonly MemberState[])[], declared: DeclaredMerge): AttributeState => {
  const states = partsByLine.map((parts) => mergedStates(parts.map(({ state }) => state)));
  if (states.length === 1) return withoutDroppedNotes(joinedStates(states));
  // A removed counter keeps its clients' totals, because their next totals build on them.
  const isRemovedCounter = states.some(hasClientCounts) && states.every(hasOnlyNumbers);
  const joined = withoutDroppedNotes(
    joinedStates(states.map((one) => storableState(one, isRemovedCounter ? undefined : declared))),
  );
  return (isRemovedCounter && withReplacedCounts(joined, states)) || joined;
};

const withoutDroppedNotes = (state: AttributeState): AttributeState => {
  const kept = [...(state.named ?? [])].filter(([type]) => HIDDEN_NOTES.get(type)?.copied !== "dropped");
  return kept.length === (state.named?.size ?? 0)
    ? state
    : { ...state, named: kept.length > 0 ? new Map(kept) : undefined };
};
