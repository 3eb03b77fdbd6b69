import type { Uuid } from "concordat";
import type { Entry } from "../shared/kinds.ts";
import { log } from "./log.ts";
import type { Database } from "./node.ts";

/** This period must be longer than the age of any backup that you restore. */
const REPEAT_MS = 30 * 86_400_000;

/**
 * Adds the goods of each transfer to the receiving shop's stock, until the database closes. A failed transfer is tried
 * again with the next transfer, and after a restart.
 *
 * A booking changes the areas of two shops, and each shop holds only its own half. After a restore, the sender can
 * therefore return a "booked" transfer whose goods are lost. For that reason, recent bookings are repeated too.
 */
export const bookTransfers = async (db: Database): Promise<void> => {
  const since = new Date(Date.now() - REPEAT_MS);
  const results = db.kinds.transfer.live({ where: { or: [{ status: "sent" }, { bookedAt: { gte: since } }] } });
  let booked = new Set<Uuid>();
  for await (const { entries } of results) {
    const bookedEarlier = booked;
    booked = new Set();
    for (const transfer of entries) {
      try {
        if (transfer.attributes.status === "sent" || !bookedEarlier.has(transfer.uuid)) await book(db, transfer);
        booked.add(transfer.uuid);
      } catch (error) {
        log.error("transfer_failed", `The transfer ${transfer.uuid} could not be booked. ${error}`);
      }
    }
  }
};

/** Books a transfer. Its goods count once, however often this runs. */
const book = (db: Database, { uuid, attributes: { to, product, quantity, status } }: Entry<"transfer">) =>
  db.transact(async (tx) => {
    // `save` derives a new entry's UUID from its key, so a restored node chooses the same entry again.
    const stock = await tx.kinds.stock.save({ area: to, product, source: "transfers" });
    // Unlike an increment, a total under the transfer's UUID counts once in that entry.
    await tx.kinds.stock.modify(stock, { quantity: { by: uuid, step: 1, total: quantity } });
    if (status === "sent") await tx.kinds.transfer.modify(uuid, { status: "booked", bookedAt: new Date() });
  });
