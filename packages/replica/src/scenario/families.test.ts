// These tests cover child entries that move with their parent (`belongs`), and initial values (`initial`). See
// packages/replica/src/areas/README.md.
import type { Uuid } from "@concordat/crdt";
import { describe, expect, onTestFinished, test } from "vitest";
import { defineKinds, type Kinds, type KindTransaction } from "../index.js";
import { backupOf } from "../testing/backups.js";
import { kindsAt } from "../testing/kinds.js";
import { eventually } from "../testing/links.js";
import { openShops } from "../testing/shops.js";
import { admit, follow, give, rightsOf } from "../testing/sites.js";
import { heal, pullOnce, refreshFrom, restart, type TestNode, testNode } from "../testing/test-topology.js";

const area = { type: "string", fixed: false } as const;
const kinds = defineKinds({
  drug: { area: { type: "string", required: true, initial: "all", fixed: false } },
  patient: { area },
  visit: { area, patient: { reference: "patient", belongs: true }, note: { type: "string" } },
  finding: { area, visit: { reference: "visit", belongs: "cascade" } },
  remark: { finding: { reference: "finding", belongs: "cascade" } },
  folder: { area, parent: { reference: "folder", belongs: true } },
});

/** An earlier version of the application. */
const withoutBelongs: Kinds = {
  patient: { area },
  visit: { area, patient: { reference: "patient" } },
  finding: { area, visit: { reference: "visit" } },
};

const at = (node: TestNode) => kindsAt<typeof kinds>(node);

const transact = <T>(node: TestNode, work: (transaction: KindTransaction<typeof kinds>) => Promise<T>) =>
  node.replica.transact((transaction) => work(transaction as KindTransaction<typeof kinds>));

const areasAt = (node: TestNode, uuids: readonly Uuid[]): Promise<unknown[]> =>
  Promise.all(uuids.map(async (uuid) => (await node.replica.get(uuid))?.attributes.area));

const conflictKindsAt = async ({ replica }: TestNode): Promise<string[]> =>
  (await replica.conflicts()).conflicts.map(({ kind }) => kind);

const openAlone = async (declared: Kinds): Promise<TestNode> => {
  const node = await testNode("alone", { attributes: {}, ...{ kinds: declared } });
  onTestFinished(() => node.replica.close());
  return node;
};

