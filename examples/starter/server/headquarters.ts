import type { Entry } from "../shared/kinds.ts";
import { ensureStock } from "../shared/stock.ts";
import { scheduleBackups } from "./backups.ts";
import { log } from "./log.ts";
import { type Database, type Node, type NodeSettings, openNode } from "./node.ts";

/** Starts the full node, which holds the data of all shops. */
export const startHeadquarters = async (settings: Required<NodeSettings>): Promise<Node> => {
  const node = await openNode(settings);
  scheduleBackups(node.db, settings.backupDirectory);
  void bookTransfers(node.db);
  return node;
};

/**
 * Adds the goods of each transfer to the receiving shop's stock, until the database closes. A failed transfer is tried
 * again with the next transfer, and after a restart.
 */
export const bookTransfers = async (db: Database): Promise<void> => {
  for await (const { entries } of db.kinds.transfer.live({ where: { status: "sent" } }))
    for (const transfer of entries)
      await bookTransfer(db, transfer).catch((error) => log.error("transfer_failed", `${transfer.uuid}: ${error}`));
};

const bookTransfer = (db: Database, { uuid, attributes: { to, product, quantity } }: Entry<"transfer">) =>
  db.transact(async (tx) => {
    const stock = await ensureStock(tx, to, product);
    // Unlike an increment, a total under the transfer's UUID counts once, even if a restored node books it again.
    await tx.kinds.stock.modify(stock, { quantity: { by: uuid, step: 1, total: quantity } });
    await tx.kinds.transfer.modify(uuid, { status: "booked" });
  });
