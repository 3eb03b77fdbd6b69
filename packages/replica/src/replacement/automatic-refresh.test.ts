import type { Uuid } from "@concordat/crdt";
import { faultyStorage, memoryStorage } from "@concordat/storage";
import { afterEach, beforeEach, expect, test } from "vitest";
import { SILENT_LOG } from "../api/ports.js";
import type { DiscardedEntry } from "../index.js";
import { Gate } from "../testing/gate.js";
import { becomes, eventually, linkState } from "../testing/links.js";
import {
  closeAll,
  createEntries,
  dial,
  expectConverged,
  expectSound,
  partner,
  pullOnce,
  refreshFrom,
  restart,
  type TestNode,
  testNode,
} from "../testing/test-topology.js";
import { held } from "../testing/wire.js";

/** The topology from Kanidm's guide. A is the primary, and the secondary B refreshes from it automatically. */
let primary: TestNode;
let secondary: TestNode;
let discarded: DiscardedEntry[];

beforeEach(async () => {
  discarded = [];
  primary = await testNode("a");
  secondary = await testNode("b", {
    onDiscard: async (entries) => {
      for await (const entry of entries) discarded.push(entry);
    },
  });
  await createEntries(primary, 5);
});

afterEach(async () => {
  await expectSound([primary, secondary]);
  await closeAll([primary, secondary]);
});

const follow = (node: TestNode, other: TestNode, automaticRefresh: boolean, connect = async () => dial(node, other)) =>
  node.replica.setPartners([partner(node, other, { automaticRefresh, connect })]);

test("the secondary copies the primary's data, and the nodes synchronize without operator intervention", async () => {
  const before = primary.replica.serverUuid;
  follow(primary, secondary, false);
  await becomes(primary, secondary, "domain-mismatch");
  follow(secondary, primary, true);
  await becomes(secondary, primary, "in-sync");
  await becomes(primary, secondary, "in-sync");
  expect(primary.replica.serverUuid).toBe(before);
  expect(discarded).toEqual([]);

  const [uuid] = await createEntries(secondary, 1, "b's");
  await eventually(async () => expect(uuid && (await primary.replica.get(uuid))).toBeDefined());
  await expectConverged([primary, secondary]);
});

test.for([
  ["is about to copy it", true, 0, []],
  ["has no automatic refresh", false, 0, ["domain_mismatch"]],
  ["has entries of its own", true, 1, ["domain_mismatch"]],
] as const)("the primary's warnings about a secondary that %s", async ([, automaticRefresh, entries, expected]) => {
  const warnings: string[] = [];
  await restart(primary, { log: { ...SILENT_LOG, warn: (event) => warnings.push(event) } });
  await createEntries(secondary, entries);
  // The secondary never connects, so the primary meets it before its first copy.
  follow(secondary, primary, automaticRefresh, () => new Promise(() => undefined));
  follow(primary, secondary, false);
  await becomes(primary, secondary, "domain-mismatch");
  expect(warnings).toEqual(expected);
});

test("a node's existing entries are passed to `onDiscard` in full before its first automatic refresh", async () => {
  const own = await createEntries(secondary, 3, "b's");
  const [first, second, gone] = own as [Uuid, Uuid, Uuid];
  await secondary.replica.modify(first, { tags: ["b's"] });
  await secondary.replica.delete(gone);
  const lost = await secondary.replica.getMany([first, second]);
  follow(secondary, primary, true);
  await becomes(secondary, primary, "in-sync");
  expect(discarded.map(({ uuid }) => uuid).toSorted()).toEqual(own.toSorted());
  for (const entry of lost) expect(discarded).toContainEqual(expect.objectContaining(entry));
  expect(discarded.find(({ uuid }) => uuid === gone)?.deletedAt).toBeDefined();
  await expectConverged([secondary, primary]);
});

test("a primary that comes back online with a different database does not overwrite the secondary", async () => {
  follow(secondary, primary, true);
  await becomes(secondary, primary, "in-sync");
  const [own] = (await createEntries(secondary, 1, "b's")) as [Uuid];
  const before = await secondary.replica.digest();
  const successor = await testNode("a");
  await createEntries(successor, 2, "on a new disk");
  follow(secondary, successor, true);
  await becomes(secondary, successor, "domain-mismatch");
  const status = () => secondary.replica.status().partners[0];
  await eventually(() => expect(status()?.message).toContain("a different database"));
  expect(status()?.remedy).toContain('refresh({ from: "repl://a", keepLocalChanges: true })');
  expect(await secondary.replica.digest()).toEqual(before);
  expect(discarded).toEqual([]);

  // Apply the remedy. The new primary copies the secondary's data, and keeps its own.
  expect(await refreshFrom(successor, secondary, { keepLocalChanges: true })).toMatchObject({ kind: "refreshed" });
  expect(await successor.replica.get(own)).toBeDefined();
  expect(successor.replica.status().totals.liveEntries).toBe(5 + 1 + 2);
  await pullOnce(secondary, successor);
  await expectConverged([secondary, successor]);
  await successor.replica.close();
});

