import {
  constants,
  copyFileSync,
  existsSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  statfsSync,
  statSync,
} from "node:fs";
import { mkdir, mkdtemp, rm } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { Storage, Store } from "@concordat/storage";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { lmdbStorage } from "./lmdb-storage.js";
import { sharedLmdb } from "./shared-lmdb.js";

// A direct import would share its list of open files with lmdb 3, if another test file has loaded that version.
const { open } = await sharedLmdb();

// Avoid the system's temporary directory, which is often in memory, where syncing has no effect.
const scratch = fileURLToPath(new URL("../node_modules/.cache/", import.meta.url));
const TMPFS = 0x01021994;
const ROUNDS = 20;

const canSeeDirtyPages = (): boolean =>
  process.platform === "linux" && statfsSync(new URL(".", import.meta.url)).type !== TMPFS;

/** Returns the size in KiB of the dirty pages in this process's mappings of `file`. The result is 0 after a sync. */
const dirtyKibibytes = (file: string): number => {
  let mapped = "";
  let dirty = 0;
  for (const line of readFileSync("/proc/self/smaps", "utf8").split("\n")) {
    const mapping = /^[0-9a-f]+-[0-9a-f]+ \S+ \S+ \S+ \S+\s*(.*)$/.exec(line);
    if (mapping) mapped = mapping[1] ?? "";
    else if (mapped === file) dirty += Number(/^(?:Shared|Private)_Dirty:\s+(\d+) kB$/.exec(line)?.[1] ?? 0);
  }
  return dirty;
};

const key = (round: number, row: number): Uint8Array => Buffer.from(`${round}/${row}`);

const batch = (round: number) => ({
  operations: Array.from({ length: 200 }, (_, row) => ({ key: key(round, row), value: Buffer.alloc(450, round) })),
});

describe("durability of resolved commits", () => {
  let directory: string;
  let file: string;
  let storage: Storage;
  let store: Store;

  beforeEach(async () => {
    await mkdir(scratch, { recursive: true });
    directory = await mkdtemp(join(scratch, "durability-"));
    file = join(directory, "main.mdb");
    storage = lmdbStorage(directory);
    await storage.open();
    store = await storage.openStore("main");
  });

  afterEach(async () => {
    await storage.close();
    await rm(directory, { recursive: true });
  });

  it.runIf(canSeeDirtyPages())("leaves no dirty pages in the kernel after a commit resolves", async () => {
    for (let round = 0; round < ROUNDS; round++) {
      await store.commit(batch(round));
      // Read every new page, so that it is mapped and counted.
      await store.getMany(batch(round).operations.map((operation) => operation.key));
      expect(dirtyKibibytes(file)).toBe(0);
    }
  });

  it.runIf(process.platform === "linux")(
    "writes a small commit to a preallocated log that is opened with O_DSYNC",
    async () => {
      for (const round of [0, 1])
        await store.commit({ operations: [{ key: key(round, 0), value: Buffer.from("small") }] });
      const log = join(directory, "main.journal");
      // A further, read-only descriptor serves to notice that the file has been replaced.
      const writable = flagsOfOpen(log).filter((flags) => flags & (constants.O_WRONLY | constants.O_RDWR));
      expect(writable.map((flags) => flags & constants.O_DSYNC)).toEqual([constants.O_DSYNC]);
      const { blocks, size } = statSync(log);
      expect(blocks * 512).toBeGreaterThanOrEqual(size);
    },
  );

  it("makes a commit visible only once it would survive a power failure", async () => {
    for (let round = 0; round < ROUNDS; round++) {
      const committed = store.commit(batch(round));
      for (;;) {
        await new Promise((resolve) => setImmediate(resolve));
        const [seen] = await store.getMany([key(round, 0)]);
        if (seen !== undefined) break;
      }
      const copy = join(directory, `after-power-loss-${round}.mdb`);
      copyFileSync(file, copy);
      expect(await foundAfterPowerLoss(copy, key(round, 199))).toBe(true);
      await committed;
    }
  });
});

/** Returns the flags of each file descriptor that this process has open for `file`. */
const flagsOfOpen = (file: string): number[] =>
  readdirSync("/proc/self/fd")
    .filter(
      (descriptor) => existsSync(`/proc/self/fd/${descriptor}`) && readlinkSync(`/proc/self/fd/${descriptor}`) === file,
    )
    .map((descriptor) => /^flags:\s+(\d+)$/m.exec(readFileSync(`/proc/self/fdinfo/${descriptor}`, "utf8"))?.[1] ?? "")
    .map((octal) => Number.parseInt(octal, 8));

/**
 * Opens a copy at its last synced state, as LMDB would after a power failure, and returns whether it contains `wanted`.
 */
const foundAfterPowerLoss = async (copy: string, wanted: Uint8Array): Promise<boolean> => {
  const options = { noSubdir: true, overlappingSync: true, safeRestore: true } as const;
  const database = open<Uint8Array, Uint8Array>(copy, { encoding: "binary", keyEncoding: "binary", ...options });
  const found = database.get(wanted) !== undefined;
  await database.close();
  return found;
};
