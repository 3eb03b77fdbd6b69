import { type ChangeId, type EntryState, newestChangesByServer, type ServerUuid } from "@concordat/crdt";
import type { Ports } from "../../api/ports.js";
import type { WriteBatch } from "../../batch/write-batch.js";
import type { Database } from "../../database/database.js";
import { isRecovered, newLoss, type StoredLoss, warnOfLoss, withLoss } from "../../database/losses.js";
import { hasLostChange } from "../../database/lost-change.js";
import { isWriterOf } from "../../database/writer-uuid.js";

/** A site can invent writers, so their number is limited. */
const AWAITED_MAX = 64;

/**
 * Lists a loss if `sent` returns a write that this node had made and lost. A site stores only its own areas, so the
 * rest of that transaction may be gone. The loss ends if a full node supplies the write.
 */
export const reportReturnedWrites = (ports: Ports, batch: WriteBatch, origin: string, sent: EntryState): void => {
  const { database } = batch;
  const { ruv } = database.state;
  for (const [server, ts] of newestChangesByServer(sent)) {
    if (!hasLostChange(database, { server, ts }) || !wasOwnWriter(database, server)) continue;
    const losses = batch.losses ?? database.losses;
    const earlier = losses.filter((loss) => loss.cause === "partial-transaction" && !isRecovered(loss, ruv));
    const open = earlier.find(({ isAcknowledged }) => !isAcknowledged);
    if (earlier.some((loss) => covers(loss, { server, ts }))) continue;
    const others = open?.awaited?.filter((change) => change.server !== server) ?? [];
    if (others.length >= AWAITED_MAX) continue;
    const listed = open ?? newLoss(ports, describe(origin));
    const loss: StoredLoss = { ...listed, cause: "partial-transaction", awaited: [...others, { server, ts }] };
    batch.losses = open ? losses.map((one) => (one === open ? loss : one)) : withLoss(losses, loss);
    if (!open) warnOfLoss(ports.log, loss);
  }
};

/** An acknowledgement covers all lost writes of its writers, because the other sites may return theirs days later. */
const covers = ({ awaited = [], isAcknowledged }: StoredLoss, { server, ts }: ChangeId): boolean =>
  awaited.some((change) => change.server === server && (isAcknowledged || change.ts >= ts));

const wasOwnWriter = ({ formerServers, serverUuid }: Database, writer: ServerUuid): boolean =>
  isWriterOf(serverUuid, writer) || formerServers.uuids.some((server) => isWriterOf(server, writer));

const describe = (origin: string): string =>
  `The site ${origin} has returned writes that this node had made and lost, as after a restore. A site stores only its own areas, so a transaction that spans areas may have survived only in part.`;
