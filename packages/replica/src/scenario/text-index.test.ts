import type { Uuid } from "@concordat/crdt";
import { expect, onTestFinished, test } from "vitest";
import { outcomeOf } from "../api/failed-outcome.js";
import { TEXT_BLOCKS } from "../database/key-space.js";
import { firstPageOf } from "../database/snapshot-reads.js";
import type { ReplicaOptions } from "../index.js";
import { listEntries } from "../internals/entry-list.js";
import { internalsOf } from "../internals/internals-of.js";
import { readingEntries } from "../query/query-context.js";
import { SnapshotSource } from "../query/snapshot-source.js";
import { REPLICA_LIMITS } from "../runtime/replica-limits.js";
import { countingStorage, readsOf } from "../testing/counted-reads.js";
import { settled } from "../testing/event-loop.js";
import { admit, follow } from "../testing/sites.js";
import { createEntries, restart, type TestNode, testNode } from "../testing/test-topology.js";

const open = async (count: number, options: Partial<ReplicaOptions> = {}, name = "a") => {
  const node = await testNode(name, { storage: countingStorage(), ...options });
  onTestFinished(() => node.replica.close());
  await createEntries(node, count);
  return node;
};

const stateOf = ({ replica }: TestNode) => replica.status().searchIndex?.indexes[0]?.state;

const found = async ({ replica }: TestNode, search: string) =>
  (await replica.query({ search })).entries.map(({ uuid }) => uuid);

/** Builds the index, and waits until the node has stored it. */
const build = async (node: TestNode): Promise<void> => {
  await found(node, "nowhere");
  await settled();
};

const databaseOf = ({ replica }: TestNode) => internalsOf(replica).queries.database;

/** Returns the stored blocks of the text indexes as one string. */
const storedText = async (node: TestNode): Promise<string> =>
  (await firstPageOf(databaseOf(node).store, TEXT_BLOCKS, 1_000)).rows
    .map(({ value }) => new TextDecoder().decode(value))
    .join();

const pass = async ({ clock }: TestNode, ms: number): Promise<void> => {
  await settled();
  clock.advance(ms);
  await settled();
};

const restarted = async (node: TestNode, options: Partial<ReplicaOptions> = {}): Promise<TestNode> => {
  await restart(node, options);
  return node;
};

test("a search reads little more than its matches, on every page and in both directions", async () => {
  const node = await open(4_200);
  const expected = await found(node, "123");
  expect((await readsOf(() => found(node, "4123"))).entries).toBeLessThan(20);
  for (const reverse of [false, true]) {
    const uuids = [];
    let after: string | undefined;
    do {
      const page = await node.replica.query({ search: "123", limit: 2, reverse, after });
      uuids.push(...page.entries.map(({ uuid }) => uuid));
      after = page.next;
    } while (after);
    expect(reverse ? uuids.reverse() : uuids).toEqual(expected);
  }
  const byUuid = { search: "entry", limit: 20, orderBy: { meta: "uuid" } } as const;
  expect((await node.replica.explain(byUuid)).index).toBeUndefined();
});

test("a common word reads only the best entries, with and without a kind, searchIn or a filter", async () => {
  const node = await open(0, { kinds: { note: { title: { type: "string" }, remark: { type: "json" } } } });
  const { replica } = node;
  await replica.transact(async (tx) => {
    for (let at = 0; at < 900; at += 1)
      await tx.create({ kind: "note", title: `tea ${at}`, remark: { on: `tea ${at}` } });
  });
  const best = await replica.create({ kind: "note", title: "Tea", remark: { on: "Tea" } });
  const searches = [undefined, ["title"], ["remark"]].map(
    (searchIn) => () => replica.query({ search: "tea", searchIn, limit: 3 }),
  );
  for (const kind of [undefined, "note"])
    for (const names of [{}, { searchIn: ["title"] }, { searchIn: ["remark.on"] }])
      searches.push(
        () => listEntries(replica, { kind, condition: { kind: "search", words: "tea", ...names }, limit: 3 }) as never,
      );
  for (const search of searches) {
    expect((await search()).entries[0]?.uuid).toBe(best);
    expect((await readsOf(search)).entries).toBeLessThan(10);
  }
});

test("after a restart, a search reads the stored index and the entries that have changed since", async () => {
  const first = await open(900);
  await build(first);
  const uuid = await first.replica.create({ title: "entry" });
  const node = await restarted(first);
  const search = async () =>
    expect((await node.replica.query({ search: "entry", limit: 1 })).entries[0]?.uuid).toBe(uuid);
  expect((await readsOf(search)).entries).toBeLessThan(10);
});

test("a stored index of another layout is built again", async () => {
  const kindsWith = (instead: string) => ({ note: { title: {}, state: { default: instead } } });
  const first = await open(600, { kinds: kindsWith("draft"), unnamed: "note" });
  const countIn = async ({ replica }: TestNode, search: string) =>
    (await listEntries(replica, { kind: "note", condition: { kind: "search", words: search } })).entries.length;
  expect(await countIn(first, "draft")).toBe(600);
  await settled();
  const { state, title } = kindsWith("draft").note;
  const node = await restarted(first, {
    kinds: { note: { state, title, label: { default: "new" } } },
    unnamed: "note",
  });
  expect(await countIn(node, "new")).toBe(600);
});

