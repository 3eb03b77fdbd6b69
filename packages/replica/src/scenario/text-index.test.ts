import { expect, onTestFinished, test } from "vitest";
import type { ReplicaOptions } from "../index.js";
import { internalsOf } from "../internals/internals-of.js";
import { readingEntries } from "../query/query-context.js";
import { SnapshotSource } from "../query/snapshot-source.js";
import { REPLICA_LIMITS } from "../runtime/replica-limits.js";
import { countingStorage, readsOf } from "../testing/counted-reads.js";
import { settled } from "../testing/event-loop.js";
import { admit, follow } from "../testing/sites.js";
import { createEntries, type TestNode, testNode } from "../testing/test-topology.js";
import { withLimits } from "../testing/with-limits.js";

const open = async (count: number, options: Partial<ReplicaOptions> = {}, name = "a") => {
  const node = await testNode(name, { storage: countingStorage(), ...options });
  onTestFinished(() => node.replica.close());
  await createEntries(node, count);
  return node;
};

const stateOf = ({ replica }: TestNode) => replica.status().searchIndex?.indexes[0]?.state;

const found = async ({ replica }: TestNode, search: string) =>
  (await replica.query({ search })).entries.map(({ uuid }) => uuid);

/** Searches often enough to start a build, and runs the build to its end. */
const build = async (node: TestNode): Promise<void> => {
  for (let searches = 0; searches < 2; searches += 1) await found(node, "nowhere");
  for (await settled(); node.clock.sleepsMs.includes(0); await settled()) node.clock.advance(0);
};

test("a search reads little more than its matches, on every page and in both directions", async () => {
  const node = await open(4_200);
  const expected = await found(node, "123");
  await build(node);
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
  expect((await node.replica.explain({ search: "entry", limit: 20 })).index).toBeUndefined();
});

test("the index finds a number in the digits of another script, as a scan does", async () => {
  const node = await open(600);
  const uuids = [];
  for (const title of ["4072", "४०७२", "٤٠٧٢", 4072]) uuids.push(await node.replica.create({ title }));
  expect(await found(node, "۴۰۷۲")).toEqual(uuids.sort());
  await build(node);
  for (const search of ["4072", "४०७२", "۴۰۷۲"]) {
    expect((await node.replica.explain({ search })).index).toBe("search");
    expect(await found(node, search)).toEqual(uuids);
  }
});

test("no index is built for explain, a narrow condition, short words or a single search", async () => {
  const node = await open(600, { attributes: { title: { index: true } } });
  for (let round = 0; round < 10; round += 1) {
    await node.replica.explain({ search: "nowhere" });
    await node.replica.query({ search: "nowhere", where: { title: "entry 1" } });
    await found(node, "zq");
  }
  await found(node, "nowhere");
  expect(stateOf(node)).toBeUndefined();
});

test.each([
  [0, undefined],
  [40_000, "over-budget"],
])("with a budget of %i bytes, searches scan", async (searchIndexBytesMax, state) => {
  const node = await open(600, { searchIndexBytesMax });
  await build(node);
  expect([stateOf(node), node.replica.status().searchIndex?.bytes ?? 0]).toEqual([state, 0]);
  expect(await found(node, "599")).toHaveLength(1);
});

test("an index is dropped when it is idle, and when the database is replaced", async () => {
  const node = await open(600);
  for (const drop of [() => node.replica.compact(), () => node.clock.advance(REPLICA_LIMITS.textIdleMsMax)]) {
    await build(node);
    expect(stateOf(node)).toBe("ready");
    await drop();
    await settled();
    expect(stateOf(node)).toBeUndefined();
  }
});

test("the old index serves searches during a rebuild", () =>
  withLimits({ textChangesMin: 200 }, async () => {
    const node = await open(600);
    await build(node);
    for (const text of ["second", "third"]) {
      await createEntries(node, 160, text);
      expect(await found(node, text)).toHaveLength(160);
    }
    await settled();
    expect(node.clock.sleepsMs).toContain(0);
    expect((await node.replica.explain({ search: "third" })).index).toBe("search");
  }));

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
  await replica.purge();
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
