import { compareChangeIds, isElsewhere, type Tombstone } from "@concordat/crdt";
import { isIn, placementOf } from "../database/area.js";
import { isCopy, lineNoteOf, markedDeleted } from "../database/line-note.js";
import type { Line } from "../restored/entry-line.js";
import { type CopyWrite, copyOfLines, type LineCopy } from "../restored/line-copy.js";
import type { EntryTransaction } from "./entry-transaction.js";

/**
 * Builds the restored copy of an entry for a transaction, without writing anything. Each item in `lines` contains an
 * original entry and the copies made by earlier restores. The returned `copied` lists only the source entries that are
 * already deleted, because writing the new copy deletes the live sources. On a site, `copied` lists only the source
 * entries that the site has permission to write.
 */
export const copyIn = (transaction: EntryTransaction, lines: readonly Line[], role: CopyWrite["role"]): LineCopy => {
  const { changeId, constraints, database } = transaction;
  const rights = database.site?.rights;
  const { copy, copied } = copyOfLines(lines, { changeId, role, merges: constraints.merges });
  const live = new Set(
    lines.flatMap(({ members }) => members.filter(({ kind }) => kind === "live").map(({ uuid }) => uuid)),
  );
  const mayWrite = (member: Tombstone): boolean =>
    !isElsewhere(member) && (rights === undefined || isIn(rights.writes, placementOf(member, rights.attribute)));
  return { copy, copied: copied.filter((member) => !live.has(member.uuid) && mayWrite(member)) };
};

/**
 * Marks the restored copies that a staged transaction has deleted, so that other nodes delete their copies of the same
 * entry too.
 */
export const markDeletedCopies = ({ batch, changeId, creations, written }: EntryTransaction): void => {
  for (const state of written.values()) {
    // Recreating an entry replaces its earlier restored copies, whereas restoring the entry again builds on those
    // copies.
    if (state.kind === "live" && (state.createdAt.ts !== changeId.ts || isCopy(state))) continue;
    for (const one of batch.creationsOf(state.uuid)) {
      if (one.kind === "live" || creations.has(one.uuid)) continue;
      const note = compareChangeIds(one.deletion.changeId, changeId) === 0 && lineNoteOf(one);
      if (note) batch.stage(markedDeleted(one, note));
    }
  }
};
