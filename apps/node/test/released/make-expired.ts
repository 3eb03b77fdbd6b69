import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { memoryClientStorage, openClient } from "@concordat/client";
import { openReplica } from "@concordat/replica";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { createSync } from "@concordat/sync";
import { EXPIRED_MS, type StoredKeptSales } from "./make-kept.js";
import { TILL_CLIENT_OPTIONS, TILL_KINDS, TILL_SYNC_OPTIONS } from "./shown-outbox.js";

/**
 * Creates a restored node in `directory`, and returns the storage of its client. The node has the client's sale of
 * 1 cent, and has lost its sale of 2 cents. The client has set that expired sale aside, and went offline before it
 * could ask whether the node has the sale.
 */
export const makeExpiredSale = async (directory: string): Promise<StoredKeptSales> => {
  const db = await openReplica({ storage: lmdbStorage(directory), kinds: TILL_KINDS, area: "area" });
  const handle = createSync(db, { ...TILL_SYNC_OPTIONS, replicationTimeoutMs: 0 });
  const store = await memoryClientStorage().open("till");
  const hasExpiredRow = async (): Promise<boolean> =>
    [...(await store.read())].some(([key]) => key.startsWith("expired/"));
  let storeName = "";
  const client = await openClient({
    ...TILL_CLIENT_OPTIONS,
    storage: {
      open: async (name) => {
        storeName ||= name;
        return name === storeName ? store : memoryClientStorage().open(name);
      },
    },
    fetch: async (url, init) => {
      if (await hasExpiredRow()) throw new TypeError("The client is offline.");
      return handle(new Request(url, init));
    },
  });
  const sell = async (paidCents: number): Promise<void> => {
    await client.kinds.order.create({ area: "north", status: "paid", paidCents });
    await client.sync();
  };

  await sell(1);
  const backup = await buffer(db.backup());
  await sell(2);
  const aheadMs = Number(process.env.AHEAD_MS);
  process.env.AHEAD_MS = String(aheadMs + EXPIRED_MS);
  await db.restore({ backup: Readable.from([backup]), discardLocalChanges: true });
  await client.sync().catch(() => undefined);
  if (!(await hasExpiredRow())) throw new Error("The client has not set the expired sale aside.");

  const stored = { shownAt: new Date().toISOString(), storeName, rows: Object.fromEntries(await store.read()) };
  await client.close();
  await db.close();
  process.env.AHEAD_MS = String(aheadMs);
  return stored;
};
