// These tests cover composite unique keys (`uniqueWith`), and the UUIDs that `save` derives from keys.

import { memoryStorage } from "@concordat/storage";
import { afterEach, describe, expect, test } from "vitest";
import { outcomeOf } from "../api/failed-outcome.js";
import { defineKinds, domainRules, type Kinds, openReplica } from "../index.js";
import { kindsAt } from "../testing/kinds.js";
import { eventually } from "../testing/links.js";
import { manualClock } from "../testing/manual-clock.js";
import {
  closeAll,
  expectSound,
  heal,
  refreshFrom,
  restart,
  type TestNode,
  testNode,
  topology,
} from "../testing/test-topology.js";

const kinds = defineKinds({
  order: {
    shop: { type: "string" },
    year: { type: "integer", default: 2026 },
    number: { type: "integer", uniqueWith: ["shop", "year"] },
    total: { type: "integer" },
  },
  user: { login: { type: "string", unique: true }, name: { type: "string" } },
  group: { members: { merge: "set", reference: "user" } },
});

const VIOLATION = { code: "unique_violation" };

let nodes: TestNode[] = [];
afterEach(async () => {
  await expectSound(nodes);
  await closeAll(nodes);
  nodes = [];
});

const cluster = async (declared: Kinds = kinds): Promise<[TestNode, TestNode]> => {
  nodes = await topology(["a", "b"], { attributes: {}, ...{ kinds: declared } });
  return nodes as [TestNode, TestNode];
};

const at = (node: TestNode) => kindsAt<typeof kinds>(node);

describe("uniqueWith", () => {
  test("rejects a duplicate only if all attributes of the key are equal", async () => {
    const { order } = at((await cluster())[0]);
    await order.create({ shop: "north", number: 1 });
    const south = await order.create({ shop: "south", number: 1 });
    await order.create({ shop: "north", year: 2027, number: 1 });
    await expect(order.create({ shop: "north", number: 1 })).rejects.toMatchObject(VIOLATION);
    await expect(order.modify(south, { shop: "north" })).rejects.toThrow('together with "shop" and "year"');
    expect(await order.count({ number: 1 })).toBe(3);
  });

  test("a composite key applies defaults, treats missing parts as equal, and is not enforced if its first part is missing", async () => {
    const { order } = at((await cluster())[0]);
    await order.create({ shop: "north", number: 1 });
    await expect(order.create({ shop: "north", year: 2026, number: 1 })).rejects.toMatchObject(VIOLATION);
    await order.create({ number: 1 });
    await expect(order.create({ number: 1 })).rejects.toMatchObject(VIOLATION);
    for (const _ of [1, 2]) await order.create({ shop: "north" });
  });

  test("rejects a duplicate key that differs only in Unicode normalization", async () => {
    const { order } = at((await cluster())[0]);
    await order.create({ shop: "Zürich".normalize("NFC"), number: 1 });
    await expect(order.create({ shop: "Zürich".normalize("NFD"), number: 1 })).rejects.toMatchObject(VIOLATION);
  });

  test("duplicate keys from two nodes are a conflict until one of them is changed", async () => {
    const [a, b] = await cluster();
    await at(a).order.create({ shop: "north", number: 1 });
    const second = await at(b).order.create({ shop: "north", number: 1 });
    await heal(nodes);
    const { conflicts } = await a.replica.conflicts();
    expect(conflicts).toMatchObject([{ kind: "unique", attribute: "number", losers: [{ value: [1, "north", 2026] }] }]);
    await at(b).order.modify(second, { shop: "south" });
    await heal(nodes);
    expect((await a.replica.conflicts()).conflicts).toEqual([]);
  });

  test("the unique index is rebuilt when the attributes of the key change", async () => {
    const [a] = await cluster();
    for (const shop of ["north", "south"]) await at(a).order.create({ shop, number: 1 });
    await restart(a, { kinds: { order: { ...kinds.order, number: { type: "integer", uniqueWith: ["year"] } } } });
    await eventually(async () => expect((await a.replica.conflicts()).conflicts).toMatchObject([{ kind: "unique" }]));
  });

  test("a daemon enforces a composite key on renamed attributes, and the shared schema lists their declared names", async () => {
    const renamed = {
      order: { store: { type: "string", stored: "shop" }, number: { type: "integer", uniqueWith: ["store"] } },
    } as const;
    const [a] = await cluster(renamed);
    await kindsAt<typeof renamed>(a).order.create({ store: "north", number: 1 });
    const daemon = await testNode("daemon", { attributes: {}, rules: "domain" });
    nodes.push(daemon);
    await refreshFrom(daemon, a);
    await heal(nodes);
    await daemon.replica.create({ kind: "order", shop: "south", number: 1 });
    await expect(daemon.replica.create({ kind: "order", shop: "north", number: 1 })).rejects.toMatchObject(VIOLATION);
    const stated = domainRules(daemon.replica).stated.find(({ attribute }) => attribute === "number");
    expect(stated?.rules.uniqueWith).toEqual(["store"]);
  });

  test("an operator can declare a composite key that includes attributes with no other constraints", async () => {
    const daemon = await testNode("daemon", { attributes: {}, rules: "domain" });
    nodes = [daemon];
    for (const kind of ["order", undefined]) {
      const attribute = kind ? "number" : "code";
      await domainRules(daemon.replica).state({ kind, attribute, rules: { uniqueWith: ["shop"] } });
      await eventually(async () => expect((await daemon.replica.verify()).problems).toEqual([]));
      const create = (shop: string) => daemon.replica.create({ kind: "order", shop, [attribute]: 1 });
      for (const shop of ["north", "south"]) await create(shop);
      await expect(create("north")).rejects.toMatchObject(VIOLATION);
    }
  });

  test("uniqueWith works in the `attributes` option, and after a refresh", async () => {
    const attributes = { number: { uniqueWith: ["shop"] } };
    const [a, b] = [await testNode("a", { attributes }), await testNode("b", { attributes })];
    nodes = [a, b];
    for (const shop of ["north", "south"]) await a.replica.create({ shop, number: 1 });
    await refreshFrom(b, a);
    await expect(b.replica.create({ shop: "north", number: 1 })).rejects.toMatchObject(VIOLATION);
    expect(await b.replica.count({ number: 1 })).toBe(2);
  });

  test.each<[object, string]>([
    [{ uniqueWith: ["shpo"] }, '"shpo", which is not declared'],
    [{ uniqueWith: ["tags"] }, '"tags", which is not a register'],
    [{ uniqueWith: ["number"] }, '"number" twice'],
    [{ uniqueWith: [] }, "non-empty list"],
    [{ uniqueWith: "shop" }, "non-empty list"],
    [{ uniqueWith: ["shop"], unique: true }, "cannot be combined"],
    [{ uniqueWith: ["shop"], default: 1 }, "cannot have a default"],
    [{ uniqueWith: ["shop"], merge: "set" }, "only be declared for a register"],
  ])("rejects the declaration %j", (number, message) => {
    const declared = { order: { shop: {}, tags: { merge: "set" }, number } } as Kinds;
    expect(() => defineKinds(declared as never)).toThrow(message);
  });
});

