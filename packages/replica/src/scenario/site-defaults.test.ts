// What a site can do, and what reaches its disk, when nobody has set an option.

import { Readable } from "node:stream";
import type { Uuid } from "@concordat/crdt";
import { memoryStorage } from "@concordat/storage";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { outcomeOf } from "../api/failed-outcome.js";
import { type Kinds, openReplica, REMOVE, type SiteOptions } from "../index.js";
import { openFaultySite, valueAt } from "../testing/faulty-site.js";
import { openShops } from "../testing/shops.js";
import { admit, follow, give } from "../testing/sites.js";
import { dial, partner, restart, type TestNode, testNode } from "../testing/test-topology.js";
import { skipJudging } from "../transaction/own-transaction.js";

const area = { type: "string" } as const;
const kinds: Kinds = {
  order: { area, text: { type: "string" } },
  line: { area, order: { reference: "order", belongs: "cascade" } },
  job: { area: { ...area, fixed: false }, tags: { merge: "set" }, labels: { merge: "map" } },
  task: { area, job: { reference: "job", belongs: "cascade" }, tags: { merge: "set" } },
};
const ownArea = ({ name }: TestNode): SiteOptions => ({ reads: ["all", name], writes: [name] });
const UNMOVABLE = { code: "invalid_change", attribute: "area" };

const valuesAt = async ({ replica }: TestNode, uuid: Uuid) => (await replica.get(uuid))?.attributes;
const backupOf = async ({ replica }: TestNode) => Buffer.concat(await Readable.from(replica.backup()).toArray());

describe("moves in a cluster with sites", () => {
  test("no node moves an entry whose kind does not allow moves", async () => {
    const { hq, north, sync } = await openShops({ kinds });
    const order = await hq.replica.create({ kind: "order", area: "north" });
    const other = await hq.replica.create({ kind: "order", area: "south" });
    const line = await hq.replica.create({ kind: "line", order });
    const plain = await hq.replica.create({ area: "north" });
    await sync();
    for (const { replica } of [hq, north])
      for (const uuid of [order, plain])
        for (const to of ["south", undefined])
          await expect(replica.modify(uuid, { area: to ?? REMOVE })).rejects.toMatchObject(UNMOVABLE);
    await expect(hq.replica.modify(line, { order: other })).rejects.toMatchObject(UNMOVABLE);
    const replaced = hq.replica.transact((transaction) => transaction.put(order, { kind: "order", area: "all" }));
    await expect(replaced).rejects.toMatchObject(UNMOVABLE);
  });

  test("the mark of an exported entry allows no move", async () => {
    const { hq } = await openShops({ kinds });
    const order = await hq.replica.create({ kind: "order", area: "north" });
    const replaced = hq.replica.transact((tx) => tx.put(order, { kind: "order", area: "all" }, { exported: true }));
    await expect(replaced).rejects.toMatchObject(UNMOVABLE);
  });

  test("a first area, a repeated area and an omitted area are no moves", async () => {
    const { hq } = await openShops({ kinds });
    const order = await hq.replica.create({ kind: "order" });
    const line = await hq.replica.create({ kind: "line", order });
    await hq.replica.modify(order, { area: "north" });
    await hq.replica.modify(order, { area: "north", text: "again" });
    await hq.replica.transact((transaction) => transaction.put(order, { kind: "order", text: "replaced" }));
    expect([await valuesAt(hq, order), await valuesAt(hq, line)]).toMatchObject([{ area: "north" }, { area: "north" }]);
  });

  test("`fixed: false` allows moves, and children inherit it", async () => {
    const { hq } = await openShops({ kinds });
    const job = await hq.replica.create({ kind: "job", area: "north" });
    const other = await hq.replica.create({ kind: "job", area: "all" });
    const task = await hq.replica.create({ kind: "task", job });
    await hq.replica.modify(job, { area: "south" });
    expect(await valuesAt(hq, task)).toMatchObject({ area: "south" });
    await hq.replica.modify(task, { job: other });
    expect(await valuesAt(hq, task)).toMatchObject({ area: "all" });
  });

  test("a move that was made elsewhere is applied, and replicates", async () => {
    const { hq, south, sync } = await openShops({ kinds });
    const order = await hq.replica.create({ kind: "order", area: "north" });
    await hq.replica.transact((transaction) => {
      skipJudging(transaction);
      return transaction.modify(order, { area: "south" });
    });
    await sync();
    expect(await valuesAt(south, order)).toMatchObject({ area: "south" });
  });

  test("a full node remembers its sites when it is opened without partners", async () => {
    const { hq, hq2 } = await openShops({ kinds });
    const order = await hq.replica.create({ kind: "order", area: "north" });
    hq.replica.setPartners([]);
    await restart(hq);
    await expect(hq.replica.modify(order, { area: "south" })).rejects.toMatchObject(UNMOVABLE);

    hq.replica.setPartners([partner(hq, hq2, { type: "allow-pull" })]);
    await hq.replica.modify(order, { area: "south" });
  });
});

