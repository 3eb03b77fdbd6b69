import { join } from "node:path";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { memoryClientStorage, openClient } from "@concordat/client";
import { connect, openReplica, type Uuid } from "@concordat/replica";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { createSync } from "@concordat/sync";
import type { StoredKeptSales } from "./make-kept.js";
import { TILL_CLIENT_OPTIONS, TILL_KINDS, TILL_RIGHTS, TILL_SYNC_OPTIONS } from "./shown-outbox.js";

export const PAID_ORDER_UUID = "c105ed00-0000-4000-8000-000000000001" as Uuid;

/**
 * Creates the nodes `restored` and `partner` in `directory`, and returns the storage of a client with a closed ID. The
 * client has paid 1 cent and then 10 cents for one order. Only the partner has the second payment, because the restored
 * node has lost it, and has rejected its resend.
 */
export const makeClosedClientId = async (directory: string): Promise<StoredKeptSales> => {
  const open = (name: string) =>
    openReplica({ storage: lmdbStorage(join(directory, name)), kinds: TILL_KINDS, area: "area" });
  const [db, partner] = [await open("restored"), await open("partner")];
  await db.kinds.order.create({ area: "north", status: "open" }, { uuid: PAID_ORDER_UUID });
  let allowsWrites = true;
  const handle = createSync(db, {
    ...TILL_SYNC_OPTIONS,
    rightsOf: () => ({ ...TILL_RIGHTS, allows: () => allowsWrites }),
    replicationTimeoutMs: 0,
  });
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
  const pay = async (increment: number): Promise<void> => {
    await client.kinds.order.modify(PAID_ORDER_UUID, { paidCents: { increment } });
    await client.sync();
  };

  await client.sync();
  await pay(1);
  const backup = await buffer(db.backup());
  await pay(10);
  const link = connect(db, partner);
  await partner.waitFor(db.token());
  link.disconnect();
  await db.restore({ backup: Readable.from([backup]), discardLocalChanges: true });
  allowsWrites = false;
  await client.sync();
  if (client.status().rejected.length !== 1) throw new Error("The restored node has not rejected the resend.");

  const stored = { shownAt: new Date().toISOString(), storeName, rows: Object.fromEntries(await store.read()) };
  await client.close();
  await Promise.all([db.close(), partner.close()]);
  return stored;
};
