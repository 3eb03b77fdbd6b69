import type { Uuid } from "@concordat/crdt";
import { WriteBatch } from "../batch/write-batch.js";
import { type BackgroundJob, NOW } from "../database/background-job.js";
import { holesOperation } from "../database/damage.js";
import { damageStateOf } from "../database/damage-state.js";
import { DOUBTFUL_ROWS } from "../database/doubtful-rows.js";
import { raisedFloor } from "../database/history-floor.js";
import type { Holes } from "../database/holes.js";
import { LOSSES, newLoss, withLoss } from "../database/losses.js";
import { isRecordUuid, microsOfRecord } from "../database/record-uuid.js";
import type { ReplicaContext } from "../database/replica-context.js";
import { removalsOf } from "../database/snapshot-reads.js";
import { localTimeText } from "../runtime/local-time.js";
import { addNotices, readRecordsAt } from "./record-removal.js";

/** How long partners have to return lost history records. */
const GRACE_MS = 30_000;

interface LostHistoryContext extends ReplicaContext {
  readonly isReplacing: () => boolean;
  readonly onHolesFilled: () => void;
}

/** Ends the holes that hold only history records, if no partner has filled them, and leaves a gap in the history. */
export const lostHistoryJob = (context: LostHistoryContext): BackgroundJob => {
  const { clock, database, isReplacing, maintainsFiles } = context;
  let graceEndsAtMs: number | undefined;
  return {
    needs: "write",
    dueAtMs: () => {
      const holes = maintainsFiles() && damageStateOf(database()) === "history-holes" ? database().holes : undefined;
      graceEndsAtMs = holes && (graceEndsAtMs ?? clock.monotonicMs() + GRACE_MS);
      return holes?.isAcknowledged ? NOW : graceEndsAtMs;
    },
    step: (locked) =>
      locked(async ({ holes }) => {
        if (isReplacing()) throw new Error("The database is being replaced, which may end the holes.");
        await giveUpRecords(context, holes as Holes);
      }),
  };
};

const giveUpRecords = async (context: LostHistoryContext, { ranges, sinceMicros }: Holes): Promise<void> => {
  const database = context.database();
  const { site, store } = database;
  const timeOf = (uuid: Uuid): number => (isRecordUuid(uuid) ? microsOfRecord(uuid) : 0);
  const untilMicros = Math.max(...ranges.map(({ last }) => Math.min(timeOf(last) || sinceMicros, sinceMicros)));
  const batch = new WriteBatch(database);
  // Otherwise a revert could undo half of a transaction, and appear to be complete.
  for (const micros of new Set(ranges.flatMap(({ first, last }) => [timeOf(first), timeOf(last)])))
    await removeTransaction(batch, micros);
  batch.builder.arrivals.observeGap(database.state.head.sequence);
  // The floor is local, but partners and later copies of this database may lack the records too.
  const areas = site ? site.rights.writes.map((name) => ({ attribute: site.rights.attribute, name })) : [undefined];
  await addNotices(batch, context.live().readOnly ? [] : areas.map((area) => ({ area, untilMicros })));
  const message = `Disk damage has destroyed history records from up to ${localTimeText(untilMicros)}. No entry is affected.`;
  const gap = { ...newLoss(context, message), historyUntilMicros: untilMicros, isAcknowledged: true } as const;
  const losses = withLoss(database.losses, gap);
  batch.builder.addOperations([
    ...(await raisedFloor(store, untilMicros)),
    ...(await removalsOf(store, DOUBTFUL_ROWS)),
    LOSSES.write(losses),
    holesOperation(undefined),
  ]);
  await batch.commit();
  database.losses = losses;
  database.holes = undefined;
  context.log.warn("database_repaired", `${message} Check the disk.`, { historyUntilMicros: untilMicros });
  context.onHolesFilled();
};

const removeTransaction = async (batch: WriteBatch, micros: number): Promise<void> => {
  const uuids = (await readRecordsAt(batch.database, micros)).map(({ uuid }) => uuid);
  await batch.load(uuids);
  for (const uuid of uuids) batch.remove(uuid);
};
