import type { Uuid } from "@concordat/crdt";
import { afterEach, describe, expect, test } from "vitest";
import { type AttributeChanges, defineKinds, type ReplicaOptions } from "../index.js";
import { closeAll, expectConverged, heal, type TestNode, topology } from "../testing/test-topology.js";
import { apart, conflictsOf, created, duplicates, expectSameViews, only, shown } from "../testing/views.js";

let nodes: readonly TestNode[] = [];
let a: TestNode;
let b: TestNode;
let c: TestNode;

const begin = async (options: Omit<ReplicaOptions, "storage">): Promise<void> => {
  nodes = await topology(["a", "b", "c"], options);
  [a, b, c] = nodes as [TestNode, TestNode, TestNode];
};

afterEach(async () => {
  await heal(nodes);
  await expectConverged(nodes);
  await expectSameViews(nodes);
  await closeAll(nodes);
});

/** Creates entries, and replicates them to every node. */
const shared = async (...all: readonly Record<string, string | string[]>[]): Promise<Uuid[]> => {
  const uuids: Uuid[] = [];
  for (const attributes of all) uuids.push(await a.replica.create(attributes));
  await heal(nodes);
  return uuids;
};

const modified = (uuid: Uuid, changes: AttributeChanges) => (node: TestNode) => node.replica.modify(uuid, changes);

const conflictOf = async (node: TestNode, kind: string) =>
  only((await conflictsOf(node)).filter((conflict) => conflict.kind === kind));

describe("a value that a resolution keeps", () => {
  test.each(["a", "b", "c"])(
    "confirming an entry's unique value on node %s preserves that entry's priority over a later claim",
    async (name) => {
      await begin({ attributes: { login: { unique: true } } });
      const [first, second] = (await shared({ note: "first" }, { note: "second" })) as [Uuid, Uuid];
      await apart(
        [b, modified(first, { login: "anna" })],
        [a, modified(first, { login: "ann" })],
        [b, modified(second, { login: "ann" })],
      );
      await heal(nodes);
      const settling = nodes.find((node) => node.name === name) as TestNode;
      const before = await c.replica.lookup(first);
      await settling.replica.resolveConflict((await conflictOf(a, "overwrite")).id, { action: "keep-winner" });
      await heal(nodes);
      expect(await shown(c, first)).toEqual({ note: "first", login: "ann" });
      expect(await duplicates(c)).toEqual([second]);
      const after = await c.replica.lookup(first);
      if (before.kind !== "live" || after.kind !== "live") throw new Error("it was deleted");
      expect(after.entry.written).toEqual(before.entry.written);
    },
  );

  test("a confirmed unique value keeps its priority over a claim that the resolving node had not seen yet", async () => {
    await begin({ attributes: { aliases: { merge: "set", unique: true } } });
    const [first, second, third] = (await shared({}, {}, {})) as [Uuid, Uuid, Uuid];
    const taking = (uuid: Uuid) => modified(uuid, { aliases: { add: ["x"] } });
    await apart([a, taking(first)], [b, taking(second)]);
    await heal([a, b]);
    const { id } = await conflictOf(a, "unique");
    await apart<unknown>(
      [c, taking(third)],
      [a, ({ replica }) => replica.resolveConflict(id, { action: "keep-winner" })],
    );
    await heal(nodes);
    expect(await shown(b, first)).toEqual({ aliases: ["x"] });
    expect(await conflictOf(b, "unique")).toMatchObject({ winner: { uuid: first }, losers: [{ uuid: third }] });
  });
});

describe("an entry that several nodes have created", () => {
  const ONE = "00000000-0000-4000-8000-000000000001" as Uuid;
  const creating = (name: string) => (node: TestNode) => node.replica.create({ name }, { uuid: ONE });

  test("an entry that several nodes created keeps its unique value when a resolution confirms that value", async () => {
    await begin({ attributes: { name: { unique: true } } });
    await apart([b, creating("anna")], [a, creating("ann")], [b, ({ replica }) => replica.create({ name: "ann" })]);
    await heal(nodes);
    await c.replica.resolveConflict((await conflictOf(c, "overwrite")).id, { action: "keep-winner" });
    await heal(nodes);
    expect(await shown(b, ONE)).toEqual({ name: "ann" });
    expect((await conflictOf(b, "unique")).winner?.uuid).toBe(ONE);
  });

  test("a resolution that removes the winning value preserves the values written by the entry's other creators", async () => {
    await begin({ attributes: { name: { unique: true } } });
    await apart(
      [a, ({ replica }) => replica.create({ name: "printer" })],
      [a, creating("scanner")],
      [c, creating("copier")],
      [b, creating("printer")],
    );
    await heal(nodes);
    await b.replica.resolveConflict((await conflictOf(b, "unique")).id, { action: "keep-winner" });
    await heal(nodes);
    const { winner, losers } = only(await conflictsOf(a));
    expect([winner, ...losers].map((side) => side?.value).sort()).toEqual(["copier", "scanner"]);
  });
});

