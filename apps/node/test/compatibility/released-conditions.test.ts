import { readFileSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { memoryClientStorage, openClient } from "@concordat/client";
import type { Uuid } from "@concordat/crdt";
import { connect, openReplica } from "@concordat/replica";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { createSync } from "@concordat/sync";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { CONDITION_RELEASES } from "../released/releases.js";
import { type StoredOutbox, TILL_CLIENT_OPTIONS, TILL_KINDS, TILL_SYNC_OPTIONS } from "../released/shown-outbox.js";
import { unpackReleased } from "../testing/released-node.js";

describe.each(CONDITION_RELEASES)("conditions and origin notes stored by release %s", (release) => {
  const { rows, shownAt, storeName, uuids }: StoredOutbox = JSON.parse(
    readFileSync(new URL(`../released/${release}/outbox.json`, import.meta.url), "utf8"),
  );

  const openNode = async (name: "home" | "other") => {
    vi.useFakeTimers({ toFake: ["Date"], now: new Date(shownAt), shouldAdvanceTime: true });
    const directory = await unpackReleased(release, "outbox-nodes");
    const db = await openReplica({ storage: lmdbStorage(join(directory, name)), kinds: TILL_KINDS, area: "area" });
    onTestFinished(async () => {
      await db.close();
      vi.useRealTimers();
      await rm(directory, { recursive: true });
    });
    return db;
  };

  it("checks the queued conditions, and retries the listed payment", async () => {
    const db = await openNode("home");
    const handle = createSync(db, TILL_SYNC_OPTIONS);
    const storage = memoryClientStorage();
    await (await storage.open(storeName)).write(new Map(Object.entries(rows)), { key: "", value: undefined });
    const till = await openClient({
      ...TILL_CLIENT_OPTIONS,
      storage,
      fetch: (url, init) => handle(new Request(url, init)),
    });
    onTestFinished(() => till.close());
    expect(till.status()).toMatchObject({ unsent: 2, rejected: [{ code: "not_allowed" }] });

    for (const { id } of till.status().rejected) await till.retry(id);
    await till.sync();
    const paid = async (uuid: Uuid) => (await db.kinds.order.get(uuid))?.attributes.paidCents;
    expect(await Promise.all([uuids.rejected, uuids.open, uuids.cancelled].map(paid))).toEqual([480, 480, 0]);
    expect(till.status()).toMatchObject({
      unsent: 0,
      rejected: [{ code: "version_mismatch", entry: uuids.cancelled }],
    });
  });

  it("keeps two creations with the same origin together after a move", async () => {
    const [home, other] = [await openNode("home"), await openNode("other")];
    onTestFinished(connect(home, other).disconnect);
    await home.waitFor(other.token());
    await expect.poll(async () => (await home.conflicts()).conflicts).toEqual([]);
    expect((await home.kinds.order.get(uuids.moved))?.attributes.area).toBe("south");
  });
});
