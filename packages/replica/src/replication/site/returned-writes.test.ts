import type { Uuid } from "@concordat/crdt";
import { afterEach, beforeEach, expect, test } from "vitest";
import { backupOf, inPieces } from "../../testing/backups.js";
import { goBack, photographDisk, photographDiskAlone } from "../../testing/disks.js";
import { admit, follow, give } from "../../testing/sites.js";
import { closeAll, pullOnce, type TestNode, testNode, topology } from "../../testing/test-topology.js";

let hub: TestNode;
let second: TestNode;
let sites: readonly [TestNode, TestNode];
let accounts: Uuid[];

const pass = (): void => {
  for (const { clock } of [hub, second, ...sites]) clock.advance(1_000);
};

beforeEach(async () => {
  [hub, second] = (await topology(["hub", "second"])) as [TestNode, TestNode];
  const onDiscard = async (): Promise<void> => undefined;
  sites = [await testNode("s1", { onDiscard }), await testNode("s2", { onDiscard })];
  admit(hub, sites);
  accounts = await Promise.all(["office", "s1", "s2"].map((area) => hub.replica.create({ area, hits: 1 })));
  for (const site of sites) await follow(site, hub);
  pass();
});
afterEach(() => closeAll([hub, second, ...sites]));

const losses = () => hub.replica.status().losses ?? [];

/** The hub writes to all three areas in one transaction, and each site receives its part. */
const transfer = async (): Promise<void> => {
  await hub.replica.transact(async (transaction) => {
    for (const uuid of accounts) await transaction.modify(uuid, { hits: { increment: 1 } });
  });
  for (const site of sites) await follow(site, hub);
  pass();
};

const reconnect = async (site: TestNode): Promise<void> => {
  admit(hub, sites);
  await site.replica.create({ area: site.name });
  await follow(site, hub);
  await give(site, hub);
};

/** Each function saves the hub, and returns a function that loses everything since. */
const SAVES = {
  restore: async () => {
    const backup = await backupOf(hub);
    return () => hub.replica.restore({ backup: inPieces(backup), discardLocalChanges: true });
  },
  rollback: async () => {
    const disk = await photographDiskAlone(hub);
    admit(hub, sites);
    return async () => {
      hub = await goBack(hub, disk);
    };
  },
};

test.each(["restore", "rollback"] as const)("after a %s, returned parts of a transaction are one loss", async (how) => {
  const lose = await SAVES[how]();
  await transfer();
  await lose();
  for (const site of sites) await reconnect(site);
  const hits = (await hub.replica.getMany(accounts)).map((entry) => entry?.attributes.hits);
  expect(hits).toEqual([1, 2, 2]);
  expect(losses()).toMatchObject([{ message: expect.stringMatching(/repl:\/\/s1.*only in part/) }]);
});

test("the loss ends when a full node supplies the whole transaction", async () => {
  const lose = await SAVES.restore();
  await transfer();
  await pullOnce(second, hub);
  await lose();
  await reconnect(sites[0]);
  expect(losses()).toHaveLength(1);
  await pullOnce(hub, second);
  expect(losses()).toEqual([]);
});

test("a site that returns late does not raise an acknowledged loss again", async () => {
  const lose = await SAVES.restore();
  await transfer();
  await hub.replica.modify(accounts[2] as Uuid, { title: "later" });
  await follow(sites[1], hub);
  await lose();
  await reconnect(sites[0]);
  await hub.replica.acknowledgeLoss(losses()[0]?.id ?? "");
  await reconnect(sites[1]);
  expect(losses()).toEqual([]);
});

test("a restore that has lost only the sites' own writes is no loss", async () => {
  await transfer();
  const lose = await SAVES.restore();
  await reconnect(sites[0]);
  await lose();
  for (const site of sites) await reconnect(site);
  expect(losses()).toEqual([]);
});

test("a hub reports a fork whose only witness is a site", async () => {
  const snapshot = await photographDisk(hub);
  admit(hub, sites);
  await transfer();
  hub = await goBack(hub, snapshot);
  admit(hub, sites);
  await hub.replica.modify(accounts[1] as Uuid, { hits: { increment: 5 } });
  await pullOnce(sites[0], hub);
  expect(losses()).toMatchObject([{ message: expect.stringMatching(/snapshot.*repl:\/\/s1/) }]);
});
