// Many photos name a person without belonging to that person. A write to the person must not keep them in memory.
import type { Uuid } from "@concordat/crdt";
import { expect, onTestFinished, test, vi } from "vitest";
import { MemoryBudget } from "../batch/memory-budget.js";
import { WriteBatch } from "../batch/write-batch.js";
import { defineKinds, type Replica } from "../index.js";
import { closeAll, testNode } from "../testing/test-topology.js";
import { outlineEffects } from "../transaction/client-writes.js";

const kinds = defineKinds({
  person: { area: { type: "string", index: true, fixed: false } },
  badge: { person: { reference: "person", belongs: "cascade" }, code: { type: "string", unique: true } },
  photo: { takenBy: { reference: "person" }, image: { type: "bytes" } },
});

const image = new Uint8Array(20_000);
const PHOTO_COUNT = 50;

const openStudio = async () => {
  const node = await testNode("node", { kinds, attributes: {}, area: "area", history: true });
  onTestFinished(() => closeAll([node]));
  const { replica } = node;
  const created = await replica.transact((transaction) => transaction.create({ kind: "person", area: "north" }));
  const person = created.result;
  for (let at = 0; at < PHOTO_COUNT; at += 1) await replica.create({ kind: "photo", takenBy: person, image });
  const badge = await replica.create({ kind: "badge", person, code: "b1" });
  const loaded = vi.spyOn(MemoryBudget.prototype, "addLoaded");
  const commit = vi.spyOn(WriteBatch.prototype, "commit");
  onTestFinished(() => void vi.restoreAllMocks());
  return {
    badge,
    creation: created.transactionId as string,
    person,
    replica,
    budgetedBytes: (): number => loaded.mock.calls.reduce((sum, [bytes]) => sum + bytes, 0),
    batchBytes: (): number => Math.max(...(commit.mock.contexts as WriteBatch[]).map((one) => one.loadedBytes)),
  };
};

type Write = (replica: Replica, person: Uuid) => Promise<unknown>;

const DELETIONS: Record<string, Write> = {
  "a deletion": (replica, person) => replica.delete(person),
  "a deletion that is followed by a read": (replica, person) =>
    replica.transact(async (transaction) => {
      await transaction.delete(person);
      await transaction.get(person);
    }),
};

test.for(Object.entries(DELETIONS))("%s pays only for the children", async ([, write]) => {
  const { badge, budgetedBytes, person, replica } = await openStudio();
  await write(replica, person);
  expect(budgetedBytes()).toBeLessThan(image.length);
  expect(await replica.get(badge)).toBeUndefined();
  expect((await replica.list()).entries).toHaveLength(PHOTO_COUNT);
});

const MOVES: Record<string, Write> = {
  "a move": (replica, person) => replica.modify(person, { area: "south" }),
  "a move that is followed by a read": (replica, person) =>
    replica.transact(async (transaction) => {
      await transaction.modify(person, { area: "south" });
      await transaction.get(person);
    }),
  "a device's move": (replica, person) =>
    replica.transact(async (transaction) => {
      await transaction.modify(person, { area: "south" });
      await outlineEffects(transaction, "area");
    }),
};

test.for(Object.entries(MOVES))("%s loads only the children", async ([, write]) => {
  const { badge, batchBytes, person, replica } = await openStudio();
  await write(replica, person);
  expect(batchBytes()).toBeLessThan(image.length);
  expect((await replica.get(badge))?.attributes.area).toBe("south");
});

test("the revert of a creation does not pay for the entries that block it", async () => {
  const { budgetedBytes, creation, person, replica } = await openStudio();
  await replica.revert({ transactions: [creation] });
  expect(budgetedBytes()).toBeLessThan(image.length);
  expect(await replica.get(person)).toBeDefined();
});
