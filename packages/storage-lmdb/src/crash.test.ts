import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { afterAll, beforeAll, expect, it } from "vitest";
import { lmdbStorage } from "./lmdb-storage.js";

const CYCLES = 15;
const ROWS = 8;

let directory: string;

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), "storage-lmdb-crash-"));
});

afterAll(() => rm(directory, { recursive: true }));

/** Specifies when to kill the writer: `afterMs` after it has acknowledged `acknowledgements` commits. */
interface Moment {
  /**
   * The current database writes much more to its log than a database that is still being populated, so checkpoints run
   * during the test.
   */
  readonly use: "filled" | "current";
  readonly acknowledgements: number;
  readonly afterMs: number;
}

/** Runs the writer process and kills it. Returns the numbers of the batches that it acknowledged. */
const runUntilKilled = async (first: number, { use, acknowledgements, afterMs }: Moment): Promise<number[]> => {
  const writer: ChildProcess = spawn(process.execPath, ["test/crash-writer.mjs", directory, String(first), use], {
    cwd: new URL("..", import.meta.url),
    stdio: ["ignore", "pipe", "inherit"],
  });
  const closed = once(writer, "close");
  const acknowledged: number[] = [];
  if (writer.stdout === null) throw new Error("the writer has no stdout");
  for await (const line of createInterface(writer.stdout)) {
    acknowledged.push(Number(line));
    if (acknowledged.length === acknowledgements) setTimeout(() => writer.kill("SIGKILL"), afterMs);
  }
  await closed;
  return acknowledged;
};

/** Returns the number of stored rows of each batch. */
const rowsByNumber = async (): Promise<Map<number, number>> => {
  const storage = lmdbStorage(directory);
  await storage.open();
  const store = await storage.openStore("main");
  // An interrupted write must not look like damage.
  await expect(store.integrity?.check()).resolves.toBeUndefined();
  const snapshot = await store.snapshot();
  const { rows } = await snapshot.scan({ from: new Uint8Array(0) }, { rowsMax: 1e6, bytesMax: 1 << 30 });
  await storage.close();
  const counts = new Map<number, number>();
  for (const { key } of rows) {
    const number = Number(Buffer.from(key).toString().slice(0, 8));
    counts.set(number, (counts.get(number) ?? 0) + 1);
  }
  return counts;
};

it("loses no acknowledged batch on kill -9, and keeps all batches complete and in order", async () => {
  const seed = Number(process.env.CONCORDAT_SEED ?? 1);
  const replay = `again with CONCORDAT_SEED=${seed}`;
  const acknowledged: number[] = [];
  let first = 0;
  for (let cycle = 0; cycle < CYCLES; cycle++) {
    const random = seed * 7919 + cycle * 104_729;
    const use = cycle < CYCLES / 2 ? "filled" : "current";
    const moment: Moment = { use, acknowledgements: 1 + (random % 90), afterMs: random % 13 };
    acknowledged.push(...(await runUntilKilled(first, moment)));
    const counts = await rowsByNumber();
    expect(
      acknowledged.filter((number) => !counts.has(number)),
      replay,
    ).toEqual([]);
    expect(
      [...counts].filter(([, rows]) => rows !== ROWS),
      replay,
    ).toEqual([]);
    first = counts.size;
    expect([...counts.keys()], replay).toEqual(Array.from({ length: first }, (_, number) => number));
  }
  expect(acknowledged.length).toBeGreaterThanOrEqual(CYCLES);
});