describe("save", () => {
  test("save finds the entry by its whole composite key, even within a transaction", async () => {
    const [a] = await cluster();
    const { order } = at(a);
    const keys = [{ shop: "north" }, { shop: "south" }, { shop: "north", year: 2027 }, {}];
    const uuids = [];
    for (const key of keys) uuids.push(await order.save({ ...key, number: 1, total: 1 }));
    expect(new Set(uuids).size).toBe(keys.length);
    for (const [index, key] of keys.entries()) expect(await order.save({ ...key, number: 1 })).toBe(uuids[index]);
    expect(await order.save({ shop: "north", year: 2026, number: 1 }, { by: "number" })).toBe(uuids[0]);
    await a.replica.transact(async (transaction) => {
      const staged = (transaction as unknown as { kinds: ReturnType<typeof at> }).kinds.order;
      expect(await staged.save({ shop: "east", number: 1 })).toBe(await staged.save({ shop: "east", number: 1 }));
    });
  });

  test("saving the same key on two nodes creates one entry, even if one node has renamed the attribute", async () => {
    const [a, b] = await cluster();
    const renamed = {
      order: {
        store: { stored: "shop" },
        year: { default: 2026 },
        no: { stored: "number", uniqueWith: ["store", "year"] },
      },
    } as const;
    await restart(b, { kinds: renamed });
    const uuid = await at(a).order.save({ shop: "north", year: 2026, number: 1 });
    expect(await kindsAt<typeof renamed>(b).order.save({ store: "north", no: 1 })).toBe(uuid);
  });

  test("save derives the same UUID from a single attribute as version 0.4.0 does", async () => {
    expect(await at((await cluster())[0]).user.save({ login: "jsmith" })).toBe("4273de95-a34c-4ef3-bd40-462c2a797482");
  });

  test("creates a single entry when two nodes both save a previously deleted key", async () => {
    const [a, b] = await cluster();
    await at(a).user.delete(await at(a).user.save({ login: "jsmith" }));
    await heal(nodes);
    for (const node of [a, b]) await at(node).user.save({ login: "jsmith" });
    await heal(nodes);
    expect(await at(a).user.count()).toBe(1);
  });

  test("references to a purged entry do not resolve to a new entry with the same key", async () => {
    const clock = manualClock();
    const replica = await openReplica({ storage: memoryStorage(), kinds, clock, changelogMaxAgeMs: 1_000 });
    const { group, user } = replica.kinds;
    const john = await user.save({ login: "jsmith", name: "John" });
    await group.create({ members: [john] });
    await user.delete(john);
    clock.advance(86_400_000);
    await replica.announce();
    await outcomeOf(replica.purge());
    expect((await replica.lookup(john)).kind).toBe("absent");
    expect(await user.save({ login: "jsmith", name: "Jane" })).not.toBe(john);
    await replica.close();
  });
});