describe("a value that a resolution removes", () => {
  test.each(["a", "b", "c"])(
    "a resolution on node %s that removes the winning value preserves the losing values",
    async (name) => {
      await begin({ attributes: { name: { unique: true } } });
      const [device, other] = (await shared({ name: "device 1" }, { name: "device 2" })) as [Uuid, Uuid];
      await apart(
        [a, modified(other, { name: "printer" })],
        [a, modified(device, { name: "scanner" })],
        [c, modified(device, { name: "copier" })],
        [b, modified(device, { name: "printer" })],
      );
      await heal(nodes);
      const settling = nodes.find((node) => node.name === name) as TestNode;
      await settling.replica.resolveConflict((await conflictOf(a, "unique")).id, { action: "keep-winner" });
      await heal(nodes);
      const { winner, losers } = only(await conflictsOf(b));
      expect([winner, ...losers].map((side) => side?.value).sort()).toEqual(["copier", "scanner"]);
      expect(await shown(b, device)).toEqual({ name: winner?.value });
    },
  );

  test("resolving in favor of a losing value creates a unique conflict if another entry has since claimed that value", async () => {
    await begin({ attributes: { name: { unique: true } } });
    const [device, other] = (await shared({}, { name: "printer" })) as [Uuid, Uuid];
    await apart([a, modified(device, { name: "scanner" })], [b, modified(device, { name: "copier" })]);
    await heal(nodes);
    await c.replica.modify(other, { name: "scanner" });
    const { id } = await conflictOf(c, "overwrite");
    await c.replica.resolveConflict(id, { action: "keep-loser" });
    expect([await shown(c, device), await shown(c, other)]).toEqual([{ name: "scanner" }, { name: "scanner" }]);
    expect(await conflictOf(c, "unique")).toMatchObject({ winner: { uuid: other }, losers: [{ uuid: device }] });
  });
});

describe("an entry that was deleted while another node modified it", () => {
  const deleting = (uuid: Uuid) => (node: TestNode) => node.replica.delete(uuid);
  const restoring = (id: string) => async (node: TestNode) =>
    (await node.replica.resolveConflict(id, { action: "restore" })).result;

  test("a deletion conflict lists the updates that the deletion had not seen", async () => {
    await begin({});
    const [tea] = (await shared({ name: "Tea", price: "4" })) as [Uuid];
    await apart<unknown>([a, modified(tea, { price: "5" })], [b, modified(tea, { price: "1" })], [b, deleting(tea)]);
    await heal(nodes);
    const { id, losers } = await conflictOf(c, "deletion");
    expect(losers).toMatchObject([
      { attributes: { name: "Tea", price: "5" }, changeId: { server: a.replica.serverUuid } },
    ]);
    expect(await restoring(id)(c)).toBe(tea);
    await heal(nodes);
    expect(await shown(a, tea)).toEqual({ name: "Tea", price: "5" });
    expect(await conflictsOf(a)).toEqual([]);
  });

  test("an entry that two nodes restore is not duplicated, keeps its references, and counts each increment once", async () => {
    await begin({ attributes: { hits: { merge: "counter" }, of: { reference: true } } });
    const uuid = await a.replica.create({ hits: 7, name: "Anna" });
    await shared({ of: uuid });
    await apart<unknown>([a, modified(uuid, { town: "Oslo" })], [b, deleting(uuid)]);
    await heal(nodes);
    const { id } = await conflictOf(a, "deletion");
    expect(await apart([a, restoring(id)], [b, restoring(id)])).toEqual([uuid, uuid]);
    await heal(nodes);
    expect(await conflictsOf(c)).toEqual([]);
    expect((await c.replica.list()).entries.map(({ attributes }) => attributes)).toEqual(
      expect.arrayContaining([{ hits: 7, name: "Anna", town: "Oslo" }, { of: uuid }]),
    );
  });

  test("restoring an entry omits a unique name that is now used by another entry, unless the name is required", async () => {
    await begin({ attributes: { name: { unique: true }, code: { unique: true, required: true } } });
    const [printer] = (await shared({ name: "printer", code: "1" })) as [Uuid];
    await a.replica.delete(printer);
    const other = await a.replica.create({ name: "printer", code: "1" });
    await b.replica.modify(printer, { serial: "X-100" });
    await heal(nodes);
    const { id } = await conflictOf(c, "deletion");
    await restoring(id)(c);
    expect([await shown(c, printer), await shown(c, other)]).toEqual([
      { serial: "X-100", code: "1" },
      { name: "printer", code: "1" },
    ]);
    expect(await conflictOf(c, "unique")).toMatchObject({ attribute: "code", losers: [{ uuid: printer }] });
  });

  test("an entry that was created twice is restored as one entry, with the conflicts that it had", async () => {
    await begin({ attributes: { visits: { merge: "counter" } } });
    const uuid = "3f2b8c1e-9d4a-4e6f-8a7b-5c0d1e2f3a4b" as Uuid;
    await apart(
      [a, created({ name: "Shop", hours: "9 to 5", visits: 1 }, uuid)],
      [b, created({ name: "Corner shop", phone: "555 0100", visits: 2 }, uuid)],
    );
    await heal(nodes);
    const earlier = await conflictsOf(a);
    await apart<unknown>([a, deleting(uuid)], [c, modified(uuid, { note: "closed on Monday" })]);
    const seen = await shown(c, uuid);
    await heal(nodes);
    const { id, losers } = only(await conflictsOf(b));
    expect(losers).toMatchObject([{ uuid, attributes: seen }]);
    expect((await b.replica.conflicts({ uuid })).conflicts.map((one) => one.id)).toEqual([id]);
    await restoring(id)(b);
    await heal(nodes);
    expect(await shown(a, uuid)).toEqual(seen);
    expect(await conflictsOf(a)).toEqual(earlier);
  });
});

