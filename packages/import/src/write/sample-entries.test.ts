import { declaredKinds, type Entry, openReplica, type Replica, type Uuid } from "@concordat/replica";
import { sampleUuids } from "@concordat/replica/internal";
import { memoryStorage } from "@concordat/storage";
import { expect, onTestFinished, test } from "vitest";
import { sampleEntries, sampleKind } from "./sample-entries.js";

/** Creates 1,000 entries in each of three stages, in one transaction, so that their UUIDs are evenly spaced. */
const openFilled = async (): Promise<Replica> => {
  const kinds = { item: { stage: { type: "integer" } } } as const;
  const replica = (await openReplica({ storage: memoryStorage(), kinds })) as unknown as Replica;
  onTestFinished(() => replica.close());
  await replica.transact(async (transaction) => {
    for (let at = 0; at < 3_000; at += 1) await transaction.create({ kind: "item", stage: Math.floor(at / 1_000) });
  });
  return replica;
};

const stagesIn = async (entries: AsyncIterable<Entry>): Promise<unknown[]> => {
  const stages = new Set<unknown>();
  for await (const { attributes } of entries) stages.add(attributes.stage);
  return [...stages].sort();
};

test("a sample of the database has entries of every age", async () => {
  expect(await stagesIn(sampleEntries(await openFilled(), 500))).toEqual([0, 1, 2]);
});

test("a sample of a kind has the oldest and the newest entries", async () => {
  const replica = await openFilled();
  const samples = declaredKinds(replica).map((kind) => stagesIn(sampleKind(replica, kind, 100)));
  expect(await Promise.all(samples)).toEqual([[0, 2]]);
});

test("a large enough sample has every live entry once, whatever its UUID", async () => {
  const replica = await openFilled();
  for (const digit of "017f")
    await replica.create({ kind: "item" }, { uuid: `${digit}0000000-0000-4000-8000-000000000000` as Uuid });
  await replica.delete(await replica.create({ kind: "item" }));
  const uuids = await sampleUuids(replica, 10_000);
  expect([uuids.length, new Set(uuids).size]).toEqual([3_004, 3_004]);
});
