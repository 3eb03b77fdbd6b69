// Tests that several writes to one attribute have the same result in one transaction as in separate transactions.
// All of a transaction's writes share one change ID, so the stored state cannot tell their order.
import { isDeepStrictEqual } from "node:util";
import type { Uuid } from "@concordat/crdt";
import { memoryStorage } from "@concordat/storage";
import { expect, onTestFinished, test } from "vitest";
import { type AttributeChange, openReplica, REMOVE } from "../index.js";

const TYPES = [
  { merge: "set", first: ["old"], writes: [{ add: ["a"] }, { remove: ["a", "old"] }, ["a"], ["b"], REMOVE] },
  { merge: "map", first: { old: 0 }, writes: [{ set: { a: 1 } }, { remove: ["a", "old"] }, { a: 2 }, REMOVE] },
  { merge: "counter", first: 100, writes: [{ increment: 1 }, 10, 0, REMOVE] },
] as const;

/** What happens to the attribute's merge type between its first value and the writes. */
const HISTORIES = ["is unchanged", "is new", "is new and does not fit the value", "was removed"] as const;

const cases = TYPES.flatMap((type) =>
  HISTORIES.flatMap((history) => ["new", "recreated"].map((entry) => ({ ...type, history, entry }))),
);

for (const { entry, first, history, merge, writes } of cases)
  test(`a transaction applies its writes in order to a ${entry} entry, if the type ${merge} ${history}`, async () => {
    const db = await openReplica({ storage: memoryStorage() });
    onTestFinished(() => db.close());
    const [declared, isRemoved] = [{ value: { merge } }, history === "was removed"];
    const attributes = { name: "Anna", value: history.includes("does not fit") ? "text" : first };
    const create = async () => {
      const uuid = await db.create(attributes);
      if (entry === "new") return uuid;
      await db.delete(uuid);
      return db.create(attributes, { uuid, again: true });
    };
    // A removed counter may read as 0.
    const read = async (uuid: Uuid) => (await db.get(uuid))?.attributes.value ?? (merge === "counter" ? 0 : undefined);

    await db.setSchema(history.includes("new") ? {} : declared);
    const pairs = writes.flatMap((one) => writes.map((other): AttributeChange[] => [one, other]));
    const trials = [];
    for (const sequence of [...pairs, ...pairs.map((pair) => [REMOVE, ...pair])])
      trials.push({ sequence, together: await create(), apart: await create() });
    await db.setSchema(isRemoved ? {} : declared);

    const differences = [];
    for (const { apart, sequence, together } of trials) {
      const accepted: AttributeChange[] = [];
      // An attribute without a declared merge type rejects changes to its parts once it holds a plain value.
      for (const value of sequence)
        await db.modify(apart, { value }).then(
          () => accepted.push(value),
          (error) => expect([isRemoved, error.code]).toEqual([true, "invalid_change"]),
        );
      await db.transact(async (transaction) => {
        for (const value of accepted) await transaction.modify(together, { value });
      });
      const [found, expected] = [await read(together), await read(apart)];
      if (!isDeepStrictEqual(found, expected)) differences.push({ sequence, found, expected });
    }
    expect(differences).toEqual([]);
    expect((await db.verify()).problems).toEqual([]);
  });

test("a transaction can correct its own value of the wrong type", async () => {
  const db = await openReplica({ storage: memoryStorage(), kinds: { item: { code: { type: "string" } } } });
  onTestFinished(() => db.close());
  const uuid = await db.kinds.item.create({ code: "a" });
  await db.transact(async ({ kinds: { item } }) => {
    await item.modify(uuid, { code: 5 as never });
    await item.modify(uuid, { code: "b" });
  });
  expect(await db.kinds.item.get(uuid)).toMatchObject({ attributes: { code: "b" } });
  expect((await db.verify()).problems).toEqual([]);
});
