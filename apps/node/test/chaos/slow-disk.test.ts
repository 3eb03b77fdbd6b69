import { closeSync, openSync } from "node:fs";
import { mkdtemp, open, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setImmediate as nextTurn } from "node:timers/promises";
import { connect, openReplica, type Replica } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { afterEach, beforeEach, expect, it } from "vitest";
import { HeldFile } from "../testing/held-file.js";

const THREADS = Number(process.env.UV_THREADPOOL_SIZE ?? 4);
const FAST_WRITES = 50;
/**
 * The number of rounds of reads. Each round yields to the event loop, so that the pending write makes as much progress
 * as possible.
 */
const READ_ROUNDS = 100;

let directory: string;
let replica: Replica;
let partner: Replica;

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), "concordat-test-"));
  const attributes = { name: { index: true } };
  replica = await openReplica({ storage: lmdbStorage(join(directory, "data")), attributes });
  partner = await openReplica({ storage: memoryStorage(), attributes });
});

afterEach(async () => {
  await Promise.all([replica.close(), partner.close()]);
  await rm(directory, { recursive: true });
});

/**
 * Stalls all asynchronous file operations by blocking every thread in the Node.js thread pool on a named pipe.
 * Returns a function that unblocks the threads. A write that flushed on the main thread would not be stalled.
 */
const stallDisk = async (): Promise<() => Promise<void>> => {
  const { path } = await HeldFile.create(join(directory, "pipe"));
  const readers = Array.from({ length: THREADS }, () => open(path, "r"));
  return async () => {
    const writer = openSync(path, "r+");
    for (const reader of readers) await (await reader).close();
    closeSync(writer);
  };
};

it.each([
  ["the log", 0],
  ["LMDB", 5],
])("serves reads while a write to %s is waiting for a stalled disk", async (_target, largeEntries) => {
  const uuid = await replica.create({ name: "Tea", price: 0 });
  const link = connect(replica, partner);
  for (let price = 1; price <= FAST_WRITES; price += 1) await replica.modify(uuid, { price });
  await partner.waitFor(replica.token());

  const resumeDisk = await stallDisk();
  const seen = { isStaged: false, isAcknowledged: false };
  const write = async (): Promise<void> => {
    await replica.transact(async (transaction) => {
      await transaction.modify(uuid, { price: -1 });
      for (let count = 0; count < largeEntries; count += 1) await transaction.create({ text: "x".repeat(1 << 20) });
      seen.isStaged = true;
    });
    seen.isAcknowledged = true;
  };
  const writing = write();
  try {
    for (let round = 0; round < READ_ROUNDS; round += 1) {
      await nextTurn();
      const { entries } = await replica.query({ where: { name: "Tea" } });
      const read = [await replica.get(uuid), ...entries, await partner.get(uuid)];
      // Neither a reader nor a partner sees the write before it is durable.
      expect(read.map((entry) => entry?.attributes.price)).toEqual([FAST_WRITES, FAST_WRITES, FAST_WRITES]);
    }
    expect(seen).toEqual({ isStaged: true, isAcknowledged: false });
  } finally {
    await resumeDisk();
  }

  await writing;
  await partner.waitFor(replica.token());
  for (const node of [replica, partner]) expect((await node.get(uuid))?.attributes.price).toBe(-1);
  link.disconnect();
});
