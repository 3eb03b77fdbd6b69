import type { Uuid } from "@concordat/crdt";
import { expectOnlyOptions, pageLimit } from "../../api/arguments.js";
import type { DeletedEntriesOptions, DeletedEntriesPage, DeletedEntry } from "../../api/history.js";
import { ReplicaError } from "../../api/replica-error.js";
import type { HistoryRecord } from "../../database/history-record.js";
import { parseBytesMax, ValueBudget } from "../../read/value-budget.js";
import { printableActor } from "../record/actor.js";
import { readHeldEntry } from "./entry-log.js";
import { FILTER_OPTIONS, filterAfter, invalidCursor, matchingTransactions, parseFilter } from "./history-filter.js";
import type { HistoryLog } from "./history-log.js";
import { readActions } from "./lean-log.js";
import { PAGE_LIMIT } from "./list-history.js";
import { currentValues } from "./past-entry.js";
import { nameOf } from "./transaction-name.js";

/**
 * Lists the entries that are still deleted, sorted by the deleting transaction, newest first. A cursor consists of
 * the ID of a transaction, the position of one of its records, and the number of that record's entries to skip.
 *
 * @throws ReplicaError `invalid_argument`, `transaction_not_found`.
 */
export const listDeletedEntries = async (
  log: HistoryLog,
  options: DeletedEntriesOptions,
): Promise<DeletedEntriesPage> => {
  expectOnlyOptions(options, { ...FILTER_OPTIONS, kind: true, limit: true, bytesMax: true, after: true });
  const { kind, after } = options;
  if (kind !== undefined && typeof kind !== "string")
    throw new ReplicaError("invalid_argument", '"kind" must be a string.');
  const limit = pageLimit(options.limit ?? PAGE_LIMIT);
  const budget = new ValueBudget(parseBytesMax(options.bytesMax));
  const [, startId, startPosition, startIndex] = after === undefined ? [] : (CURSOR.exec(after) ?? []);
  if (after !== undefined && startId === undefined) throw invalidCursor();
  const filter = { ...filterAfter({ ...parseFilter(options), isNewestFirst: true }, startId), after: undefined };
  const entries: DeletedEntry[] = [];
  const latestDeletions: LatestDeletions = new Map();
  for await (const { id, records } of matchingTransactions(log, filter)) {
    if (startId !== undefined && id > startId) continue;
    for (const record of records) {
      if (id === startId && record.position < Number(startPosition)) continue;
      const skipped = id === startId && record.position === Number(startPosition) ? Number(startIndex) : 0;
      for await (const [index, entry] of deletedBy(log, record, skipped, kind, latestDeletions)) {
        if (entries.length >= limit || budget.isSpent) return { entries, next: `${id}.${record.position}.${index}` };
        entries.push(budget.spend(entry));
      }
    }
  }
  return { entries, next: undefined };
};

const CURSOR = /^([^.]+)\.(\d+)\.(\d+)$/;

/**
 * Maps each entry that was examined for a page to the record of the entry's latest deletion, or to `undefined` if the
 * entry is not listed. With this map, an entry that was deleted many times is read only once.
 */
type LatestDeletions = Map<Uuid, Uuid | undefined>;

/** Yields the entries whose latest deletion is in `record`, each with its index in the record. */
async function* deletedBy(
  log: HistoryLog,
  record: HistoryRecord,
  skipped: number,
  kind: string | undefined,
  latestDeletions: LatestDeletions,
) {
  if ((await log.detailsOf(record)).deleted === 0) return;
  const deletion = { ...nameOf(record.id), changeId: record.changeId, by: printableActor(record.actor) };
  let index = -1;
  for await (const [uuid, { action }] of log.changesIn(record)) {
    index += 1;
    if (index < skipped || action !== "deleted") continue;
    if (latestDeletions.has(uuid) && latestDeletions.get(uuid) !== record.uuid) continue;
    const entry = await readHeldEntry(log, uuid);
    latestDeletions.set(uuid, undefined);
    const { content, rules } = entry;
    if (content?.visible.kind !== "tombstone" || (kind !== undefined && rules.kind !== kind)) continue;
    const latest = (await readActions(log, entry)).findLast((change) => change.action !== "changed");
    latestDeletions.set(uuid, latest?.record.uuid);
    if (latest?.record.uuid !== record.uuid) continue;
    const deleted: DeletedEntry = {
      uuid,
      kind: rules.kind,
      attributes: currentValues(content, rules).attributes,
      deletion,
    };
    yield [index, deleted] as const;
  }
}