describe("a child", () => {
  test("a child that was written while the clock was ahead still moves when its parent moves", async () => {
    const { hq, hq2 } = await openShops({ kinds });
    const aheadMicros = 86_400_000_000;
    const patient = await at(hq2).patient.create({ area: "north" });
    await heal([hq, hq2]);
    hq.clock.micros += aheadMicros;
    await at(hq).patient.modify(patient, { area: "west" });
    const visit = await at(hq).visit.create({ patient });
    hq.clock.micros -= aheadMicros;
    await heal([hq, hq2]);

    for (const { clock } of [hq, hq2]) clock.advance(1_000);
    await at(hq2).patient.modify(patient, { area: "south" });
    await heal([hq, hq2]);

    for (const node of [hq, hq2]) expect(await areasAt(node, [patient, visit])).toEqual(["south", "south"]);
  });

  test("a child is created in its parent's area, and a parent moves with all its descendants in one commit", async () => {
    const { hq, north, south, sync } = await openShops({ kinds });
    const patient = await at(hq).patient.create({ area: "north" });
    const visit = await at(hq).visit.create({ patient });
    const family = [patient, visit, await at(hq).finding.create({ visit })];
    await sync();
    expect(await areasAt(north, family)).toEqual(["north", "north", "north"]);
    await at(hq).patient.modify(patient, { area: "south" });
    expect(await areasAt(hq, family)).toEqual(["south", "south", "south"]);
    await sync();
    expect([await north.replica.count(), await south.replica.count()]).toEqual([0, 3]);
  });

  test("a child that a site wrote offline moves to its parent's new area, even if the site is not allowed to move entries", async () => {
    const { hq, north, south, sync } = await openShops({ kinds, rights: (site) => ({ ...rightsOf(site), gives: [] }) });
    const patient = await at(north).patient.create({});
    await sync();
    await at(hq).patient.modify(patient, { area: "south" });
    const visit = await at(north).visit.create({ patient, note: "allergic to penicillin" });
    await sync();
    expect((await at(south).visit.get(visit))?.attributes.note).toBe("allergic to penicillin");
    expect(await north.replica.get(visit)).toBeUndefined();
    expect(await conflictKindsAt(hq)).toEqual([]);
  });

  test("a node that receives a child's move before its parent's move does not move the child back", async () => {
    const { hq, hq2, north, sync } = await openShops({ kinds, chunk: { entriesMax: 1, bytesMax: 1_024 } });
    const patient = await at(hq).patient.create({ area: "north" });
    await sync();
    await follow(north, hq2);
    await at(hq).patient.modify(patient, { area: "south" });
    const visit = await at(hq).visit.create({ patient, note: "only for south" });
    // This write moves the patient entry after the visit entry in the change feed.
    await hq.replica.modify(patient, { phone: 1 }, { transform: "none" });
    for (let afterFrames = 1; (await hq2.replica.get(visit)) === undefined; afterFrames += 1)
      await pullOnce(hq2, hq, { afterFrames });
    expect(await areasAt(hq2, [patient, visit])).toEqual(["north", "south"]);
    await follow(north, hq2);
    expect(Buffer.from(await backupOf(north)).includes("only for south")).toBe(false);
  });

  test("moving a child concurrently on two full nodes causes no conflict", async () => {
    const { hq, hq2, sync } = await openShops({ kinds });
    const patient = await at(hq).patient.create({ area: "north" });
    await sync();
    const visit = await at(hq2).visit.create({ patient });
    await at(hq).patient.modify(patient, { area: "south" });
    await Promise.all([pullOnce(hq, hq2), pullOnce(hq2, hq)]);
    await heal([hq, hq2]);
    expect(await areasAt(hq, [visit])).toEqual(["south"]);
    expect(await conflictKindsAt(hq)).toEqual([]);
    expect(await pullOnce(hq, hq2)).toEqual({ kind: "up-to-date" });
  });

  test.each(["create", "put", "modify"] as const)(
    "a child written by %s has the same area inside the transaction as after the commit",
    async (call) => {
      const { hq } = await openShops({ kinds });
      const [first, patient] = [
        await at(hq).patient.create({ area: "north" }),
        await at(hq).patient.create({ area: "south" }),
      ];
      const existing = await at(hq).visit.create({ patient: first });
      const { result } = await transact(hq, async (transaction) => {
        const { visit } = transaction.kinds;
        if (call === "create") return transaction.get(await visit.create({ patient }));
        await visit[call](existing, { patient });
        return transaction.get(existing);
      });
      expect(result?.attributes.area).toBe("south");
      expect(await hq.replica.get(result?.uuid as Uuid)).toEqual(result);
    },
  );

  test("a child cannot be put in a different area from its parent, but can move together with its ancestors", async () => {
    const { hq } = await openShops({ kinds });
    const patient = await at(hq).patient.create({ area: "north" });
    const visit = await at(hq).visit.create({ patient });
    const finding = await at(hq).finding.create({ visit });
    const rejection = { code: "invalid_change", message: expect.stringContaining("Move the parent instead") };
    await expect(at(hq).visit.modify(visit, { area: "south" })).rejects.toMatchObject(rejection);
    await expect(at(hq).visit.create({ patient, area: "south" })).rejects.toMatchObject(rejection);
    await transact(hq, async (transaction) => {
      for (const uuid of [finding, patient]) await transaction.modify(uuid, { area: "south" });
    });
    expect(await areasAt(hq, [patient, visit, finding])).toEqual(["south", "south", "south"]);
  });

  test("children are not moved if concurrent writes create a cycle of parents", async () => {
    const { hq, hq2, sync } = await openShops({ kinds });
    const [one, other] = [await at(hq).folder.create({ area: "north" }), await at(hq).folder.create({ area: "south" })];
    await sync();
    await at(hq).folder.modify(one, { parent: other });
    await at(hq2).folder.modify(other, { parent: one });
    await heal([hq, hq2]);
    expect(await pullOnce(hq, hq2)).toEqual({ kind: "up-to-date" });
    expect(await hq.replica.digest()).toEqual(await hq2.replica.digest());
  });
});

