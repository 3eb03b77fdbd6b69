// Each test makes one background loop wait for its next attempt, and then closes the replica.
import { memoryStorage, StorageError } from "@concordat/storage";
import { expect, test, vi } from "vitest";
import { backupOf, inPieces } from "../testing/backups.js";
import { settled } from "../testing/event-loop.js";
import { admit, follow, give } from "../testing/sites.js";
import { restart, testNode } from "../testing/test-topology.js";

const DAY_MS = 86_400_000;

/** Opens a node on a disk that the test can fill. */
const observedNode = async (options = {}) => {
  const disk = { isFull: false, commits: 0 };
  const storage = memoryStorage();
  const openStore = storage.openStore.bind(storage);
  const stores: object[] = [];
  storage.openStore = async (name) => {
    const store = await openStore(name);
    const commit = store.commit.bind(store);
    store.commit = (batch) => {
      disk.commits += 1;
      return disk.isFull ? Promise.reject(new StorageError("store_full", "The disk is full.")) : commit(batch);
    };
    stores.push(store);
    return store;
  };
  const node = await testNode("hq", { storage, attributes: {}, ...options });
  /** The stack traces of the pending sleeps. */
  const sleepers = new Set<Error>();
  const sleep = node.clock.sleep;
  node.clock.sleep = (ms, signal) => {
    const sleeper = new Error();
    sleepers.add(sleeper);
    return sleep(ms, signal).finally(() => sleepers.delete(sleeper));
  };

  const sleepingJobs = () => [...sleepers].filter(({ stack }) => stack?.includes("scheduler"));
  /** After a restart, the sleep of the purge counts too. */
  const expectCloseToEnd = async (jobs: number) => {
    await vi.waitFor(() => expect(sleepingJobs()).toHaveLength(jobs));
    await node.replica.close();
    const { commits } = disk;
    await settled();
    expect(sleepingJobs()).toEqual([]);
    node.clock.advance(DAY_MS);
    await settled();
    expect(node.clock.sleepsMs).toEqual([]);
    expect(disk.commits).toBe(commits);
  };
  return { disk, expectCloseToEnd, node, storage, stores };
};

test("closing ends the purge", async () => {
  const { expectCloseToEnd, node } = await observedNode();
  await restart(node);
  await expectCloseToEnd(1);
});

test("closing ends the retries of the area feed's build and of the family sweep", async () => {
  const kinds = { order: { area: {} }, line: { area: {}, order: { reference: "order", belongs: true } } };
  const { disk, expectCloseToEnd, node } = await observedNode({ kinds });
  await node.replica.create({ kind: "order", area: "s1" });
  disk.isFull = true;
  node.replica.adjust({ area: "area" });
  await expectCloseToEnd(2);
});

test("closing ends the retries of an index build", async () => {
  const { disk, expectCloseToEnd, node } = await observedNode();
  await node.replica.create({ name: "Tea" });
  disk.isFull = true;
  await restart(node, { attributes: { name: { index: true } } });
  await expectCloseToEnd(2);
});

test("closing ends the recounts of waiting writes", async () => {
  const { expectCloseToEnd, node: hq } = await observedNode();
  const site = await testNode("s1", { attributes: {} });
  admit(hq, [site]);
  const uuid = await hq.replica.create({ area: "s2" });
  const backup = await backupOf(hq);
  await hq.replica.modify(uuid, { area: "s1" });
  await follow(site, hq);
  await site.replica.modify(uuid, { note: "paid" });
  // The restore loses the move, so the site's write now concerns another site's entry.
  await hq.replica.restore({ backup: inPieces(backup), discardLocalChanges: true });
  await follow(site, hq);
  await give(site, hq);
  await site.replica.close();
  await hq.replica.create({ area: "s2" });
  await expectCloseToEnd(1);
});
