import { randomUUID } from "node:crypto";
import { join } from "node:path";
import { memoryClientStorage, openClient } from "@concordat/client";
import type { Uuid } from "@concordat/crdt";
import { connect, openReplica } from "@concordat/replica";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { createSync } from "@concordat/sync";
import { type StoredOutbox, TILL_CLIENT_OPTIONS, TILL_KINDS, TILL_RIGHTS, TILL_SYNC_OPTIONS } from "./shown-outbox.js";

/**
 * Creates the nodes `home` and `other` in `directory`. Both have created one UUID in the same area, and `other` has
 * moved its creation. Returns the storage of a client of `home`, with one listed payment and two queued payments. Each
 * payment has a condition.
 */
export const makeOutbox = async (directory: string): Promise<StoredOutbox> => {
  const openNode = (name: string) =>
    openReplica({ storage: lmdbStorage(join(directory, name)), kinds: TILL_KINDS, area: "area" });
  const [home, other] = [await openNode("home"), await openNode("other")];
  const order = { area: "north", status: "open", paidCents: 0 };
  const create = (): Promise<Uuid> => home.kinds.order.create(order);
  const [rejected, open, cancelled] = [await create(), await create(), await create()];
  const link = connect(home, other);
  await other.waitFor(home.token());
  link.disconnect();

  const handle = createSync(home, { ...TILL_SYNC_OPTIONS, rightsOf: () => ({ ...TILL_RIGHTS, allows: () => false }) });
  const memory = memoryClientStorage();
  let storeName = "";
  const client = await openClient({
    ...TILL_CLIENT_OPTIONS,
    storage: {
      open: (name) => {
        storeName ||= name;
        return memory.open(name);
      },
    },
    fetch: (url, init) => handle(new Request(url, init)),
  });
  const pay = (uuid: Uuid) =>
    client.transact(async ({ kinds }) => {
      await kinds.order.expect(uuid, { status: "open" });
      await kinds.order.modify(uuid, { paidCents: { increment: 480 } });
    });
  await client.sync();
  await pay(rejected);
  await client.sync();
  await pay(open);
  await pay(cancelled);
  await client.close();
  await home.kinds.order.modify(cancelled, { status: "cancelled" });

  const moved = randomUUID() as Uuid;
  for (const node of [home, other]) await node.kinds.order.create(order, { uuid: moved });
  await other.kinds.order.modify(moved, { area: "south" });
  await Promise.all([home.close(), other.close()]);

  const rows = Object.fromEntries(await (await memory.open(storeName)).read());
  return { shownAt: new Date().toISOString(), uuids: { rejected, open, cancelled, moved }, storeName, rows };
};