describe("contradictory resolutions", () => {
  test("the later of two contradictory resolutions for a set element wins", async () => {
    await begin({ attributes: { aliases: { merge: "set", unique: true } } });
    const uuids = (await apart([a, created({ aliases: ["x"] })], [b, created({ aliases: ["x"] })])) as Uuid[];
    await heal(nodes);
    const { id } = await conflictOf(a, "unique");
    await apart(
      [a, ({ replica }) => replica.resolveConflict(id, { action: "keep-winner" })],
      [b, ({ replica }) => replica.resolveConflict(id, { action: "keep-loser" })],
    );
    await heal(nodes);
    expect(await Promise.all(uuids.map((uuid) => shown(c, uuid)))).toEqual([{}, { aliases: ["x"] }]);
  });
});

describe("conflicts with the same cause", () => {
  const kinds = defineKinds({
    product: { name: { type: "string", required: true } },
    order: { product: { reference: "product", required: true }, gift: { reference: "product" } },
  });

  test("one call resolves the conflicts for all references to a deleted product, without removing the references", async () => {
    await begin({ kinds });
    const [tea, milk] = (await shared({ kind: "product", name: "Tea" }, { kind: "product", name: "Milk" })) as [
      Uuid,
      Uuid,
    ];
    const gifts = [milk, tea, tea, tea, tea];
    await shared(...gifts.map((gift) => ({ kind: "order", product: tea, gift })));
    for (const uuid of [tea, milk]) await b.replica.delete(uuid);
    await heal(nodes);
    const before = (await c.replica.list()).entries.map(({ attributes }) => attributes);
    const causes = (await conflictsOf(c)).map(({ cause }) => cause);
    expect(new Set(causes)).toEqual(new Set([`reference.${tea}`, `reference.${milk}`]));
    expect((await c.replica.conflicts({ cause: `reference.${tea}` })).conflicts).toHaveLength(9);
    await c.replica.resolveConflict(`reference.${tea}`, { action: "keep-winner" });
    await heal(nodes);
    expect((await conflictsOf(a)).map(({ cause }) => cause)).toEqual([`reference.${milk}`]);
    expect((await a.replica.list()).entries.map(({ attributes }) => attributes)).toEqual(before);
  });

  test("conflicts caused by the same transaction are reported with the same cause", async () => {
    await begin({});
    const uuids = await shared({ price: "1" }, { price: "1" }, { price: "1" });
    const priced = (price: string) => (node: TestNode) =>
      node.replica.transact(async (transaction) => {
        for (const uuid of uuids) await transaction.modify(uuid, { price });
      });
    await apart<unknown>([a, priced("2")], [b, priced("3")]);
    await heal(nodes);
    const [cause, ...others] = new Set((await conflictsOf(a)).map((conflict) => conflict.cause));
    expect(others).toEqual([]);
    await a.replica.resolveConflict(cause as string, { action: "keep-loser" });
    await heal(nodes);
    expect(await conflictsOf(c)).toEqual([]);
    for (const uuid of uuids) expect(await shown(c, uuid)).toEqual({ price: "2" });
  });
});
