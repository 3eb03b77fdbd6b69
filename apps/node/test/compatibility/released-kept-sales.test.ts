import { readFileSync } from "node:fs";
import { rm } from "node:fs/promises";
import { memoryClientStorage, openClient } from "@concordat/client";
import { openReplica } from "@concordat/replica";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { createSync } from "@concordat/sync";
import { expect, it, onTestFinished, vi } from "vitest";
import type { StoredKeptSales } from "../released/make-kept.js";
import { BRIDGE_RELEASES, REVOCATION_RELEASES } from "../released/releases.js";
import { TILL_CLIENT_OPTIONS, TILL_KINDS, TILL_SYNC_OPTIONS } from "../released/shown-outbox.js";
import { unpackReleased } from "../testing/released-node.js";

/** Opens a stored node, and returns a function that opens its stored client. */
const openFixture = async (release: string, fixture: "kept" | "expired") => {
  const file = new URL(`../released/${release}/${fixture}.json`, import.meta.url);
  const { rows, shownAt, storeName }: StoredKeptSales = JSON.parse(readFileSync(file, "utf8"));
  vi.useFakeTimers({ toFake: ["Date"], now: new Date(shownAt), shouldAdvanceTime: true });
  const directory = await unpackReleased(release, `${fixture}-node`);
  const db = await openReplica({ storage: lmdbStorage(directory), kinds: TILL_KINDS, area: "area" });
  onTestFinished(async () => {
    await db.close();
    vi.useRealTimers();
    await rm(directory, { recursive: true });
  });
  const sales = async () => (await db.kinds.order.query()).entries.map(({ attributes }) => attributes.paidCents).sort();

  const openTill = async () => {
    const handle = createSync(db, { ...TILL_SYNC_OPTIONS, replicationTimeoutMs: 0 });
    const storage = memoryClientStorage();
    await (await storage.open(storeName)).write(new Map(Object.entries(rows)), { key: "", value: undefined });
    const till = await openClient({
      ...TILL_CLIENT_OPTIONS,
      storage,
      fetch: (url, init) => handle(new Request(url, init)),
    });
    onTestFinished(() => till.close());
    return till;
  };
  return { db, sales, openTill };
};

it.for(BRIDGE_RELEASES)("resends the sales that release %s has kept, and still reports its gap", async (release) => {
  const { db, sales, openTill } = await openFixture(release, "kept");
  expect(await sales()).toEqual([1, 3]);
  const gaps = () => db.status().losses?.flatMap((loss) => loss.gaps ?? []);
  const storedGap = expect.objectContaining({ user: "ann", first: 2, last: 2 });
  expect(gaps()).toEqual([storedGap]);

  await (await openTill()).sync();

  expect(await sales()).toEqual([1, 3, 4, 5]);
  expect(gaps()).toContainEqual(storedGap);
});

it.for(REVOCATION_RELEASES)("lists the lost sale that release %s has set aside as expired", async (release) => {
  const { sales, openTill } = await openFixture(release, "expired");
  const till = await openTill();
  expect(till.status().rejected).toEqual([]);

  await till.sync();

  expect(await sales()).toEqual([1]);
  expect(till.status().rejected).toMatchObject([{ code: "outcome_unknown" }]);
});
