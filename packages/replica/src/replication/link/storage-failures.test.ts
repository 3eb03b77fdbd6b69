import { StorageError } from "@concordat/storage";
import { expect, onTestFinished, test, vi } from "vitest";
import type { Locked } from "../../database/background-job.js";
import { FORMAT } from "../../database/meta.js";
import { fillingDisk } from "../../testing/filling-disk.js";
import { testNode } from "../../testing/test-topology.js";
import { databaseOf } from "../../testing/waiting-sites.js";
import { StorageFailures } from "./storage-failures.js";

const FULL = new StorageError("store_full", "The disk is full.");

/** Returns a tracker whose only failing partner has nothing more to send. */
const afterFullDisk = async () => {
  const disk = fillingDisk();
  const node = await testNode("hub", { storage: disk });
  onTestFinished(() => node.replica.close());
  const database = databaseOf(node);
  const wakeJobs = vi.fn();
  const failures = new StorageFailures({ database: () => database, wakeJobs });
  failures.observe("repl://site", FULL);
  expect(failures.dueAtMs()).toBeUndefined();
  failures.observe("repl://site");
  expect(wakeJobs).toHaveBeenCalledWith(failures);
  const locked: Locked = (work) => work(database);
  return { disk, failures, store: database.store, tryCommit: () => failures.step(locked) };
};

test("a node cannot store changes until a trial commit has succeeded", async () => {
  const { disk, failures, tryCommit } = await afterFullDisk();
  disk.commitsLeft = 0;
  await expect(tryCommit()).rejects.toMatchObject({ code: "store_full" });
  expect([failures.cannotStore(), failures.dueAtMs() !== undefined]).toEqual([true, true]);
  disk.commitsLeft = Number.POSITIVE_INFINITY;
  await tryCommit();
  expect([failures.cannotStore(), failures.dueAtMs()]).toEqual([false, undefined]);
});

test("a small commit that fits into a full disk does not count", async () => {
  const { failures, store, tryCommit } = await afterFullDisk();
  Object.assign(store, { room: async () => ({ diskBytes: 0, reusableBytes: 0 }) });
  await expect(tryCommit()).rejects.toMatchObject({ code: "store_full" });
  expect(failures.cannotStore()).toBe(true);
});

test("a pull that fails during the trial keeps the doubt", async () => {
  const { failures, tryCommit } = await afterFullDisk();
  const trial = tryCommit();
  failures.observe("repl://other", FULL);
  await trial;
  expect(failures.cannotStore()).toBe(true);
});

test("the trial commit keeps the format of a database that has yet to be converted", async () => {
  const { store, tryCommit } = await afterFullDisk();
  await store.commit({ operations: [FORMAT.write(4)] });
  await tryCommit();
  expect(await FORMAT.read(store)).toBe(4);
});
