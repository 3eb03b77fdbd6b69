import type { Uuid } from "@concordat/crdt";
import { ReplicaError } from "../../api/replica-error.js";
import type { HistoryRecord } from "../../database/history-record.js";
import { shortIdOf } from "../../database/record-uuid.js";
import { uuidsIn } from "../../database/rows.js";
import type { RevertStep } from "../../transaction/transaction-state.js";
import { matchingTransactions, type TransactionFilter } from "../read/history-filter.js";
import { type HistoryLog, isUndoneAt } from "../read/history-log.js";
import { findGap, type HistoryGap } from "./history-gap.js";

/** The transactions and entries that one revert has to process. */
export interface RevertSelection {
  /** The transactions that the filter matched, oldest first. */
  readonly matched: readonly Uuid[];
  /** The new `turn` (undo and redo count) of each transaction that the revert undoes or reapplies. */
  readonly turns: ReadonlyMap<Uuid, number>;
  readonly marks: RevertStep["marks"];
  /**
   * Whether `turns` changes the state of any transaction. If not, an earlier run has already written these revert
   * marks.
   */
  readonly hasNewTurns: boolean;
  /** The entries that those transactions wrote. Entries that were written later come first. */
  readonly entries: readonly Uuid[];
  readonly gap: HistoryGap;
}

/**
 * Finds the transactions that a revert undoes or reapplies.
 *
 * @param expiredMicros the time up to which any node may have purged its records.
 * @throws ReplicaError `invalid_argument`, `transaction_not_found`.
 */
export const selectRevert = async (
  log: HistoryLog,
  filter: TransactionFilter,
  expiredMicros: number,
): Promise<RevertSelection> => {
  const matched: Uuid[] = [];
  const targets = new Map<Uuid, Target>();
  for await (const { id, records } of matchingTransactions(log, { ...filter, isNewestFirst: true })) {
    const { revert } = records[0];
    const own = revert ? await selectedTargetsOf(log, revert, filter) : new Map([[id, { records, undoes: true }]]);
    if (own === undefined) continue;
    matched.push(id);
    // The oldest selected transaction takes precedence, because the revert returns to the state before that
    // transaction.
    for (const [marked, target] of own) targets.set(marked, target);
  }
  const writable = log.database.site?.rights.writes;
  const turns = new Map<Uuid, number>();
  const marks: RevertStep["marks"][number][] = [];
  const entries = new Set<Uuid>();
  let hasNewTurns = false;
  for (const [id, { records, undoes }] of [...targets].sort(([left], [right]) => (left < right ? 1 : -1))) {
    const marked = writable ? records.filter(({ area }) => area && writable.includes(area.name)) : records;
    const before: number[] = [];
    for (const record of marked) before.push(await log.turnOf(record));
    const highest = before.reduce((one, other) => Math.max(one, other), 0);
    const turn = isUndoneAt(highest) === undoes ? highest : highest + 1;
    hasNewTurns ||= before.some((one) => isUndoneAt(one) !== undoes);
    turns.set(id, turn);
    for (const area of new Set(marked.map((record) => writable && record.area?.name))) marks.push({ id, turn, area });
    for (const { created, written } of records.toReversed())
      for (const uuid of [...uuidsIn(created), ...uuidsIn(written)].reverse()) entries.add(uuid);
  }
  const gap = await findGap(log, filter, expiredMicros);
  return { gap, matched: matched.reverse(), turns, marks: marks.reverse(), hasNewTurns, entries: [...entries] };
};

interface Target {
  readonly records: readonly HistoryRecord[];
  readonly undoes: boolean;
}

/**
 * Returns the targets of an earlier revert that `filter` matches, or `undefined` if that revert is skipped. Reverts are
 * normally selected only by ID, because a repeated command would otherwise revert its own first run. That cannot happen
 * if a full node selects a site's transactions.
 */
const selectedTargetsOf = async (
  log: HistoryLog,
  revert: Uuid,
  { names, site }: TransactionFilter,
): Promise<Map<Uuid, Target> | undefined> => {
  if (names !== undefined) return targetsOfRevert(log, revert);
  if (site === undefined || log.database.site) return undefined;
  return targetsOfRevert(log, revert).catch((error: unknown) => {
    // A mark for an unknown transaction must not keep the site's other transactions from being reverted.
    if (error instanceof ReplicaError && error.code === "transaction_not_found") return undefined;
    throw error;
  });
};

/** Reverting a revert inverts each of its marks, so that undone transactions are reapplied and vice versa. */
const targetsOfRevert = async (log: HistoryLog, revert: Uuid): Promise<Map<Uuid, Target>> => {
  const targets = new Map<Uuid, Target>();
  for (const { area, marks } of await recordsOf(log, revert, revert))
    for (const { id, turn } of marks) {
      // A site could forge revert marks, so its marks apply only to the records in its own area.
      const records = (await recordsOf(log, id, revert)).filter((one) => !area || one.area?.name === area.name);
      const all = [...(targets.get(id)?.records ?? []), ...records.filter((one) => one.revert === undefined)];
      if (all.length > 0) targets.set(id, { records: all, undoes: !isUndoneAt(turn) });
    }
  return targets;
};

const recordsOf = async (log: HistoryLog, id: Uuid, revert: Uuid): Promise<readonly HistoryRecord[]> => {
  const transaction = await log.transaction(id);
  if (transaction) return transaction.records;
  throw new ReplicaError(
    "transaction_not_found",
    `The revert ${shortIdOf(revert)} cannot be reverted, because the history has no transaction ${shortIdOf(id)}. Its record may have expired, or may not have reached this node yet.`,
  );
};
