import { readFileSync } from "node:fs";
import { rm } from "node:fs/promises";
import * as client from "@concordat/client";
import * as replica from "@concordat/replica";
import * as lmdb from "@concordat/storage-lmdb";
import * as sync from "@concordat/sync";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { CLIENT_RELEASES } from "../released/releases.js";
import { CLIENT_OPTIONS, type StoredSync, SYNC_KINDS, SYNC_OPTIONS, shownTasks } from "../released/shown-sync.js";
import { unpackReleased } from "../testing/released-node.js";
import { syncLibraryOf, unpackProgram } from "../testing/released-program.js";

describe.each(CLIENT_RELEASES)("a client and its server stored by release %s", (release) => {
  const stored: StoredSync = JSON.parse(
    readFileSync(new URL(`../released/${release}/sync.json`, import.meta.url), "utf8"),
  );

  it.each(["the client", "the server", "both"])(
    "applies each unsent write once after upgrading %s",
    async (upgraded) => {
      vi.useFakeTimers({ toFake: ["Date"], now: new Date(stored.shownAt), shouldAdvanceTime: true });
      const [program, directory] = [await unpackProgram(release), await unpackReleased(release, "sync-node")];
      onTestFinished(async () => {
        vi.useRealTimers();
        for (const folder of [program, directory]) await rm(folder, { recursive: true });
      });
      const released = await syncLibraryOf(program);
      const server = upgraded === "the client" ? released : { lmdb, replica, sync };
      const db = await server.replica.openReplica({ storage: server.lmdb.lmdbStorage(directory), kinds: SYNC_KINDS });
      onTestFinished(() => db.close());
      const handle = server.sync.createSync(db, SYNC_OPTIONS);

      const storage = client.memoryClientStorage();
      const store = await storage.open(stored.storeName);
      await store.write(new Map(Object.entries(stored.rows)), { key: "", value: undefined });
      const { openClient } = upgraded === "the server" ? released.client : client;
      const page = await openClient({
        ...CLIENT_OPTIONS,
        storage,
        fetch: (url, init) => handle(new Request(url, init)),
      });
      onTestFinished(() => page.close());
      const rejected = [{ writes: [{ changes: { title: "Forbidden" } }] }];
      expect(page.status()).toMatchObject({ unsent: 3, rejected });
      expect(shownTasks(await page.kinds.task.query({}))).toEqual(stored.tasks);
      expect((await db.kinds.task.get(stored.uuids.voted))?.attributes.votes).toBe(11);

      await page.sync();
      expect(page.status()).toMatchObject({ unsent: 0, rejected });
      expect(shownTasks(await page.kinds.task.query({}))).toEqual(stored.tasks);
      expect(shownTasks(await db.kinds.task.query({}))).toEqual(stored.tasks);
      // The limit is still raised, so raising it again writes nothing.
      const token = db.token();
      await db.raiseServerLimit();
      expect(db.token()).toEqual(token);
      expect((await db.verify()).problems).toEqual([]);
    },
  );
});
