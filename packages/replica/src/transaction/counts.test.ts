import type { EntryState, Uuid } from "@concordat/crdt";
import { encodeEntry } from "@concordat/protocol";
import { describe, expect, it, onTestFinished } from "vitest";
import { type AttributeChanges, REMOVE, type Replica, type ReplicaOptions } from "../index.js";
import { closeAll, expectConverged, heal, type TestNode, topology } from "../testing/test-topology.js";
import { ownTransaction } from "./own-transaction.js";

const UUID = "0190b2c4-7d1e-7a30-8c55-3f6e1a9d4b07" as Uuid;

/** Each way leaves a counter of 40. All but the first store that value as a plain number. */
const BEGINNINGS: Readonly<Record<string, (a: TestNode, b: TestNode) => Promise<unknown>>> = {
  "a creation": (a) => a.replica.create({ kind: "page", hits: 40 }, { uuid: UUID }),
  "a creation with again": (a) => a.replica.create({ kind: "page", hits: 40 }, { uuid: UUID, again: true }),
  "a creation with defaults": (a) => a.replica.create({ kind: "page", hits: 40 }, { uuid: UUID, defaults: true }),
  "two creations with again": async (a, b) => {
    for (const { replica } of [a, b]) await replica.create({ kind: "page", hits: 40 }, { uuid: UUID, again: true });
  },
  "a resolved conflict": async (a, b) => {
    await a.replica.create({ kind: "page", hits: 0 }, { uuid: UUID });
    await heal([a, b]);
    for (const { replica } of [a, b]) await replica.modify(UUID, { hits: 40 });
    await heal([a, b]);
    const [conflict] = (await a.replica.conflicts()).conflicts;
    await a.replica.resolveConflict(conflict?.id as string, { action: "keep-winner" });
  },
  "a removal in two creations": async (a, b) => {
    for (const { replica } of [a, b]) await replica.create({ kind: "page", hits: 7 }, { uuid: UUID, again: true });
    await heal([a, b]);
    for (const hits of [REMOVE, { increment: 40 }]) await a.replica.modify(UUID, { hits });
  },
};

const setUp = async (beginning = "a creation", options: Partial<ReplicaOptions> = {}) => {
  const nodes = await topology(["a", "b"], options);
  onTestFinished(() => closeAll(nodes));
  const [a, b] = nodes as [TestNode, TestNode];
  await BEGINNINGS[beginning]?.(a, b);
  await heal(nodes);
  const write = async ({ replica }: TestNode, ...changes: AttributeChanges["hits"][]): Promise<void> => {
    for (const hits of changes) {
      for (const { clock } of nodes) clock.advance(1_000);
      await replica.modify(UUID, { hits });
    }
  };
  const meet = async () => {
    await heal(nodes);
    await expectConverged(nodes);
    const { conflicts } = await a.replica.conflicts();
    return { hits: (await a.replica.get(UUID))?.attributes.hits, conflicts: conflicts.length };
  };
  return { a, b, write, meet };
};

const isStored = async (replica: Replica, write: () => Promise<unknown>): Promise<boolean> => {
  const token = replica.token();
  await write();
  return replica.token() !== token;
};

const SETTINGS: Readonly<Record<string, Partial<ReplicaOptions>>> = {
  "a schema and the history": { history: true },
  "kinds and no history": { history: false, attributes: {}, kinds: { page: { hits: { merge: "counter" } } } },
};

