import { mkdtemp, readdir, rename, rm, writeFile } from "node:fs/promises";
import { constants, tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { deletesOpenFiles, isWindows } from "../../../scripts/testing/platform-limits.js";
import { CommitQueue } from "./commit-queue.js";
import { DamageLatch } from "./damage-latch.js";
import { type Environment, lastTransactionOf, openEnvironment } from "./environment.js";
import { packBatch } from "./packed-batch.js";
import { CHECKSUM_BYTES } from "./row-checksum.js";
import { WriteAheadLog } from "./write-ahead-log.js";

const LARGE_BYTES = 100_000;
const SMALL_BYTES = 60_000;
/** LMDB reports a full disk with the operating system's native error number. */
const DISK_FULL = isWindows ? 112 : constants.errno.ENOSPC;

let directory: string;
let environment: Environment;
let queue: CommitQueue;
let isCurrent: boolean;
const opened: WriteAheadLog[] = [];

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), "storage-lmdb-queue-"));
  environment = await openEnvironment(join(directory, "main.mdb"), 1 << 30);
  isCurrent = false;
  queue = await openQueue();
});

afterEach(async () => {
  for (const log of opened.splice(0)) await log.close(true);
  await environment.close();
  await rm(directory, { recursive: true });
});

/** Reopens the log, as after a restart. */
const openQueue = async (below = environment, wrap = (log: WriteAheadLog) => log): Promise<CommitQueue> => {
  const { log, memtable } = await WriteAheadLog.open(join(directory, "main"), lastTransactionOf(environment));
  opened.push(log);
  const file = join(directory, "main.mdb");
  const isInUse = () => isCurrent;
  return new CommitQueue({
    environment: below,
    file,
    latch: new DamageLatch(file, () => undefined),
    bytesMax: 1 << 30,
    log: wrap(log),
    memtable,
    isCurrent: isInUse,
  });
};

const commit = (name: string, valueBytes: number): Promise<void> =>
  queue.commit(packBatch({ operations: [{ key: Buffer.from(name), value: Buffer.alloc(valueBytes) }] }));

const transactions = (): number => lastTransactionOf(environment);

const inFile = (name: string): number | undefined =>
  environment.getBinary(Buffer.from(name))?.subarray(CHECKSUM_BYTES).length;

/** Returns the keys that are in the log but not yet in the LMDB file. */
const logged = ({ memtable } = queue): string[] =>
  Array.from(memtable.over([], { from: new Uint8Array(0) }), ({ key }) => Buffer.from(key).toString());

describe("commit groups", () => {
  it("writes waiting commits in one transaction, so that they share one sync", async () => {
    const first = transactions();
    await Promise.all(Array.from({ length: 100 }, (_, n) => commit(`key ${n}`, LARGE_BYTES)));
    expect(transactions()).toBe(first + 1);
  });

  it("starts a new commit group after 16 MiB", async () => {
    const first = transactions();
    await Promise.all(Array.from({ length: 9 }, (_, n) => commit(`key ${n}`, 4 << 20)));
    expect(transactions()).toBe(first + 3);
  });
});