test("the stored index forgets a deleted entry without any search, and a compaction copies no text", async () => {
  const first = await open(600);
  const [early, late] = [
    await first.replica.create({ title: "zeppelin" }),
    await first.replica.create({ title: "balloon" }),
  ];
  await build(first);
  const node = await restarted(first);
  await pass(node, 1_000);
  await node.replica.delete(early);
  expect(await storedText(node)).toContain("zeppelin");
  await pass(node, REPLICA_LIMITS.textStoredAfterMs);
  expect(await storedText(node)).not.toContain("zeppelin");

  await node.replica.delete(late);
  await node.replica.compact();
  expect(await storedText(node)).toBe("");
  await pass(node, 1_000);
  expect(await storedText(node)).toContain("entry");
});

test("a cancelled search leaves its part of the build to the next search", async () => {
  const controller = new AbortController();
  let scansLeft = Number.POSITIVE_INFINITY;
  const node = await open(2_000, { storage: countingStorage(() => --scansLeft === 0 && controller.abort()) });
  scansLeft = 6;
  await expect(node.replica.query({ search: "entry", limit: 1, signal: controller.signal })).rejects.toThrow();
  const uuid = await node.replica.create(
    { title: "zeppelin" },
    { uuid: "00000000-0000-4000-8000-000000000001" as Uuid },
  );
  const search = async () => expect(await found(node, "zeppelin")).toEqual([uuid]);
  expect((await readsOf(search)).entries).toBeLessThan(1_700);
  expect(await found(node, "entry")).toHaveLength(2_000);
});

test("the index finds a number in the digits of another script, as a scan does", async () => {
  const node = await open(600);
  const uuids = [];
  for (const title of ["4072", "४०७२", "٤٠٧٢", 4072]) uuids.push(await node.replica.create({ title }));
  expect(await found(node, "۴۰۷۲")).toEqual(uuids.sort());
  for (const search of ["4072", "४०७२", "۴۰۷۲"]) {
    expect((await node.replica.explain({ search })).index).toBe("search");
    expect(await found(node, search)).toEqual(uuids);
  }
});

test("a kind gets no index if nobody searches it, or if a condition leaves only a few entries", async () => {
  const node = await open(600, { attributes: { title: { index: true } } });
  await node.replica.query({ where: { title: { in: ["entry 1", "entry 2"] } } });
  await node.replica.query({ search: "nowhere", where: { title: "entry 1" } });
  await pass(node, REPLICA_LIMITS.textStoredAfterMs);
  expect([stateOf(node), await storedText(node)]).toEqual([undefined, ""]);
});

test.each([
  [0, undefined],
  [4_000, "over-budget"],
])("with a budget of %i bytes, searches scan", async (searchIndexBytesMax, state) => {
  const node = await open(600, { searchIndexBytesMax });
  await build(node);
  expect([stateOf(node), node.replica.status().searchIndex?.bytes ?? 0]).toEqual([state, 0]);
  expect(await found(node, "599")).toHaveLength(1);
});

test("an idle index is dropped from the memory and from the store", async () => {
  const node = await open(600);
  await build(node);
  await pass(node, REPLICA_LIMITS.textIdleMsMax + 1);
  await node.replica.create({ title: "zeppelin" });
  await pass(node, REPLICA_LIMITS.textStoredAfterMs);
  expect([stateOf(node), await storedText(node)]).toEqual([undefined, ""]);
});

test("a snapshot finds its own text, even after the index has moved past it", async () => {
  const node = await open(600);
  await build(node);
  const uuid = await node.replica.create({ title: "zeppelin" });
  await readingEntries(internalsOf(node.replica).queries.database, async (context) => {
    await node.replica.modify(uuid, { title: "balloon" });
    expect(await found(node, "balloon")).toEqual([uuid]);
    expect((await new SnapshotSource(context).query({ search: "zeppelin" })).entries).toHaveLength(1);
  });
});

test("a search finds very long texts and a transaction's own writes, and survives a purge", async () => {
  const node = await open(600, { changelogMaxAgeMs: 1_000 });
  const { replica } = node;
  await build(node);
  const uuid = await replica.create({ title: `${"x".repeat(200_000)} zeppelin` });
  await replica.transact(async (tx) => {
    await tx.create({ title: "zeppelin" });
    expect((await tx.query({ search: "zeppelin" })).entries).toHaveLength(2);
  });
  await replica.delete(uuid);
  node.clock.advance(600_000);
  await outcomeOf(replica.purge());
  expect(await found(node, "zeppelin")).toHaveLength(1);
});

test("a site finds an entry only while the entry is in its area", async () => {
  const [hub, site] = [await open(0), await open(0, {}, "s1")];
  admit(hub, [site]);
  await hub.replica.transact(async (tx) => {
    for (let at = 0; at < 600; at += 1) await tx.create({ area: "all", title: `entry ${at}` });
  });
  const uuid = await hub.replica.create({ area: "s2", title: "zeppelin" });
  await follow(site, hub);
  for (const area of ["s1", "s2", "s1"]) {
    await build(site);
    expect(stateOf(site)).toBe("ready");
    await hub.replica.modify(uuid, { area });
    await follow(site, hub);
    expect(await found(site, "zeppelin")).toEqual(area === "s1" ? [uuid] : []);
  }
});