describe("a site without `gives`", () => {
  test("moves no entry out of its own areas", async () => {
    const { north } = await openShops({ kinds, rights: ownArea });
    const job = await north.replica.create({ kind: "job" });
    await expect(north.replica.modify(job, { area: "all" })).rejects.toMatchObject({ code: "area_not_writable" });
  });

  test("cannot take an entry out of every area", async () => {
    const { hq, delta, now, read, send, sync } = await openFaultySite();
    await send(hq, [await delta({ area: valueAt(now()) })]);
    await sync();
    expect(await read("area")).toEqual(["shared", "shared", "shared"]);
    expect((await hq.replica.conflicts()).conflicts).toMatchObject([{ kind: "waiting" }]);
  });

  test("delivers an earlier move as a waiting write, which an operator can accept", async () => {
    const { hq, north, south, sync } = await openShops({ kinds });
    const job = await north.replica.create({ kind: "job" });
    await sync();
    await north.replica.modify(job, { area: "all" });
    admit(hq, [north, south], ownArea);
    await follow(north, hq);
    await give(north, hq);
    expect(await valuesAt(hq, job)).toMatchObject({ area: "north" });
    const { conflicts } = await hq.replica.conflicts();
    expect(conflicts).toMatchObject([{ kind: "waiting" }]);
    await hq.replica.resolveConflict(conflicts[0]?.id as string, { action: "keep-loser" });
    expect(await valuesAt(hq, job)).toMatchObject({ area: "all" });
  });
});

test("a modified site cannot change an entry that has received its first area elsewhere", async () => {
  const { hq, delta, now, pass, read, send, sync } = await openFaultySite();
  const salary = await hq.replica.create({ note: "honest" });
  await hq.replica.modify(salary, { area: "all" });
  pass(1_000);
  await send(hq, [await delta({ note: valueAt(now(), "forged") }, salary)]);
  await sync();
  expect(await read("note", salary)).toEqual(["honest", "honest", "honest"]);
  expect((await hq.replica.conflicts()).conflicts).toMatchObject([{ kind: "waiting" }]);
});

test("a site with several writable areas does not guess the area of a new entry", async () => {
  const rights = ({ name }: TestNode): SiteOptions => ({ reads: ["all", name], writes: ["all", name] });
  const { north } = await openShops({ kinds, rights });
  await expect(north.replica.create({ kind: "order" })).rejects.toMatchObject({ code: "area_not_writable" });
  const order = await north.replica.create({ kind: "order", area: "north" });
  expect(await valuesAt(north, await north.replica.create({ kind: "line", order }))).toMatchObject({ area: "north" });
});

