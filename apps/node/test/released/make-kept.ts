import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { memoryClientStorage, openClient } from "@concordat/client";
import { openReplica } from "@concordat/replica";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { createSync } from "@concordat/sync";
import { type StoredOutbox, TILL_CLIENT_OPTIONS, TILL_KINDS, TILL_SYNC_OPTIONS } from "./shown-outbox.js";

/** The contents of `kept.json`, `expired.json` and `closed.json`. */
export type StoredKeptSales = Omit<StoredOutbox, "uuids">;

/** A client no longer keeps a transaction after this time. */
export const EXPIRED_MS = 6.5 * 86_400_000;

/**
 * Creates a node in `directory` that has been restored twice, and returns the storage of its client. The client has
 * made five sales, of 1 to 5 cents. The second sale is lost, and the node reports that gap. The node also lacks the
 * last two sales, which the client still keeps.
 */
export const makeKeptSales = async (directory: string): Promise<StoredKeptSales> => {
  const db = await openReplica({ storage: lmdbStorage(directory), kinds: TILL_KINDS, area: "area" });
  const handle = createSync(db, { ...TILL_SYNC_OPTIONS, replicationTimeoutMs: 0 });
  const store = await memoryClientStorage().open("till");
  let storeName = "";
  const client = await openClient({
    ...TILL_CLIENT_OPTIONS,
    storage: {
      open: async (name) => {
        storeName ||= name;
        return name === storeName ? store : memoryClientStorage().open(name);
      },
    },
    fetch: (url, init) => handle(new Request(url, init)),
  });
  const sell = async (paidCents: number): Promise<void> => {
    await client.kinds.order.create({ area: "north", status: "paid", paidCents });
    await client.sync();
  };
  const loseOnNode = async (write: () => Promise<void>): Promise<void> => {
    const backup = await buffer(db.backup());
    await write();
    await db.restore({ backup: Readable.from([backup]), discardLocalChanges: true });
  };

  const aheadMs = Number(process.env.AHEAD_MS);
  await sell(1);
  await loseOnNode(async () => {
    await sell(2);
    process.env.AHEAD_MS = String(aheadMs + EXPIRED_MS);
    await sell(3);
  });
  await client.sync();
  await loseOnNode(async () => {
    await sell(4);
    await sell(5);
  });

  const stored = { shownAt: new Date().toISOString(), storeName, rows: Object.fromEntries(await store.read()) };
  await client.close();
  await db.close();
  process.env.AHEAD_MS = String(aheadMs);
  return stored;
};
