import type { ChangeId, EntryState, ServerUuid } from "@concordat/crdt";
import { ownChangeIn } from "../batch/own-change.js";
import type { WriteBatch } from "../batch/write-batch.js";
import type { Database } from "../database/database.js";
import { raisedFloor } from "../database/history-floor.js";
import {
  type GapNotice,
  gapNoticeState,
  isHistoryRecord,
  lagNoticeState,
  parseHistoryRecord,
} from "../database/history-record.js";
import { isNoticeUuid, noticeUuidOf, recordsBetween } from "../database/record-uuid.js";
import type { ReplicaContext } from "../database/replica-context.js";
import { pagesIn } from "../database/snapshot-reads.js";
import { stateOf } from "../database/stored-state.js";
import { isWriterOf } from "../database/writer-uuid.js";

export type RemovalContext = Pick<ReplicaContext, "fullPartners" | "live">;

/** Removes history records in one commit, and tells the nodes that have not received them yet. */
export class RecordRemoval {
  /** The gap notices for this node's own unsent records, by area. */
  readonly notices = new Map<string | undefined, GapNotice>();
  /** For each writer, the time of the newest removed record that a full partner may lack. */
  readonly #lacked = new Map<ServerUuid, number>();
  readonly #removed: EntryState[] = [];

  /** @param nowMicros dates the notices. An idle node's clock would make them expire with the next purge. */
  constructor(
    private readonly context: RemovalContext,
    private readonly batch: WriteBatch,
    private readonly nowMicros = 0,
  ) {}

  add(state: EntryState): void {
    const { database } = this.batch;
    const { createdAt } = state;
    this.#removed.push(state);
    if (this.context.live().readOnly) return;
    const unsent = isUnsent(database, createdAt) && parseHistoryRecord(state);
    if (unsent) {
      const untilMicros = Math.max(createdAt.ts, this.notices.get(unsent.area?.name)?.untilMicros ?? 0);
      this.notices.set(unsent.area?.name, { area: unsent.area, untilMicros });
    } else if (!database.site && !this.context.fullPartners().isEverywhere(createdAt))
      this.#lacked.set(createdAt.server, Math.max(createdAt.ts, this.#lacked.get(createdAt.server) ?? 0));
  }

  /** Adds the removals, the notices and the history's new floor to the batch. */
  async finish(): Promise<void> {
    if (this.#removed.length === 0) return;
    const { batch } = this;
    await batch.load(this.#removed.map(({ uuid }) => uuid));
    for (const { uuid } of this.#removed) batch.remove(uuid);
    const floorMicros = this.#removed.reduce((newest, { createdAt }) => Math.max(newest, createdAt.ts), 0);
    batch.builder.addOperations(await raisedFloor(batch.database.store, floorMicros));
    const lacked = [...this.#lacked].map(([server, ts]) => ({ server, ts }));
    if (this.notices.size + lacked.length > 0) batch.builder.raiseClock(this.nowMicros);
    await addNotices(batch, [...this.notices.values()], lacked);
  }
}

/**
 * Returns whether the change was made on this node and no partner has confirmed it yet. Returns false on a node that
 * has never replicated.
 */
export const isUnsent = (database: Database, { server, ts }: ChangeId): boolean =>
  isWriterOf(database.serverUuid, server) && ts > database.agreements.untilMicros() && database.hasReplicated;

/**
 * Writes the notices that tell other nodes which records are missing.
 *
 * @param lacked the transactions for a lag notice.
 */
export const addNotices = async (
  batch: WriteBatch,
  notices: readonly GapNotice[],
  lacked: readonly ChangeId[] = [],
): Promise<void> => {
  if (notices.length + lacked.length === 0) return;
  const changeId = ownChangeIn(batch)();
  const states = notices.map((notice, at) => gapNoticeState(noticeUuidOf(changeId, at), changeId, notice));
  if (lacked.length > 0) states.push(lagNoticeState(noticeUuidOf(changeId, states.length), changeId, lacked));
  await batch.loadFor(states);
  for (const state of states) batch.add(state);
};

/** Returns the records and overflow pieces of the transactions at one time. */
export const readRecordsAt = async (database: Database, micros: number): Promise<EntryState[]> => {
  const states: EntryState[] = [];
  for await (const rows of pagesIn(database.store, recordsBetween(micros, micros)))
    states.push(...rows.map(({ value }) => stateOf(database, value)));
  return states.filter((state) => isHistoryRecord(state) && !isNoticeUuid(state.uuid));
};