describe("an entry whose first area is written after its creation", () => {
  test("is not announced to the other sites", async () => {
    const { hq, north, sync } = await openShops({ kinds });
    const order = await hq.replica.create({ kind: "order" });
    const repeated = await hq.replica.create({ kind: "order", area: "south" });
    const job = await hq.replica.create({ kind: "job", area: "north" });
    await sync();
    await hq.replica.modify(order, { area: "payroll" });
    await hq.replica.modify(repeated, { area: "south" });
    await hq.replica.modify(job, { area: "office" });
    const channel = dial(north, hq);
    const receive = vi.spyOn(channel, "receive");
    await outcomeOf(north.replica.pullFrom(channel));
    const received = Buffer.concat(receive.mock.settledResults.map(({ value }) => value ?? Buffer.of()));
    expect(["payroll", "south", "office"].filter((name) => received.includes(name))).toEqual(["office"]);
  });

  test("leaves a site whose move has lost to a repeated area", async () => {
    const { hq, hq2, south, sync } = await openShops({ kinds });
    const job = await hq.replica.create({ kind: "job", area: "north" });
    await sync();
    await hq.replica.modify(job, { area: "south" });
    await follow(south, hq);
    hq2.clock.advance(60_000);
    await hq2.replica.modify(job, { area: "north" });
    await sync();
    expect(await valuesAt(south, job)).toBeUndefined();
  });

  test("leaves a site whose area has lost to a concurrent first area", async () => {
    const { hq, hq2, north, sync } = await openShops({ kinds });
    const order = await hq.replica.create({ kind: "order" });
    await sync();
    await hq.replica.modify(order, { area: "north" });
    await follow(north, hq);
    hq2.clock.advance(60_000);
    await hq2.replica.modify(order, { area: "south" });
    await sync();
    expect(await valuesAt(north, order)).toBeUndefined();
  });
});

describe("the removed elements of a moved entry", () => {
  const removeSecret = async ({ replica }: TestNode, uuid: Uuid, secret: string): Promise<void> => {
    await replica.modify(uuid, { tags: { add: [secret] }, labels: { set: { [`${secret}-key`]: 1 } } });
    await replica.modify(uuid, { tags: { remove: [secret] }, labels: { remove: [`${secret}-key`] } });
  };

  test("do not reach a new reader, whether it pulls the entry or copies it", async () => {
    const { hq, hq2, north, south, sync } = await openShops({ kinds });
    const job = await hq.replica.create({ kind: "job", area: "draft", tags: ["kept", "secret-3"] });
    const task = await hq.replica.create({ kind: "task", job, tags: ["secret-0"] });
    await hq.replica.modify(task, { tags: { remove: ["secret-0"] } });
    await removeSecret(hq, job, "secret-1");
    await hq.replica.modify(job, { area: "review" });
    await removeSecret(hq, job, "secret-2");
    await hq.replica.transact(async (transaction) => {
      await transaction.modify(job, { area: "all" });
      await transaction.modify(job, { tags: { remove: ["secret-3"] } });
    });
    await sync();
    await follow(south, hq2);
    expect((await backupOf(hq)).includes("secret-2")).toBe(true);
    for (const site of [north, south]) {
      expect(await valuesAt(site, job)).toMatchObject({ tags: ["kept"] });
      expect((await backupOf(site)).includes("secret-")).toBe(false);
    }
  });

  test("do not reach the site to which another site gives the entry", async () => {
    const { north, south, sync } = await openShops({ kinds });
    const job = await north.replica.create({ kind: "job" });
    await removeSecret(north, job, "secret");
    await north.replica.modify(job, { area: "south" });
    await sync();
    await south.replica.modify(job, { area: "all" });
    await sync();
    expect(await valuesAt(south, job)).toMatchObject({ area: "all" });
    expect((await backupOf(south)).includes("secret")).toBe(false);
  });

  test("do not reach a new reader with a deletion that has lost an update", async () => {
    const { hq, south, sync } = await openShops({ kinds });
    const job = await hq.replica.create({ kind: "job", area: "draft" });
    await removeSecret(hq, job, "secret");
    await hq.replica.modify(job, { area: "south" });
    await sync();
    await hq.replica.delete(job);
    await south.replica.modify(job, { tags: { add: ["late"] } });
    await give(south, hq);
    await sync();
    expect(await valuesAt(south, job)).toBeUndefined();
    expect((await south.replica.conflicts()).conflicts).toMatchObject([{ kind: "deletion", uuid: job }]);
    expect((await backupOf(south)).includes("secret")).toBe(false);
  });

  test("still reach a site that has had the entry", async () => {
    const { hq, north, sync } = await openShops({ kinds });
    const job = await hq.replica.create({ kind: "job", area: "north", tags: ["old", "kept"] });
    await sync();
    await hq.replica.modify(job, { area: "review" });
    await hq.replica.modify(job, { area: "all", tags: { remove: ["old"] } });
    await sync();
    expect(await valuesAt(north, job)).toMatchObject({ area: "all", tags: ["kept"] });
  });

  test("still reach a new reader if the mover had not seen the removal", async () => {
    const { hq, north, south, sync } = await openShops({ kinds });
    const job = await hq.replica.create({ kind: "job", area: "north", tags: ["early", "late", "kept"] });
    await sync();
    await north.replica.modify(job, { tags: { remove: ["early"] } });
    hq.clock.advance(60_000);
    await hq.replica.modify(job, { area: "south", tags: { remove: ["late"] } });
    await follow(south, hq);
    await sync();
    expect(await valuesAt(south, job)).toMatchObject({ tags: ["kept"] });
  });
});

