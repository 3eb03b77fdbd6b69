import type { Uuid } from "@concordat/crdt";
import { afterEach, describe, expect, it } from "vitest";
import type { AttributeChanges, Attributes, Replica, ReplicaOptions } from "../index.js";
import { max } from "../testing/custom-merge-types.js";
import { closeAll, expectConverged, heal, restart, SCHEMA, type TestNode, topology } from "../testing/test-topology.js";

const ALWAYS = { always: true };

let nodes: TestNode[] = [];
afterEach(() => closeAll(nodes));

const pairWith = async (
  attributes: Attributes,
  options: Partial<ReplicaOptions> = {},
): Promise<[TestNode, TestNode, Uuid]> => {
  nodes = await topology(["a", "b"], options);
  const [a, b] = nodes as [TestNode, TestNode];
  const uuid = await a.replica.create(attributes);
  await heal(nodes);
  b.clock.advance(1_000);
  return [a, b, uuid];
};

const OPPOSITES: readonly (readonly [string, Attributes, earlier: AttributeChanges, later: AttributeChanges])[] = [
  ["removal of an element", { tags: ["x"] }, { tags: { add: ["y"] } }, { tags: { remove: ["y"] } }],
  ["removal from a set that does not exist", {}, { tags: { add: ["y"] } }, { tags: { remove: ["y"] } }],
  ["addition of an element", { tags: ["x"] }, { tags: { remove: ["x"] } }, { tags: { add: ["x"] } }],
  ["removal of a key", { settings: { j: 1 } }, { settings: { set: { k: 1 } } }, { settings: { remove: ["k"] } }],
  ["assignment of a key", { settings: { k: 1 } }, { settings: { set: { k: 2 } } }, { settings: { set: { k: 1 } } }],
  ["assignment of a register", { disabled: true }, { disabled: false }, { disabled: true }],
  ["removal of a register", {}, { hash: "old" }, { hash: undefined }],
];

describe("modify with always", () => {
  it.each(OPPOSITES)("lets the %s win over an earlier write that has not arrived", async (_, start, earlier, later) => {
    const [a, b, uuid] = await pairWith({ name: "ann", ...start });
    await a.replica.modify(uuid, earlier);
    const token = b.replica.token();
    await b.replica.modify(uuid, later);
    expect(b.replica.token(), "by default, nothing is stored").toBe(token);
    await b.replica.modify(uuid, later, ALWAYS);
    await heal(nodes);
    expect((await a.replica.get(uuid))?.attributes).toEqual({ name: "ann", ...start });
    await expectConverged(nodes);
  });

  it("stores the normalized elements and the JSON values of a kind", async () => {
    const kinds = { pass: { days: { merge: "set", type: "date" }, data: { type: "json" } } } as const;
    const [a, b, uuid] = await pairWith({ kind: "pass", data: { remove: [1] } }, { kinds, attributes: {} });
    const passes = ({ replica }: TestNode) => (replica as unknown as { kinds: { pass: Replica } }).kinds.pass;
    await passes(a).modify(uuid, { days: { add: [new Date("2030-01-01T00:00:00Z")] }, data: 1 });
    const later = { days: { remove: ["2030-01-01T01:00:00+01:00"] }, data: { remove: [1] } };
    await passes(b).modify(uuid, later, ALWAYS);
    await heal(nodes);
    expect((await a.replica.get(uuid))?.attributes).toEqual({ kind: "pass", data: { remove: [1] } });
  });

  it("keeps the entry's earlier claim to a unique value", async () => {
    const [a, b, uuid] = await pairWith({ name: "ann" }, { attributes: { name: { unique: true } } });
    await b.replica.modify(uuid, { name: "bob" });
    a.clock.advance(2_000);
    const other = await a.replica.create({ name: "bob" });
    b.clock.advance(2_000);
    await b.replica.modify(uuid, { name: "bob" }, ALWAYS);
    await heal(nodes);
    expect((await a.replica.get(uuid))?.attributes).toEqual({ name: "bob" });
    expect((await a.replica.get(other))?.attributes).toEqual({});
    await expectConverged(nodes);
  });

  it("applies several calls of one transaction in order", async () => {
    const [a, , uuid] = await pairWith({ tags: ["x"], flag: true });
    await a.replica.transact(async (transaction) => {
      await transaction.modify(uuid, { tags: { add: ["x"], remove: ["x", "y"] }, flag: true }, ALWAYS);
      await transaction.modify(uuid, { tags: { add: ["y"] }, flag: false });
      await transaction.modify(uuid, { flag: false }, ALWAYS);
    });
    await heal(nodes);
    expect((await a.replica.get(uuid))?.attributes).toEqual({ tags: ["x", "y"], flag: false });
    await expectConverged(nodes);
  });

  it.each<AttributeChanges>([
    { tags: ["x"] },
    { tags: undefined },
    { settings: { k: 1 } },
    { settings: undefined },
    { hits: 1 },
    { hits: { increment: 1 } },
    { hits: undefined },
    { score: 1 },
  ])("rejects %o, and writes nothing", async (changes) => {
    const attributes = { ...SCHEMA, score: { merge: max } };
    const [a, , uuid] = await pairWith({ tags: ["x"], settings: { k: 1 }, hits: 1, score: 1 }, { attributes });
    const token = a.replica.token();
    await expect(a.replica.modify(uuid, { name: "ann", ...changes }, ALWAYS)).rejects.toMatchObject({
      code: "invalid_change",
      message: expect.stringContaining("always"),
    });
    expect(a.replica.token()).toBe(token);
  });

  it.each<AttributeChanges>([{ tags: undefined }, { tags: ["x"] }, { settings: { k: 1 } }, { hits: 1 }])(
    "rejects %o on a node that stores the attribute, but does not declare its merge type",
    async (changes) => {
      const [, b, uuid] = await pairWith({ tags: ["x"], settings: { k: 1 }, hits: 1 });
      await restart(b, { attributes: {} });
      await expect(b.replica.modify(uuid, changes, ALWAYS)).rejects.toMatchObject({ code: "invalid_change" });
      await b.replica.modify(uuid, { tags: { remove: ["y"] }, name: "ann" }, ALWAYS);
    },
  );

  it.each([
    [{ always: true, seen: { name: "ann" } }, "invalid_change"],
    [{ always: "false" as never }, "invalid_argument"],
  ])("rejects %o", async (options, code) => {
    const [a, , uuid] = await pairWith({ name: "ann" });
    await expect(a.replica.modify(uuid, { name: "bob" }, options)).rejects.toMatchObject({ code });
  });
});
