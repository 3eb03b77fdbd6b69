import {
  ASSIGNED,
  asConflict,
  type ChangeId,
  COUNTED,
  contextOver,
  deletedEntry,
  type EntryState,
  isUnseen,
  LINE,
  newestChangesByServer,
  registerOf,
  sameCreation,
  type Tombstone,
  versionsOf,
} from "@concordat/crdt";
import { anonymousChangeIn, ownChangeIn } from "../batch/own-change.js";
import type { WriteBatch } from "../batch/write-batch.js";
import { placementOf } from "../database/area.js";
import { countedRowsOf, encodeRows, mergedRows } from "../merge-type/client-counts.js";
import { withCounted, writeNamed } from "../merge-type/merge-type-writes.js";
import { contributionOf, copiedFrom, isSource, type Line, linesOf } from "./entry-line.js";
import { copyOfLines } from "./line-copy.js";
import { assignedNumberOf, type MemberState, rowsOf } from "./line-counter.js";
import { deletionMarksIn, isCopy } from "./line-note.js";
import { contributionsByAttribute, stateOfLine } from "./line-state.js";
import { isOutdated, valuesOf } from "./outdated-line.js";

export interface LineScope {
  /** The area attribute, if the cluster has sites. Members in different areas are left to an operator. */
  readonly attribute: string | undefined;
  /** Returns the latest timestamp that is not in the future, in microseconds. */
  readonly allowedMicros: () => number | undefined;
}

/**
 * Adds the writes with which a full node brings the restored entries of `batch` up to date. Nothing is written where
 * readers already see the merge of a line, so nodes do not answer each other. See section 11 of the data model.
 */
export const keepLines = async (batch: WriteBatch, { attribute, allowedMicros }: LineScope): Promise<void> => {
  const { database } = batch;
  if (!batch.writes || database.site || !database.hasCombined) return;
  const ownChange = ownChangeIn(batch);
  for (const uuid of await batch.combinedWrites()) {
    const creations = batch.creationsOf(uuid);
    for (const line of creations.some(isCopy) ? linesOf(creations) : []) {
      if (!isInOneArea(line, attribute) || !isOutdated(line, database.index.constraints.merges)) continue;
      const merged = stateOfLine(line);
      const isAhead = batch.builder.clockMicros > (allowedMicros() ?? Number.POSITIVE_INFINITY);
      if (merged.kind === "live") await mergeLateWrites(batch, line, ownChange());
      else repeatDeletion(batch, line, merged, { ownChange, isAhead });
    }
  }
};

const isInOneArea = (line: Line, attribute: string | undefined): boolean => {
  if (attribute === undefined) return true;
  const contributing = line.members.filter((member) => contributionOf(member, line).size > 0);
  return new Set(contributing.map((member) => placementOf(member, attribute).area)).size <= 1;
};

const mergeLateWrites = async (batch: WriteBatch, line: Line, changeId: ChangeId): Promise<void> => {
  const { merges } = batch.database.index.constraints;
  const counted = withLateCounts(line, changeId);
  const members = line.members.map((member) => counted.find((one) => sameCreation(one, member)) ?? member);
  if (!isOutdated({ ...line, members: members as [EntryState, ...EntryState[]] }, merges)) {
    for (const member of counted) if (!batch.tooLarge) batch.stage(member);
    return;
  }
  const { copy, copied } = copyOfLines([line], { changeId, role: "merge", merges });
  await batch.load([asConflict(copy).uuid]);
  batch.add(copy);
  // The batch leaves out a copy that is too large, and the members must then stay.
  if (batch.held(copy)) for (const member of copied) batch.stage(member);
};

/**
 * Adds late increments to the first live member, and returns the members that change, with the live one first. Another
 * copy would make the next increment of a busy site late again. Returns nothing if anything else has arrived late,
 * because only another copy can hold that with its change ID.
 */
const withLateCounts = (line: Line, changeId: ChangeId): EntryState[] => {
  const live = line.members.find(({ kind }) => kind === "live");
  const senders = line.members.filter((member) => member.kind === "tombstone" && contributionOf(member, line).size > 0);
  if (live === undefined || !senders.every((member) => isSource(member, line))) return [];
  const attributes = new Map(live.attributes);
  for (const [name, parts] of contributionsByAttribute(line)) {
    const late = parts.filter(({ member }) => member.kind === "tombstone");
    if (late.length === 0) continue;
    const state = attributes.get(name);
    if (state?.counter === undefined || !late.every((part) => hasOnlyIncrements(part, line))) return [];
    const rows = mergedRows([encodeRows(countedRowsOf(state)), encodeRows(rowsOf(late))]);
    attributes.set(name, writeNamed(withCounted(state, 0, changeId), COUNTED, encodeRows(rows), changeId));
  }
  return [{ ...live, attributes }, ...senders.map((member) => deletedEntry(member, changeId))];
};

const hasOnlyIncrements = (part: MemberState, line: Line): boolean => {
  const { counter, set, map, named } = part.state;
  const notes = named?.get(ASSIGNED);
  const assignments = [assignedNumberOf(part) ?? [], notes ? versionsOf(notes).map(({ changeId }) => changeId) : []];
  const copied = copiedFrom(part.member as Tombstone, line);
  return counter !== undefined && !set && !map && !assignments.flat().some((one) => isUnseen(one, copied));
};

/**
 * Repeats the deletion of a line in its live members. If they have values that the deleting node lacked, the new
 * deletion claims to have seen only what the original had, so that it is listed as a conflict.
 */
const repeatDeletion = (
  batch: WriteBatch,
  line: Line,
  merged: Tombstone,
  { ownChange, isAhead }: { readonly ownChange: () => ChangeId; readonly isAhead: boolean },
): void => {
  const { merges } = batch.database.index.constraints;
  const marked = line.members.filter(({ attributes }) => deletionMarksIn(attributes.get(LINE)).length > 0);
  const valuesWith = (others: readonly EntryState[]): Set<string> => {
    const members = [...marked, ...others] as [EntryState, ...EntryState[]];
    return valuesOf(stateOfLine({ ...line, members }), merges);
  };
  const known = valuesWith([]);
  for (const member of line.members) {
    if (member.kind !== "live") continue;
    if ([...valuesWith([member])].every((value) => known.has(value))) {
      batch.stage(deletedEntry(member, ownChange()));
      continue;
    }
    // A deletion by this node would imply that it has seen this node's own writes.
    const hasOwnWrites = newestChangesByServer(member).has(batch.database.writerUuid);
    // A future timestamp of another server could never be corrected. A partner repeats the deletion later.
    if (hasOwnWrites && isAhead) continue;
    const changeId = hasOwnWrites ? anonymousChangeIn(batch, member) : ownChange();
    const context = contextOver(versionsOf(merged.deletion), changeId.server);
    batch.stage({ ...member, kind: "tombstone", deletion: registerOf([{ changeId, value: undefined, context }]) });
  }
};