test("the primary is not overwritten by a secondary that loses its database before the primary's first pull", async () => {
  const disk = memoryStorage();
  const power = faultyStorage(disk, () => undefined);
  const first = await testNode("a", { storage: power });
  await createEntries(first, 3);
  const before = await first.replica.digest();
  expect(await refreshFrom(secondary, first)).toMatchObject({ kind: "refreshed" });
  await power.losePower();

  const [again, successor] = [await testNode("a", { storage: disk }), await testNode("b")];
  await createEntries(successor, 2, "on a new disk");
  follow(again, successor, true);
  await eventually(() => expect(again.replica.status().partners[0]?.message).toContain("a different database"));
  expect(await again.replica.digest()).toEqual(before);
  await closeAll([successor, again]);
});

test("changes that exist only on the secondary survive both automatic and manual refreshes", async () => {
  follow(secondary, primary, true);
  await becomes(secondary, primary, "in-sync");
  const [own] = (await createEntries(secondary, 1, "only b's")) as [Uuid];
  secondary.replica.setPartners([partner(secondary, primary)]);
  expect(await secondary.replica.refresh()).toMatchObject({ kind: "refreshed", entries: 6, discarded: 0 });
  expect(await secondary.replica.get(own)).toBeDefined();
  await pullOnce(primary, secondary);
  await expectConverged([secondary, primary]);
});

test("without `onDiscard`, an automatic refresh that would discard changes is rejected and reported", async () => {
  const alone = await testNode("c");
  const [own] = (await createEntries(alone, 1, "typed on the train")) as [Uuid];
  follow(alone, primary, true);
  await eventually(() => expect(alone.replica.status().partners[0]?.remedy).toContain("onDiscard"));
  expect(await alone.replica.get(own)).toBeDefined();
  expect(alone.replica.domainUuid).not.toBe(primary.replica.domainUuid);
  await restart(alone, { onDiscard: async () => {} });
  follow(alone, primary, true);
  await becomes(alone, primary, "in-sync");
  await expectConverged([alone, primary]);
  await alone.replica.close();
});

test("a refresh discards nothing if `onDiscard` fails", async () => {
  const cautious = await testNode("b", {
    onDiscard: async () => {
      throw new Error("the disk is full");
    },
  });
  const [own] = await createEntries(cautious, 1, "b's");
  follow(cautious, primary, true);
  await eventually(() => expect(cautious.replica.status().partners[0]?.message).toBe("the disk is full"));
  expect(own && (await cautious.replica.get(own))).toBeDefined();
  expect(cautious.replica.domainUuid).not.toBe(primary.replica.domainUuid);
  await expectSound([cautious]);
  await cautious.replica.close();
});

test("a primary without automatic refresh reports that a refresh is needed, but never starts one", async () => {
  const digest = await primary.replica.digest();
  await createEntries(secondary, 2, "b's");
  follow(primary, secondary, false);
  for (let poll = 0; poll < 3; poll += 1) {
    await becomes(primary, secondary, "domain-mismatch");
    primary.clock.advance(15_000);
  }
  expect(await primary.replica.digest()).toEqual(digest);
  expect(primary.replica.status().partners[0]?.remedy).toContain("refresh({");
  await expectSound([primary]);
});

test("an empty primary does not erase the secondary's data", async () => {
  const empty = await testNode("a");
  await createEntries(secondary, 2, "b's");
  follow(secondary, empty, true);
  await becomes(secondary, empty, "domain-mismatch");
  secondary.clock.advance(15_000);
  await becomes(secondary, empty, "domain-mismatch");
  expect(secondary.replica.status().totals.liveEntries).toBe(2);
  expect(discarded).toEqual([]);
  await empty.replica.close();
});

test("the status shows a running refresh, and removing the partner cancels it", async () => {
  const gate = new Gate();
  const connect = async () => held(dial(secondary, primary), ({ type }) => (type === "end" ? gate.pass() : undefined));
  follow(secondary, primary, true, connect);
  await gate.reached;
  expect(linkState(secondary, primary)).toBe("refreshing");
  expect(secondary.replica.status().refresh).toMatchObject({ origin: "repl://a", entriesEstimate: 5 });
  secondary.replica.setPartners([]);
  gate.open();
  await eventually(() => expect(secondary.replica.status().refresh).toBeUndefined());
  expect(secondary.replica.domainUuid).not.toBe(primary.replica.domainUuid);
  await expectSound([secondary]);
});

test("closing the replica cancels a running refresh", async () => {
  const gate = new Gate();
  const connect = async () => held(dial(secondary, primary), ({ type }) => (type === "end" ? gate.pass() : undefined));
  follow(secondary, primary, true, connect);
  await gate.reached;
  const closing = secondary.replica.close();
  gate.open();
  await closing;
  await restart(secondary);
  expect(secondary.replica.domainUuid).not.toBe(primary.replica.domainUuid);
});

test("a third node that pulls from a refreshing secondary retries, and receives the primary's data", async () => {
  const third = await testNode("c");
  follow(third, secondary, true);
  await becomes(third, secondary, "in-sync");
  follow(secondary, primary, true);
  await becomes(secondary, primary, "in-sync");
  await eventually(() => {
    third.clock.advance(1_000);
    expect(third.replica.domainUuid).toBe(primary.replica.domainUuid);
  });
  await becomes(third, secondary, "in-sync");
  await expectConverged([primary, secondary, third]);
  await third.replica.close();
});