describe("existing children move to their parent", () => {
  /** Creates a parent and its descendants in three different areas. */
  const scatter = async (node: TestNode): Promise<Uuid[]> => {
    const patient = await at(node).patient.create({ area: "south" });
    const visit = await at(node).visit.create({ patient, area: "north" });
    return [patient, visit, await at(node).finding.create({ visit, area: "east" })];
  };
  const expectTogether = (node: TestNode, family: readonly Uuid[]): Promise<void> =>
    eventually(async () => expect(await areasAt(node, family)).toEqual(["south", "south", "south"]));

  test("existing children move to their parent's area when `belongs` is first declared", async () => {
    const { hq, north } = await openShops({ kinds: withoutBelongs });
    const family = await scatter(hq);
    await restart(hq, { kinds });
    admit(hq, [north]);
    await expectTogether(hq, family);
  });

  test("existing children move to their parent's area when the first site joins", async () => {
    const [node, site] = [await openAlone(withoutBelongs), await openAlone(kinds)];
    const family = await scatter(node);
    await restart(node, { kinds });
    admit(node, [site]);
    await expectTogether(node, family);
  });

  test("a restarted node rejects a misplaced child before its sites are configured", async () => {
    const { hq, sync } = await openShops({ kinds });
    await sync();
    await restart(hq);
    await expect(scatter(hq)).rejects.toMatchObject({ code: "invalid_change" });
  });

  test("misplaced children are moved to their parent's area after a refresh", async () => {
    const source = await openAlone(withoutBelongs);
    const family = await scatter(source);
    await restart(source, { kinds });
    const node = await testNode("hq", { attributes: {}, area: "area", ...{ kinds } });
    onTestFinished(() => node.replica.close());
    await refreshFrom(node, source);
    await expectTogether(node, family);
  });
});

describe("cascade", () => {
  test("a cascading deletion removes all descendants, including uncommitted ones, even without sites", async () => {
    const node = await openAlone(kinds);
    const visit = await at(node).visit.create({});
    const finding = await at(node).finding.create({ visit });
    await at(node).remark.create({ finding });
    const other = await at(node).finding.create({});
    await transact(node, async (transaction) => {
      await transaction.kinds.remark.create({ finding });
      await transaction.kinds.visit.delete(visit);
    });
    expect((await node.replica.list()).entries.map(({ uuid }) => uuid)).toEqual([other]);
  });

  test("`belongs: true` does not cascade deletions", async () => {
    const node = await openAlone(kinds);
    const patient = await at(node).patient.create({});
    await at(node).visit.create({ patient });
    await at(node).patient.delete(patient);
    expect(await at(node).visit.count()).toBe(1);
  });

  test("a cascading deletion keeps a child that the deleting node had not seen, and lists it as a conflict", async () => {
    const { hq, north, sync } = await openShops({ kinds });
    const visit = await at(north).visit.create({});
    await sync();
    const late = await at(north).finding.create({ visit });
    await at(hq).visit.delete(visit);
    await give(north, hq);
    expect((await hq.replica.conflicts()).conflicts).toMatchObject([{ kind: "reference", uuid: late }]);
  });
});

