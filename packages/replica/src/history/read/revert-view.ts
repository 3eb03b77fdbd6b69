import type { Uuid } from "@concordat/crdt";
import type { RecordedRevert } from "../../api/history.js";
import type { HistoryRecord, RevertMark } from "../../database/history-record.js";
import { type HistoryLog, isUndoneAt } from "./history-log.js";
import { nameOf } from "./transaction-name.js";

interface RevertView {
  readonly isReverted: boolean;
  readonly revert: RecordedRevert;
}

/** Caches the revert views for each history log. All steps of a revert share one view. */
const VIEWS = new WeakMap<HistoryLog, Map<Uuid, RevertView>>();

/** Returns a summary of the revert with the given ID, listing up to `namesMax` of the transactions that it selected. */
export const revertView = async (log: HistoryLog, id: Uuid, namesMax: number): Promise<RevertView> => {
  const views = VIEWS.get(log) ?? new Map<Uuid, RevertView>();
  const view = views.get(id) ?? (await readRevertView(log, id, namesMax));
  VIEWS.set(log, views.set(id, view));
  return view;
};

const readRevertView = async (log: HistoryLog, id: Uuid, namesMax: number): Promise<RevertView> => {
  const records = (await log.transaction(id))?.records ?? [];
  // A site writes one revert mark for each area that a transaction affected, so remove the duplicates.
  const [undone, redone] = [new Set<Uuid>(), new Set<Uuid>()];
  const named: { readonly mark: RevertMark; readonly area: HistoryRecord["area"] }[] = [];
  let isComplete = true;
  for (const { area, marks } of records)
    for (const mark of marks) {
      (isUndoneAt(mark.turn) ? undone : redone).add(mark.id);
      isComplete &&= undone.size + redone.size <= namesMax;
      if (isComplete) named.push({ mark, area });
    }
  const namesWhere = (undoes: boolean) =>
    [...new Set(named.flatMap(({ mark }) => (isUndoneAt(mark.turn) === undoes ? mark.id : [])))].map(nameOf);
  const revert = {
    ...nameOf(id),
    undone: namesWhere(true),
    redone: namesWhere(false),
    ...(!isComplete && { undoneCount: undone.size, redoneCount: redone.size }),
  };
  // A revert is itself considered reverted once every transaction that it undid or reapplied has switched back to the
  // opposite state.
  for (const { mark, area } of named)
    if (isUndoneAt(await log.turnOf({ id: mark.id, area })) === isUndoneAt(mark.turn))
      return { isReverted: false, revert };
  return { isReverted: named.length > 0, revert };
};
