import type { ServerUuid } from "@concordat/crdt";
import type { Ports } from "../api/ports.js";
import type { Database } from "../database/database.js";
import { LOSSES, newLoss, type StoredLoss, warnOfLoss, withLoss } from "../database/losses.js";
import type { ReplicaContext } from "../database/replica-context.js";
import { decodeWritten } from "../database/rows.js";
import { isWriterOf } from "../database/writer-uuid.js";
import { localTimeText } from "../runtime/local-time.js";
import { ownHistoryOf } from "./own-history.js";
import type { Resumes } from "./resumes.js";

export interface ForkReportsContext extends Pick<ReplicaContext, "clock" | "log" | "random" | "writeLock"> {
  readonly resumes: Resumes;
}

/** A partner that has returned one of this node's cursors. */
interface CursorHolder {
  readonly origin: string;
  readonly server: ServerUuid;
  readonly isSite: boolean;
  readonly written: Uint8Array;
}

/**
 * Returns the loss for a fork whose other branch the partner at `origin` has up to `otherMicros`. Returns `undefined` if
 * a listed loss covers that fork. Only one such loss is open at a time, so that a faulty site cannot displace others.
 */
export const lossOfFork = (
  ports: Pick<Ports, "clock" | "random">,
  { losses }: Database,
  origin: string,
  otherMicros: number,
): StoredLoss | undefined => {
  const covers = ({ forkedUntilMicros, isAcknowledged }: StoredLoss): boolean =>
    forkedUntilMicros !== undefined && (!isAcknowledged || otherMicros <= forkedUntilMicros);
  if (losses.some(covers)) return undefined;
  const loss = newLoss(
    ports,
    `This node has continued from a snapshot or a copy of its machine, and ${origin} has the writes that it made elsewhere, up to ${localTimeText(otherMicros)}. Writes from around the time of the snapshot may be missing or counted twice, so check the counters.`,
  );
  return { ...loss, cause: "fork", forkedUntilMicros: Math.max(otherMicros, loss.atMicros) };
};

/** Reports a fork that cannot be healed, because only a partner's cursor reveals it. */
export const reportHiddenFork = async (
  context: ForkReportsContext,
  database: Database,
  holder: CursorHolder,
): Promise<void> => {
  const claimedMicros = await findOtherBranch(context.resumes, database, holder);
  if (claimedMicros === undefined) return;
  // An acknowledged loss covers every fork up to this time, so a site must not move the time into the future.
  const otherMicros = holder.isSite ? Math.min(claimedMicros, context.clock.wallMicros()) : claimedMicros;
  await context.writeLock.run(async () => {
    const loss = lossOfFork(context, database, holder.origin, otherMicros);
    if (loss === undefined) return;
    database.losses = withLoss(database.losses, loss);
    warnOfLoss(context.log, loss);
    // A node with a full disk must still send its writes. The loss is then listed until the process ends.
    await database.store.commit({ operations: [LOSSES.write(database.losses)] }).catch(() => undefined);
  });
};

/** Returns the time of the cursor's commit, if that commit belongs or may belong to the other branch of a fork. */
const findOtherBranch = async (
  resumes: Resumes,
  database: Database,
  { server, written }: CursorHolder,
): Promise<number | undefined> => {
  const { writer, lineage } = decodeWritten(written);
  if (!isWriterOf(database.serverUuid, writer)) return undefined;
  const answer = await ownHistoryOf(database, writer, { seen: lineage.at, purged: 0, lineage });
  const isOther = answer === "elsewhere" || resumes.isInDoubt({ server: writer, ts: lineage.at }, server);
  return isOther ? lineage.at : undefined;
};
