import { rejects } from "node:assert/strict";
import { memoryClientStorage, openClient } from "@concordat/client";
import { openReplica } from "@concordat/replica";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { createSync } from "@concordat/sync";
import { CLIENT_OPTIONS, type StoredSync, SYNC_KINDS, SYNC_OPTIONS, shownTasks } from "./shown-sync.js";

/**
 * Creates a database in `directory` that has a restored entry and the receipts of one client.
 * Returns that client's storage, which holds a cache, a rejected transaction and three unsent transactions. The server
 * has already applied the first of the three, but its response was lost.
 */
export const makeSync = async (directory: string): Promise<StoredSync> => {
  const db = await openReplica({ storage: lmdbStorage(directory), kinds: SYNC_KINDS, history: true });
  const restored = await db.kinds.task.create({ area: "team", title: "Restored", votes: 7, tags: ["old"] });
  await db.transact((tx) => tx.kinds.task.delete(restored), { by: "cleanup" });
  await db.revert({ by: "app cleanup" });

  const handle = createSync(db, SYNC_OPTIONS);
  const memory = memoryClientStorage();
  let storeName = "";
  let losesResponses = false;
  const client = await openClient({
    ...CLIENT_OPTIONS,
    storage: {
      open: (name) => {
        storeName = name;
        return memory.open(name);
      },
    },
    fetch: async (url, init) => {
      const response = await handle(new Request(url, init));
      if (losesResponses) throw new Error("The connection was lost.");
      return response;
    },
  });
  const { task } = client.kinds;
  await client.sync();
  const voted = await task.create({ area: "team", title: "Voted", votes: 1 });
  await task.create({ area: "team", title: "Forbidden" });
  await client.sync();

  losesResponses = true;
  await task.modify(voted, { votes: { increment: 10 } });
  await rejects(client.sync());
  await task.modify(restored, { votes: { increment: 100 }, tags: { add: ["new"] } });
  const offline = await task.create({ area: "team", title: "Offline" });

  const tasks = shownTasks(await task.query({}));
  await client.close();
  await db.close();
  const rows = Object.fromEntries(await (await memory.open(storeName)).read());
  return { shownAt: new Date().toISOString(), uuids: { voted, restored, offline }, storeName, rows, tasks };
};
