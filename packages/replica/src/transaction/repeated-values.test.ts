import type { Uuid } from "@concordat/crdt";
import { afterEach, describe, expect, it } from "vitest";
import type { AttributeChanges, Attributes, Replica, ReplicaOptions } from "../index.js";
import { max } from "../testing/custom-merge-types.js";
import { closeAll, expectConverged, heal, restart, SCHEMA, type TestNode, topology } from "../testing/test-topology.js";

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

describe("modify", () => {
  it.each(OPPOSITES)("lets the %s win over an earlier write that has not arrived", async (_, start, earlier, later) => {
    const [a, b, uuid] = await pairWith({ name: "ann", ...start });
    await a.replica.modify(uuid, earlier);
    await b.replica.modify(uuid, later);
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
    await passes(b).modify(uuid, later);
    await heal(nodes);
    expect((await a.replica.get(uuid))?.attributes).toEqual({ kind: "pass", data: { remove: [1] } });
  });

  it("keeps the entry's earlier claim to a unique value", async () => {
    const [a, b, uuid] = await pairWith({ name: "ann" }, { attributes: { name: { unique: true } } });
    await b.replica.modify(uuid, { name: "bob" });
    a.clock.advance(2_000);
    const other = await a.replica.create({ name: "bob" });
    b.clock.advance(2_000);
    await b.replica.modify(uuid, { name: "bob" });
    await heal(nodes);
    expect((await a.replica.get(uuid))?.attributes).toEqual({ name: "bob" });
    expect((await a.replica.get(other))?.attributes).toEqual({});
    await expectConverged(nodes);
  });

  it("applies several calls of one transaction in order", async () => {
    const [a, , uuid] = await pairWith({ tags: ["x"], flag: true });
    await a.replica.transact(async (transaction) => {
      await transaction.modify(uuid, { tags: { add: ["x"], remove: ["x", "y"] }, flag: true });
      await transaction.modify(uuid, { tags: { add: ["y"] }, flag: false });
      await transaction.modify(uuid, { flag: false });
    });
    await heal(nodes);
    expect((await a.replica.get(uuid))?.attributes).toEqual({ tags: ["x", "y"], flag: false });
    await expectConverged(nodes);
  });

  it.each<AttributeChanges>([
    { tags: ["x"] },
    { tags: { add: [] } },
    { settings: { k: 1 } },
    { hits: 1 },
    { hits: { increment: 0 } },
    { score: 1 },
  ])("stores nothing for %o", async (changes) => {
    const attributes = { ...SCHEMA, score: { merge: max } };
    const [a, , uuid] = await pairWith({ tags: ["x"], settings: { k: 1 }, hits: 1, score: 1 }, { attributes });
    const token = a.replica.token();
    await a.replica.modify(uuid, changes);
    expect(a.replica.token()).toBe(token);
  });

  it("stores nothing for a whole set or map whose merge type only other nodes declare", async () => {
    const [, b, uuid] = await pairWith({ tags: ["x"], settings: { k: 1 } });
    await restart(b, { attributes: {} });
    const token = b.replica.token();
    await b.replica.modify(uuid, { tags: ["x"], settings: { k: 1 } });
    expect(b.replica.token()).toBe(token);
  });

  it("stores nothing for an unedited value with seen, and rejects the former option always", async () => {
    const [a, , uuid] = await pairWith({ name: "ann" });
    const token = a.replica.token();
    await a.replica.modify(uuid, { name: "ann" }, { seen: { name: "ann" } });
    await expect(a.replica.modify(uuid, { name: "ann" }, { always: true } as never)).rejects.toThrow("always");
    expect(a.replica.token()).toBe(token);
  });
});

describe("a repeated value", () => {
  it.each<readonly [AttributeChanges, AttributeChanges]>([
    [{ name: "bob" }, { name: "cy" }],
    [{ name: undefined }, { name: "cy" }],
    [{ settings: { set: { k: 1 } } }, { settings: { set: { k: 2 } } }],
  ])("does not resolve the conflict of %o with %o", async (earlier, later) => {
    const [a, b, uuid] = await pairWith({ name: "ann" });
    await a.replica.modify(uuid, earlier);
    await b.replica.modify(uuid, later);
    await heal(nodes);
    await a.replica.modify(uuid, later);
    expect((await a.replica.conflicts()).conflicts).toHaveLength(1);
  });

  it("does not pass a composite key to a duplicate", async () => {
    const kinds = { seat: { row: { type: "string" }, place: { type: "integer", uniqueWith: ["row"] } } } as const;
    const [a, b] = await pairWith({ kind: "seat" }, { kinds, attributes: {} });
    const seat = { kind: "seat", row: "A", place: 1 };
    const [first] = [await a.replica.create(seat), await b.replica.create(seat)];
    await heal(nodes);
    await a.replica.modify(first, seat);
    expect((await a.replica.conflicts()).conflicts).toMatchObject([{ kind: "unique", winner: { uuid: first } }]);
  });

  it("does not block the revert of the write before it", async () => {
    const [{ replica }, , uuid] = await pairWith({ price: 480, tags: ["x"] }, { history: true });
    const mistake = { price: 0, tags: { remove: ["x"] } };
    const { transactionId = "" } = await replica.transact((transaction) => transaction.modify(uuid, mistake));
    await replica.modify(uuid, mistake);
    await replica.revert({ transactions: [transactionId] });
    expect((await replica.get(uuid))?.attributes).toEqual({ price: 480, tags: ["x"] });
  });

  it.each(OPPOSITES)("is no change for readers on either node: %s", async (_, start, __, repeat) => {
    const [a, b, uuid] = await pairWith({ name: "ann", ...start });
    const readers = nodes.map(({ replica }) => ({
      replica,
      after: replica.changes().position,
      live: replica.live({})[Symbol.asyncIterator](),
    }));
    for (const { live } of readers) await live.next();
    await a.replica.modify(uuid, repeat);
    await b.replica.modify(uuid, repeat);
    await heal(nodes);
    const marker = await a.replica.create({ name: "marker" });
    await heal(nodes);
    for (const { after, live, replica } of readers) {
      expect(await changedSince(replica, after)).toEqual([marker]);
      expect((await live.next()).value).toMatchObject({ added: [{ uuid: marker }], changed: [] });
      await live.return?.();
    }
  });

  it("leaves the last real change at its position for a reader that is behind", async () => {
    const [a, , uuid] = await pairWith({ name: "ann" });
    const after = a.replica.changes().position;
    await a.replica.modify(uuid, { name: "bob" });
    const other = await a.replica.create({ name: "cy" });
    await a.replica.modify(uuid, { name: "bob" });
    await restart(a);
    await a.replica.modify(uuid, { name: "bob" });
    expect(await changedSince(a.replica, after)).toEqual([uuid, other]);
    await a.replica.modify(uuid, { name: "dan" });
    expect(await changedSince(a.replica, after)).toEqual([other, uuid]);
  });
});

const changedSince = async (replica: Replica, after: string): Promise<(Uuid | undefined)[]> => {
  const uuids: (Uuid | undefined)[] = [];
  for await (const { uuid } of replica.changes({ after, follow: false })) uuids.push(uuid);
  return uuids;
};
