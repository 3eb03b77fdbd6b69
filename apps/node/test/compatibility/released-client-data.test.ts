import { readFileSync } from "node:fs";
import { rm } from "node:fs/promises";
import { memoryClientStorage, openClient } from "@concordat/client";
import { openReplica } from "@concordat/replica";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { createSync } from "@concordat/sync";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { CLIENT_RELEASES } from "../released/releases.js";
import { CLIENT_OPTIONS, type StoredSync, SYNC_KINDS, SYNC_OPTIONS, shownTasks } from "../released/shown-sync.js";
import { unpackReleased } from "../testing/released-node.js";

describe.each(CLIENT_RELEASES)("a client and its server stored by release %s", (release) => {
  const stored: StoredSync = JSON.parse(
    readFileSync(new URL(`../released/${release}/sync.json`, import.meta.url), "utf8"),
  );

  it("applies each unsent write once", async () => {
    vi.useFakeTimers({ toFake: ["Date"], now: new Date(stored.shownAt), shouldAdvanceTime: true });
    const directory = await unpackReleased(release, "sync-node");
    onTestFinished(async () => {
      vi.useRealTimers();
      await rm(directory, { recursive: true });
    });
    const db = await openReplica({ storage: lmdbStorage(directory), kinds: SYNC_KINDS });
    onTestFinished(() => db.close());
    const handle = createSync(db, SYNC_OPTIONS);

    const storage = memoryClientStorage();
    const store = await storage.open(stored.storeName);
    await store.write(new Map(Object.entries(stored.rows)), { key: "", value: undefined });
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
    expect((await db.verify()).problems).toEqual([]);
  });
});
