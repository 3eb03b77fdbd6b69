import { memoryStorage } from "@concordat/storage";
import { expect, test } from "vitest";
import { openReplica, type Replica, type Uuid } from "../index.js";

const UUID = "22222222-2222-4222-8222-222222222222" as Uuid;

const READS: Readonly<Record<string, (replica: Replica) => unknown>> = {
  get: (replica) => replica.get(UUID),
  lookup: (replica) => replica.lookup(UUID),
  getMany: (replica) => replica.getMany([UUID]),
  list: (replica) => replica.list(),
  find: (replica) => replica.find({ attribute: "name", value: "x" }),
  query: (replica) => replica.query(),
  count: (replica) => replica.count(),
  explain: (replica) => replica.explain(),
  live: (replica) => replica.live()[Symbol.asyncIterator]().next(),
  entries: (replica) => replica.entries()[Symbol.asyncIterator]().next(),
  changes: (replica) => replica.changes()[Symbol.asyncIterator]().next(),
  conflicts: (replica) => replica.conflicts(),
  conflict: (replica) => replica.conflict("x"),
  digest: (replica) => replica.digest(),
  verify: (replica) => replica.verify(),
  backup: (replica) => replica.backup()[Symbol.asyncIterator]().next(),
  waitFor: (replica) => replica.waitFor(replica.token()),
};

const WRITES: typeof READS = {
  create: (replica) => replica.create({}),
  modify: (replica) => replica.modify(UUID, {}),
  delete: (replica) => replica.delete(UUID),
  transact: (replica) => replica.transact(() => undefined),
  resolveConflict: (replica) => replica.resolveConflict("x", { action: "keep-winner" }),
  setSchema: (replica) => replica.setSchema({}),
  refresh: (replica) => replica.refresh(),
  purge: (replica) => replica.purge(),
};

test("a closed replica rejects both reads and writes", async () => {
  const replica = await openReplica({ storage: memoryStorage(), attributes: { name: { index: true } } });
  const reading = replica.entries()[Symbol.asyncIterator]();
  for (let count = 0; count < 300; count += 1) await replica.create({ count });
  await reading.next();
  await replica.close();
  const refused = { code: "closed", message: expect.stringContaining("replica is closed") };
  for (const [name, call] of Object.entries({ ...READS, ...WRITES }))
    await expect((async () => call(replica))(), name).rejects.toMatchObject(refused);
  await replica.close();
  expect(replica.status().totals.liveEntries).toBe(300);
});