describe("a withdrawn area", () => {
  const withPayroll = async () => {
    const storage = memoryStorage();
    const [hq, site] = [await testNode("hq", { kinds }), await testNode("north", { kinds, storage })];
    onTestFinished(async () => void (await Promise.all([hq.replica.close(), site.replica.close()])));
    admit(hq, [site], () => ({ reads: ["north", "payroll"], writes: ["north", "payroll"] }));
    const order = await hq.replica.create({ kind: "order", area: "payroll", text: "secret" });
    const job = await hq.replica.create({ kind: "job", area: "office", tags: ["secret"] });
    await hq.replica.modify(job, { area: "payroll" });
    await follow(site, hq);
    return { hq, order, site, storage };
  };

  test("leaves with the replaced database", async () => {
    const { hq, site, storage } = await withPayroll();
    admit(hq, [site], () => ({ reads: ["north"], writes: ["north"] }));
    await follow(site, hq);
    expect(await storage.names()).toHaveLength(1);
    expect((await backupOf(site)).includes("secret")).toBe(false);
  });

  test("is compacted away once the hub has the site's unsent change", async () => {
    const { hq, order, site, storage } = await withPayroll();
    await site.replica.modify(order, { text: "secret, and edited" });
    admit(hq, [site], () => ({ reads: ["north"], writes: ["north"], was: ["payroll"] }));
    await follow(site, hq);
    const [copy] = await storage.names();
    await give(site, hq);
    expect(await storage.names()).toEqual([copy]);
    await follow(site, hq);
    await vi.waitFor(async () => expect(await storage.names()).toEqual([expect.not.stringMatching(copy as string)]));
    expect(await valuesAt(hq, order)).toMatchObject({ text: "secret, and edited" });
    expect((await backupOf(site)).includes("secret")).toBe(false);
  });
});

describe("a replica without sites or options", () => {
  const open = async (given: Kinds) => {
    const replica = await openReplica({ storage: memoryStorage(), kinds: given });
    onTestFinished(() => replica.close());
    return replica;
  };

  test("moves children with their parent", async () => {
    const replica = await open(kinds);
    const order = await replica.create({ kind: "order", area: "ann" });
    const line = await replica.create({ kind: "line", order });
    await replica.modify(order, { area: "bob" });
    expect((await replica.get(line))?.attributes.area).toBe("bob");
  });

  test("leaves an attribute named `area` alone if it is not a string", async () => {
    const room = { area: { type: "number" }, house: { reference: "house", belongs: true } } as const;
    const replica = await open({ house: { area }, room });
    const house = await replica.create({ kind: "house", area: "old town" });
    const hall = await replica.create({ kind: "room", house, area: 12.5 });
    await replica.modify(house, { area: "harbour" });
    expect((await replica.get(hall))?.attributes.area).toBe(12.5);
  });
});
