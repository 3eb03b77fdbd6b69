import { setImmediate } from "node:timers/promises";
import type { Uuid } from "@concordat/crdt";
import { memoryStorage, type Storage } from "@concordat/storage";
import { expect, onTestFinished, test } from "vitest";
import { seededRandom } from "../../../../scripts/testing/seeded-random.js";
import { defineKinds, type KindReplica, openReplica } from "../index.js";
import { REPLICA_LIMITS } from "../runtime/replica-limits.js";
import { gatedReads } from "../testing/gated-reads.js";
import { manualClock } from "../testing/manual-clock.js";
import { notesIn } from "./application-notes.js";
import { wasRolledBack } from "./client-writes.js";
import { readAhead } from "./own-transaction.js";
import { checkTransaction } from "./stage-transaction.js";
import { LOOKS } from "./transaction-calls.js";

const kinds = defineKinds({
  order: { area: { type: "string" }, number: { type: "integer", unique: true } },
  line: {
    area: { type: "string" },
    order: { reference: "order", belongs: "cascade" },
    position: { type: "integer", uniqueWith: ["area"] },
  },
});

const USES: Record<string, (replica: KindReplica<typeof kinds>, order: Uuid) => Promise<unknown>> = {
  "a prefetch": (replica, order) => replica.transact((tx) => readAhead(tx, [order])),
  "reading a local note": (replica) => replica.transact((tx) => notesIn(tx).read(["name"])),
  "listing the local notes": (replica) => replica.transact((tx) => notesIn(tx).list("").next()),
  "the check for a rollback": (replica) => replica.transact((tx) => wasRolledBack(tx, replica.token())),
  "saving a new entry": (replica) => replica.kinds.order.save({ area: "north", number: 2 }),
  "saving a child": (replica, order) => replica.kinds.line.save({ order, position: 1 }),
  "a dry run": (replica) =>
    replica.transact((tx) => tx.kinds.order.create({ number: 2 }).then(() => checkTransaction(tx))),
  "looking for a conflict": (replica, order) =>
    expect(replica.resolveConflict(`overwrite.${order}.number`, { action: "keep-winner" })).rejects.toMatchObject({
      code: "conflict_not_found",
    }),
};

test.each(Object.entries(USES))(
  "waiting for the storage during %s does not make a transaction idle",
  async (_, use) => {
    const clock = manualClock();
    let isStalling = false;
    const storage = withDelayedReads(async () => {
      for (let look = 0; isStalling && look <= LOOKS; look += 1) {
        await setImmediate();
        clock.advance(REPLICA_LIMITS.idleTransactionMsMax / LOOKS);
      }
      await setImmediate();
    });
    const replica = await openReplica({ storage, kinds, clock, area: "area" });
    onTestFinished(() => replica.close());
    const order = await replica.kinds.order.create({ area: "north", number: 1 });
    isStalling = true;
    await use(replica, order);
  },
);

test("a transaction keeps every creation of a prefetched entry, in whichever order its reads end", async () => {
  for (let seed = 1; seed <= 100; seed += 1) {
    const random = seededRandom(seed);
    let isSlow = false;
    const storage = withDelayedReads(async () => {
      for (let turns = isSlow ? 4 ** Math.floor(4 * random.fraction()) : 0; turns > 0; turns -= 1) await setImmediate();
    });
    const replica = await openReplica({ storage });
    onTestFinished(() => replica.close());
    const [other, uuid] = [await replica.create({ name: "other" }), await replica.create({ name: "first" })];
    await replica.delete(uuid);
    await replica.transact((tx) => tx.create({ name: "second" }, { uuid, again: true }));

    isSlow = true;
    const { result } = await replica.transact(async (tx) => {
      const [, entry] = await Promise.all([tx.get(other), tx.get(uuid)]);
      if (entry) await tx.modify(uuid, { name: "third" });
      return entry;
    });
    isSlow = false;
    expect(result?.attributes, `seed ${seed}`).toEqual({ name: "second" });
    expect((await replica.get(uuid))?.attributes, `seed ${seed}`).toEqual({ name: "third" });
  }
});

test("consecutive reads overlap, but no read passes a write", async () => {
  let [waiting, waitingMax] = [0, 0];
  const storage = withDelayedReads(async () => {
    waiting += 1;
    waitingMax = Math.max(waitingMax, waiting);
    await setImmediate();
    waiting -= 1;
  });
  const replica = await openReplica({ storage, kinds });
  onTestFinished(() => replica.close());
  const { result } = await replica.transact(({ kinds: { order } }) => {
    const count = (times: number) => Promise.all(Array.from({ length: times }, () => order.count({ number: 1 })));
    return Promise.all([count(3), order.save({ number: 1 }), count(20), order.deleteAll({}), count(2)]);
  });
  expect(result).toEqual([[0, 0, 0], expect.any(String), Array(20).fill(1), 1, [0, 0]]);
  expect(waitingMax).toBeGreaterThanOrEqual(20);
});

/** Returns a storage that awaits `delay` before each lookup and each snapshot, like a server that is restarting. */
const withDelayedReads = (delay: () => Promise<void>): Storage => {
  // This wrapper hides the synchronous reads of the memory storage.
  const storage = gatedReads(memoryStorage());
  return {
    ...storage,
    openStore: async (name) => {
      const store = await storage.openStore(name);
      return {
        ...store,
        getMany: (keys) => delay().then(() => store.getMany(keys)),
        snapshot: () => delay().then(store.snapshot),
      };
    },
  };
};
