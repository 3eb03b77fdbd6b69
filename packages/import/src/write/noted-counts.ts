import type { Transaction, Uuid } from "@concordat/replica";
import { isSubtracted } from "@concordat/replica/internal";
import { type Count, changeNamed, type EntryNote, isReverted } from "./entry-life.js";

/**
 * Records that an import's increment has been subtracted, or added again.
 *
 * The next import adds the difference between its value and the value of the previous import. Subtracting an earlier
 * increment changes what the later imports have effectively set, so their recorded values move with it.
 */
export const noteSubtracted = (note: EntryNote, count: Count, isBack: boolean): void => {
  const { by, change, name } = count;
  if (isBack === (count.isBack ?? false)) return;
  if (isBack) count.isBack = true;
  else delete count.isBack;
  const own = change === undefined ? -1 : note.listed.findIndex((row) => row.change === change);
  note.listed = note.listed.map((row, at) => {
    const value = row.prints[name] ?? "";
    if (own < 0 || at <= own || !/^-?\d+$/.test(value)) return row;
    return { ...row, prints: { ...row.prints, [name]: String(Number(value) + (isBack ? -by : by)) } };
  });
};

/**
 * Records the reverts that an entry's counters show. The history records of such a revert may have expired before this
 * node compared them with its notes.
 */
export const noteRevertedCounts = async (transaction: Transaction, uuid: Uuid, note: EntryNote): Promise<void> => {
  for (const count of note.counted) {
    const { change, isBack, name } = count;
    if (!change || isBack || !(await isSubtracted(transaction, changeNamed(change), uuid, name))) continue;
    noteSubtracted(note, count, true);
    if (!isReverted(note, change)) note.reverted = [...(note.reverted ?? []), change];
  }
};
