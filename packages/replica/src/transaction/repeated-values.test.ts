import type { Uuid } from "@concordat/crdt";
import { afterEach, describe, expect, it } from "vitest";
import { outcomeOf } from "../api/failed-outcome.js";
import { type AttributeChanges, type Attributes, REMOVE, type Replica, type ReplicaOptions } from "../index.js";
import { backupOf } from "../testing/backups.js";
import { max } from "../testing/custom-merge-types.js";
import { closeAll, expectConverged, heal, restart, SCHEMA, type TestNode, topology } from "../testing/test-topology.js";
import { conflictsOf, duplicates } from "../testing/views.js";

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
  ["removal of a register", {}, { hash: "old" }, { hash: REMOVE }],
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
    expect(await duplicates(a)).toEqual([other]);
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
    { hits: 1, tags: ["x"] },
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

  it("is not assumed if one transaction has deleted the entry and created it with the same value", async () => {
    const [{ replica }, , uuid] = await pairWith({ name: "ann" }, { history: true });
    await replica.transact(async (transaction) => {
      await transaction.delete(uuid);
      await transaction.create({ name: "ann" }, { uuid, again: true });
    });
    const at = await replica.announce();
    await replica.modify(uuid, { price: 1 });
    expect((await replica.get(uuid, { at }))?.attributes).toEqual({ name: "ann" });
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

  it("is accepted, and is no change for readers, in duplicates and in a reference to a deleted entry", async () => {
    const kinds = { user: { name: { type: "string", unique: true }, boss: { reference: "user" } } } as const;
    const [a, b, boss] = await pairWith({ kind: "user" }, { kinds, attributes: {} });
    const values = { kind: "user", name: "ann", boss };
    const first = await a.replica.create(values);
    await b.replica.delete(boss);
    const second = await b.replica.create({ kind: "user", name: "ann" });
    await heal(nodes);
    const [after, conflicts] = [a.replica.changes().position, await conflictsOf(a)];
    await a.replica.modify(first, values);
    await b.replica.modify(second, { name: "ann" });
    await heal(nodes);
    expect(await changedSince(a.replica, after)).toEqual([]);
    expect((await conflictsOf(a)).map(({ id }) => id)).toEqual(conflicts.map(({ id }) => id));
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

const DISPUTES: readonly (readonly [string, loser: AttributeChanges, winner: AttributeChanges])[] = [
  ["two values", { name: "bob" }, { name: "cy" }],
  ["a removal that has lost", { name: REMOVE }, { name: "cy" }],
  ["a removal that has won", { name: "bob" }, { name: REMOVE }],
  ["two values of a key", { settings: { set: { k: "bob" } } }, { settings: { set: { k: "cy" } } }],
  ["the removal of a key that has won", { settings: { set: { k: "bob" } } }, { settings: { remove: ["k"] } }],
];

describe.each(["once", "twice"])("a repeated value in an entry that was created %s", (created) => {
  /** Lets the first node's write lose to that of the second node. */
  const dispute = async (loser: AttributeChanges, winner: AttributeChanges) => {
    nodes = await topology(["a", "b"]);
    const [a, b] = nodes as [TestNode, TestNode];
    const uuid = "00000000-0000-4000-8000-000000000001" as Uuid;
    const start = { name: "ann", settings: { j: 1, k: "ann" } };
    for (const { replica } of created === "once" ? [a] : nodes) await replica.create(start, { uuid });
    await heal(nodes);
    const write = (node: TestNode, changes: AttributeChanges) => {
      pass(1_000);
      return node.replica.modify(uuid, changes);
    };
    await write(a, loser);
    await write(b, winner);
    await heal(nodes);
    const read = async ({ replica }: TestNode) => {
      const { conflicts } = await replica.conflicts();
      const losers = conflicts.map(({ id, losers }) => [id, losers.map(({ value }) => value)]);
      return { attributes: (await replica.get(uuid))?.attributes, losers };
    };
    const disputed = await read(a);
    const expectUnchanged = async (): Promise<void> => {
      await heal(nodes);
      for (const node of nodes) expect(await read(node), node.name).toEqual(disputed);
      await expectConverged(nodes);
    };
    return { a, b, disputed, expectUnchanged, read, write };
  };

  it.each(DISPUTES)("keeps the conflict of %s on any node, and after the purge", async (_, loser, winner) => {
    const { a, b, expectUnchanged, write } = await dispute(loser, winner);
    const after = b.replica.changes().position;
    for (const writers of [[a], [b], [a, b], [a, a]]) {
      for (const node of writers) await write(node, winner);
      await expectUnchanged();
    }
    expect(await changedSince(b.replica, after)).toEqual([]);
    await purge();
    await expectUnchanged();
  });

  it.each(DISPUTES)("wins over an earlier write during the conflict of %s", async (_, loser, winner) => {
    const { a, b, disputed, read, write } = await dispute(loser, winner);
    await write(b, loser);
    await write(a, winner);
    await heal(nodes);
    await heal(nodes);
    const { attributes, losers } = await read(b);
    expect(attributes).toEqual(disputed.attributes);
    expect(losers).toEqual(expect.arrayContaining(disputed.losers));
  });

  it.each(DISPUTES)("lets a resolution end the conflict of %s, and erase the loser", async (_, loser, winner) => {
    const { a, b, disputed, read, write } = await dispute(loser, winner);
    await write(a, winner);
    await purge();
    for (const { id } of (await b.replica.conflicts()).conflicts)
      await b.replica.resolveConflict(id, { action: "keep-winner" });
    await purge();
    expect(await read(a)).toEqual({ ...disputed, losers: [] });
    expect(await isStored(a, "bob")).toBe(false);
  });

  it.each(DISPUTES)("lets a new value end the conflict of %s", async (_, loser, winner) => {
    const { a, read, write } = await dispute(loser, winner);
    await write(a, winner);
    await write(a, { name: "dan", settings: { set: { k: "dan" } } });
    expect((await read(a)).losers).toEqual([]);
    expect(await isStored(a, "bob")).toBe(false);
  });
});

describe("a repeated element of a unique set", () => {
  const attributes = { mails: { merge: "set", unique: true } } as const;

  it("keeps its own claim, next to the other elements of the same write", async () => {
    const [a, b, uuid] = await pairWith({ mails: ["early 1", "early 2"] }, { attributes });
    const other = await b.replica.create({ mails: ["late", "new"] });
    a.clock.advance(2_000);
    await a.replica.modify(uuid, { mails: { add: ["late"] } });
    await b.replica.modify(uuid, { mails: { remove: ["early 1", "early 2"] } });
    pass(2_000);
    await b.replica.modify(other, { mails: { add: ["early 1", "early 2"] } });
    pass(2_000);
    await a.replica.modify(uuid, { mails: { add: ["early 1", "early 2", "late", "new"] } });
    await heal(nodes);
    const owners = (await conflictsOf(a)).map(({ winner }) => [winner?.value, winner?.uuid]);
    expect(Object.fromEntries(owners)).toEqual({ "early 1": uuid, "early 2": uuid, late: other, new: other });
  });

  it.each<readonly [string, (a: Replica, b: Replica, uuid: Uuid) => Promise<unknown>]>([
    ["put", (a, _, uuid) => a.transact((transaction) => transaction.put(uuid, {}))],
    ["a concurrent write", (_, b, uuid) => b.modify(uuid, { mails: { remove: ["secret"] } })],
  ])("is erased after %s has removed it", async (_, remove) => {
    const [a, b, uuid] = await pairWith({ mails: ["secret", "other"] }, { attributes });
    await a.replica.modify(uuid, { mails: { add: ["secret", "new"] } });
    pass(1_000);
    await remove(a.replica, b.replica, uuid);
    await purge();
    expect(await isStored(a, "secret")).toBe(false);
  });
});

const pass = (ms: number): void => {
  for (const { clock } of nodes) clock.micros += ms * 1_000;
};

const purge = async (): Promise<void> => {
  await heal(nodes);
  await heal(nodes);
  pass(30 * 86_400_000);
  await heal(nodes);
  for (const { replica } of nodes) await outcomeOf(replica.purge());
};

const isStored = async (node: TestNode, text: string): Promise<boolean> =>
  Buffer.from(await backupOf(node)).includes(text);

const changedSince = async (replica: Replica, after: string): Promise<(Uuid | undefined)[]> => {
  const uuids: (Uuid | undefined)[] = [];
  for await (const { uuid } of replica.changes({ after, follow: false })) uuids.push(uuid);
  return uuids;
};