describe("initial", () => {
  test("an `initial` value is written to new entries even without sites, and never overrides an explicit value", async () => {
    const node = await openAlone(kinds);
    const [plain, own] = [await at(node).drug.create({}), await at(node).drug.create({ area: "north" })];
    await at(node).drug.modify(own, {});
    expect(await areasAt(node, [plain, own])).toEqual(["all", "north"]);
  });

  test("an initial value for the area takes precedence over a site's default area", async () => {
    const { north } = await openShops({ kinds });
    await expect(at(north).drug.create({})).rejects.toMatchObject({ code: "area_not_writable" });
  });
});

test.each<[object, string]>([
  [{ a: { belongs: true } }, "a reference to one entry"],
  [{ a: { reference: "item", merge: "set", belongs: true } }, "a reference to one entry"],
  [{ a: { reference: "item", belongs: "yes" } }, 'true or "cascade"'],
  [{ a: { reference: "item", belongs: true }, b: { reference: "item", belongs: true } }, "only one parent"],
  [{ a: { initial: 1 } }, "non-empty string"],
  [{ a: { type: "integer", initial: "all" } }, "holds a string"],
  [{ a: { initial: "all", default: "all" } }, "cannot be combined"],
])("rejects the invalid declaration %j", (item, message) => {
  expect(() => defineKinds({ item } as never)).toThrow(message);
});

describe("the unique key of a child that follows its parent", () => {
  const orders = defineKinds({
    order: { area },
    line: { area, order: { reference: "order", belongs: true } },
    part: { area, line: { reference: "line", belongs: true }, serial: { type: "string", uniqueWith: ["area"] } },
  });

  /**
   * Opens a node without sites. It has orders in two areas, and each order has a grandchild with the same serial
   * number.
   */
  const openOrders = async () => {
    const node = await testNode("alone", { attributes: {}, area: "area", ...{ kinds: orders } });
    onTestFinished(async () => {
      expect(await conflictKindsAt(node)).toEqual([]);
      expect((await node.replica.verify()).problems).toEqual([]);
      await node.replica.close();
    });
    const calls = kindsAt<typeof orders>(node);
    const family = async (where: string) => {
      const order = await calls.order.create({ area: where });
      const line = await calls.line.create({ order });
      return { order, line, part: await calls.part.create({ line, serial: "S1" }) };
    };
    const write = (work: (kinds: KindTransaction<typeof orders>["kinds"]) => Promise<unknown>) =>
      node.replica.transact((transaction) => work((transaction as KindTransaction<typeof orders>).kinds));
    return { node, ...calls, write, north: await family("north"), south: await family("south") };
  };
  const VIOLATION = { code: "unique_violation" };

  test("rejects moving an ancestor or changing a parent if that would duplicate a child's unique key", async () => {
    const { line, node, north, order, south } = await openOrders();
    await expect(order.modify(south.order, { area: "north" })).rejects.toMatchObject({
      ...VIOLATION,
      entry: south.part,
    });
    await expect(line.modify(south.line, { order: north.order })).rejects.toMatchObject(VIOLATION);
    expect(await areasAt(node, Object.values(south))).toEqual(["south", "south", "south"]);
  });

  test("a child's unique key is checked at the end of the transaction, so two parents can swap areas", async () => {
    const { node, north, south, write } = await openOrders();
    await write(async ({ order }) => {
      await order.modify(south.order, { area: "north" });
      await order.modify(north.order, { area: "south" });
    });
    expect(await areasAt(node, [north.part, south.part])).toEqual(["south", "north"]);
    await write(async ({ order, part }) => {
      await order.modify(south.order, { area: "south" });
      await part.modify(south.part, { serial: "S2" });
    });
    expect(await areasAt(node, [north.part, south.part])).toEqual(["south", "south"]);
  });

  test("a child's unique key is enforced across transactions that share a commit", async () => {
    const { north, order, south } = await openOrders();
    const moves = [north, south].map((family) => order.modify(family.order, { area: "west" }));
    expect(await Promise.allSettled(moves)).toMatchObject([{ status: "fulfilled" }, { reason: VIOLATION }]);
  });
});