describe("the write-ahead log", () => {
  beforeEach(() => commit("first", 10));

  it("keeps small commits in the log until a large commit moves them to the LMDB file", async () => {
    const first = transactions();
    await commit("a", 10);
    await Promise.all([commit("b", 10), commit("c", 10)]);
    expect(transactions()).toBe(first);
    expect(logged()).toEqual(["a", "b", "c"]);
    await commit("large", LARGE_BYTES);
    expect(transactions()).toBe(first + 2);
    expect(logged()).toEqual([]);
    expect(["a", "b", "c", "large"].map(inFile)).toEqual([10, 10, 10, LARGE_BYTES]);
  });

  it("also writes large commits to the log once the database is the current database", async () => {
    isCurrent = true;
    const first = transactions();
    await commit("large", LARGE_BYTES);
    expect(transactions()).toBe(first);
    expect(logged()).toEqual(["large"]);
  });

  it.each([SMALL_BYTES, LARGE_BYTES])(
    "delays the checkpoint until commits of %i bytes stop arriving",
    async (bytes) => {
      isCurrent = true;
      const first = transactions();
      for (const name of ["a", "b", "c"]) await commit(name, bytes);
      expect(queue.memtable.older).toBeUndefined();
      expect(transactions()).toBe(first);
      await vi.waitFor(() => expect(queue.memtable.isEmpty).toBe(true));
      expect(["a", "b", "c"].map(inFile)).toEqual([bytes, bytes, bytes]);
    },
  );

  it.each([
    { size: "large", loggedBytes: 3 << 20, bytes: 1 << 20 },
    { size: "small", loggedBytes: 1 << 20, bytes: SMALL_BYTES },
  ])("checkpoints immediately when the log is too full for $size commits", async ({ loggedBytes, bytes }) => {
    // Without the gate, the checkpoint could finish before the commit that started it.
    const gate = Promise.withResolvers<void>();
    queue = await openQueue(behind(gate.promise));
    isCurrent = true;
    await commit("a", loggedBytes);
    expect(queue.memtable.older).toBeUndefined();
    await commit("b", bytes);
    expect(queue.memtable.older).toBeDefined();
    gate.resolve();
    await vi.waitFor(() => expect(inFile("a")).toBe(loggedBytes));
    await queue.close();
  });

  it("replays the log after a crash, and ignores it after the next LMDB transaction", async () => {
    await commit("a", 10);
    await commit("b", 10);
    const next = await openQueue();
    expect(logged(next)).toEqual(["a", "b"]);
    await commit("large", LARGE_BYTES);
    expect(logged(await openQueue())).toEqual([]);
    await commit("c", 10);
    expect(logged(await openQueue())).toEqual(["c"]);
  });

  it("keeps the log readable after an LMDB transaction that changed nothing", async () => {
    await queue.commit(deletions(...Array.from({ length: 100 }, (_, n) => `${n}`.padEnd(1_000))));
    await commit("a", 10);
    await commit("b", 10);
    expect(logged(await openQueue())).toEqual(["a", "b"]);
  });

  it("invalidates the log after a checkpoint that changed nothing", async () => {
    const first = transactions();
    await queue.commit(deletions("missing"));
    await commit("large", LARGE_BYTES);
    expect(transactions()).toBe(first + 2);
    expect(inFile("missing")).toBeUndefined();
    expect(logged(await openQueue())).toEqual([]);
  });

  it("writes commits directly to LMDB when the log cannot be written", async () => {
    queue = await openQueue(environment, withFailingAppends);
    await commit("a", 10);
    expect(inFile("a")).toBe(10);
    await commit("b", 10);
    expect(inFile("b")).toBe(10);
  });

  it("rejects all further commits if the log may contain a commit that LMDB rejected", async () => {
    const full = Object.assign(new Error("No space left on device"), { code: constants.errno.ENOSPC });
    queue = await openQueue(failingTimes(1, full), withFailingAppends);
    await expect(commit("a", 10)).rejects.toMatchObject({ code: "store_io", isFinal: true });
    await expect(commit("b", 10)).rejects.toMatchObject({ code: "store_io", isFinal: true });
  });
});

/** Returns an LMDB environment whose transactions wait for `gate`. */
const behind = (gate: Promise<void>): Environment =>
  Object.create(environment, {
    batch: { value: (work: () => void) => gate.then(() => environment.batch(work)) },
    flushed: { get: () => environment.flushed },
  });

const deletions = (...names: string[]) =>
  packBatch({ operations: names.map((name) => ({ key: Buffer.from(name), value: undefined })) });