describe.each(Object.keys(BEGINNINGS).flatMap((one) => Object.keys(SETTINGS).map((other) => [one, other] as const)))(
  "after %s, with %s",
  (beginning, settings) => {
    it.each([{ count: 50 }, 50])(
      "a confirmation as %o conflicts with a count that missed a delivery",
      async (count) => {
        const { a, b, write, meet } = await setUp(beginning, SETTINGS[settings]);
        await write(a, { increment: 10 }, count);
        await write(b, count);
        expect(await meet()).toEqual({ hits: 60, conflicts: 1 });
        await write(a, { count: 50 });
        expect(await meet()).toEqual({ hits: 50, conflicts: 0 });
      },
    );

    it("equal counts conflict if only one of them has seen a sale", async () => {
      const { a, b, write, meet } = await setUp(beginning, SETTINGS[settings]);
      await write(a, { increment: -3 }, { count: 30 });
      await write(b, { count: 30 });
      expect((await meet()).conflicts).toBe(1);
    });

    it("two confirmations agree, and keep a later sale", async () => {
      const { a, b, write, meet } = await setUp(beginning, SETTINGS[settings]);
      await write(a, { count: 40 }, { increment: -1 });
      await write(b, { count: 40 });
      expect(await meet()).toEqual({ hits: 39, conflicts: 0 });
    });

    it("two nodes that confirm the stock after every change come to rest", async () => {
      const { a, b, write, meet } = await setUp(beginning, SETTINGS[settings]);
      await write(a, { increment: 2 }, { increment: -2 });
      const confirm = (node: TestNode) => isStored(node.replica, () => write(node, { count: 40 }));
      for (const expected of [true, false]) {
        await meet();
        expect([await confirm(a), await confirm(b)]).toEqual([expected, expected]);
      }
    });
  },
);

it("a count ends a conflict by confirming the visible value", async () => {
  const { a, b, write, meet } = await setUp();
  for (const node of [a, b]) await write(node, { count: 45 });
  expect(await meet()).toEqual({ hits: 50, conflicts: 1 });
  await write(a, { count: 50 });
  expect(await meet()).toEqual({ hits: 50, conflicts: 0 });
});

it("a count is stored even if its object has an undefined increment", async () => {
  const { a, b, write, meet } = await setUp();
  const count = { count: 50, increment: undefined };
  await write(a, { increment: 10 }, count);
  await write(b, count);
  expect(await meet()).toEqual({ hits: 60, conflicts: 1 });
});

it("an entry does not grow with each count", async () => {
  const { a, write } = await setUp();
  const sizeAfter = async (rounds: number): Promise<number> => {
    for (let round = 0; round < rounds; round += 1) await write(a, { increment: 1 }, { increment: -1 }, { count: 40 });
    const { result } = await a.replica.transact((tx) => ownTransaction(tx).stateOf(UUID));
    return encodeEntry(result as EntryState, () => 0).length;
  };
  const first = await sizeAfter(1);
  expect((await sizeAfter(50)) - first).toBeLessThan(10);
});

it("any other unchanged number stores nothing", async () => {
  const { replica } = (await setUp()).a;
  const writes = [
    () => replica.modify(UUID, { hits: 40, tags: [] }),
    () => replica.modify(UUID, { hits: 40 }, { seen: { hits: 40 } }),
    () => replica.transact((tx) => tx.put(UUID, { kind: "page", hits: 40 })),
  ];
  for (const write of writes) expect(await isStored(replica, write)).toBe(false);
  expect(await isStored(replica, () => replica.modify(UUID, { hits: { count: 40 } }, { seen: { hits: 40 } }))).toBe(
    true,
  );
});

it("a form's count keeps the sales since its read, and is rejected after a confirmation", async () => {
  const { a, write, meet } = await setUp();
  const read = async () => (await a.replica.get(UUID))?.attributes;
  const [seen, save] = [
    await read(),
    (count: number, seen = {}) => a.replica.modify(UUID, { hits: { count } }, { seen }),
  ];
  await write(a, { increment: -1 });
  await save(40, seen);
  expect((await meet()).hits).toBe(39);
  const later = await read();
  await write(a, { increment: 11 }, { count: 50 });
  await expect(save(49, later)).rejects.toMatchObject({ code: "version_mismatch" });
  await save(50, later);
  await save(48);
  expect(await meet()).toEqual({ hits: 48, conflicts: 0 });
});

it("rejects a malformed count, and stores it as a value in a register", async () => {
  const { replica } = (await setUp()).a;
  for (const hits of [{ count: 1.5 }, { count: "3" }, { count: 1, increment: 1 }])
    await expect(replica.modify(UUID, { hits })).rejects.toMatchObject({ code: "invalid_change" });
  await replica.modify(UUID, { summary: { count: 3 } });
  expect((await replica.get(UUID))?.attributes).toEqual({ kind: "page", hits: 40, summary: { count: 3 } });
});