describe("during a checkpoint", () => {
  /** This many small commits trigger a checkpoint. */
  const DUE_COMMITS = 18;
  const fill = async (from: number, count: number): Promise<string[]> => {
    const names = Array.from({ length: count }, (_, n) => `key ${String(from + n).padStart(3, "0")}`);
    for (const name of names) await commit(name, SMALL_BYTES);
    return names;
  };

  let openGate: () => void;

  beforeEach(async () => {
    await commit("first", 10);
    const gate = new Promise<void>((resolve) => {
      openGate = resolve;
    });
    queue = await openQueue(behind(gate));
  });

  it("commits made during a checkpoint survive a crash, whether or not the checkpoint has finished", async () => {
    const first = transactions();
    const names = await fill(0, 20);
    expect(transactions()).toBe(first);
    expect(logged()).toEqual(names);
    const crashed = await openQueue();
    expect(logged(crashed)).toEqual(names);
    expect(crashed.memtable.older?.isEmpty).toBe(false);
    openGate();
    await vi.waitFor(() => expect(queue.memtable.older).toBeUndefined());
    expect(transactions()).toBeGreaterThan(first);
    const left = logged();
    expect(left.length).toBeLessThan(names.length);
    expect(logged(await openQueue())).toEqual(left);
    expect(names.map((name) => inFile(name) ?? "logged")).toEqual(
      names.map((name) => (left.includes(name) ? "logged" : SMALL_BYTES)),
    );
  });

  it("checkpoints commits that arrived during the previous checkpoint, even if no further commit follows", async () => {
    const names = await fill(0, DUE_COMMITS + 5);
    openGate();
    await vi.waitFor(() => expect(queue.memtable.isEmpty).toBe(true));
    expect(names.map(inFile)).toEqual(names.map(() => SMALL_BYTES));
  });

  it("applies logged commits in order after a crash during a checkpoint", async () => {
    await fill(0, DUE_COMMITS);
    await commit("key 000", 1);
    queue = await openQueue();
    expect(queue.memtable.older).toBeDefined();
    await queue.close();
    expect(inFile("key 000")).toBe(1);
    expect(inFile("key 009")).toBe(SMALL_BYTES);
    if (deletesOpenFiles) expect(await readdir(directory)).toEqual(["main.mdb", "main.mdb-lock"]);
    openGate();
  });

  it.runIf(deletesOpenFiles)("reports store_corrupt if the older of the two log files is missing", async () => {
    await fill(0, 20);
    const [older, newer] = [join(directory, "main.journal"), join(directory, "main.2.journal")];
    await rm(older);
    await expect(openQueue()).rejects.toMatchObject({ code: "store_corrupt" });
    // The files swap roles with every checkpoint.
    await rename(newer, older);
    await expect(openQueue()).rejects.toMatchObject({ code: "store_corrupt" });
    openGate();
  });

  it("does not lose a record that is being appended when the next checkpoint starts", async () => {
    let endLateAppend = (): void => undefined;
    const lateLogged = new Promise<void>((resolve) => {
      endLateAppend = resolve;
    });
    const delayLateAppend = (log: WriteAheadLog): WriteAheadLog => {
      const append = log.append.bind(log);
      log.append = async (batches) => {
        const logged = await append(batches);
        if (batches[0]?.bytes.length === "late".length + 1) await lateLogged;
        return logged;
      };
      return log;
    };
    const gate = new Promise<void>((resolve) => {
      openGate = resolve;
    });
    queue = await openQueue(behind(gate), delayLateAppend);
    await fill(0, 20);
    const committed = commit("late", 1);
    openGate();
    await vi.waitFor(() => expect(inFile("key 000")).toBe(SMALL_BYTES));
    await vi.waitFor(() => expect(queue.memtable.older).toBeUndefined());
    endLateAppend();
    await committed;
    await vi.waitFor(() => expect(queue.memtable.older).toBeUndefined());
    const afterCrash = logged(await openQueue());
    expect(afterCrash.includes("late") || inFile("late") === 1).toBe(true);
  });

  it("makes a commit wait if the log fills up during a checkpoint", async () => {
    await fill(0, DUE_COMMITS);
    Object.defineProperty(opened.at(-1), "bytes", { value: 4 << 20 });
    const waiting = commit("late", 1).then(() => inFile("key 000"));
    for (let n = 0; n < 20; n += 1) await writeFile(join(directory, "time goes by"), `${n}`);
    openGate();
    expect(await waiting).toBe(SMALL_BYTES);
  });

  it("accepts commits while there is no disk space for a checkpoint, until the log also fills up", async () => {
    const full = Object.assign(new Error("No space left on device"), { code: DISK_FULL });
    queue = await openQueue(failingTimes(Number.POSITIVE_INFINITY, full));
    await expect(fill(0, 200)).rejects.toMatchObject({ code: "store_full", isFinal: false });
    const written = logged().length;
    expect(written).toBeGreaterThan(70);
    expect(logged(await openQueue())).toHaveLength(written);
  });

  it("rejects the next commit after a failed checkpoint, without losing earlier commits", async () => {
    queue = await openQueue(failingTimes(Number.POSITIVE_INFINITY, cutOff()));
    const names = await fill(0, DUE_COMMITS);
    await vi.waitFor(() => expect(commit("late", 10)).rejects.toMatchObject({ code: "store_io", isFinal: true }));
    expect(logged(await openQueue())).toEqual(expect.arrayContaining(names));
  });
});

/** Returns a log whose appends fail, but may have reached the disk. */
const withFailingAppends = (log: WriteAheadLog): WriteAheadLog =>
  Object.create(log, {
    append: { value: async () => undefined },
    isInDoubt: { value: true },
    follow: { value: () => undefined },
  });

/** Returns an LMDB environment whose first `times` transactions fail with `error`. */
const failingTimes = (times: number, error: Error): Environment => {
  let left = times;
  const fail = () => Promise.reject(Object.assign(new Error("Commit failed"), { commitError: Promise.reject(error) }));
  return Object.create(environment, {
    batch: {
      value: (work: () => void) => {
        left -= 1;
        return left >= 0 ? fail() : environment.batch(work);
      },
    },
    flushed: { get: () => environment.flushed },
  });
};

const cutOff = (): Error => Object.assign(new Error("Input/output error"), { code: constants.errno.EIO });

it("fails permanently after MDB_BAD_TXN", async () => {
  const refusal = Object.assign(new Error("MDB_BAD_TXN: Transaction must abort"), { code: -30_782 });
  queue = await openQueue(failingTimes(1, refusal));
  await expect(commit("a", LARGE_BYTES)).rejects.toMatchObject({ code: "store_io", cause: refusal, isFinal: true });
});

describe("a partial write", () => {
  it("retries a partial write if disk space is available again", async () => {
    queue = await openQueue(failingTimes(1, cutOff()));
    await Promise.all([commit("a", 10), commit("b", 10)]);
    expect(["a", "b"].map(inFile)).toEqual([10, 10]);
  });

  it("rejects all further commits with the original error after a device failure", async () => {
    const ioError = cutOff();
    queue = await openQueue(failingTimes(Number.POSITIVE_INFINITY, ioError));
    const outcomes = await Promise.allSettled([commit("a", 10), commit("b", 10)]);
    outcomes.push(...(await Promise.allSettled([commit("c", 10)])));
    for (const outcome of outcomes)
      expect(outcome).toMatchObject({ reason: { code: "store_io", cause: ioError, isFinal: true } });
  });
});
