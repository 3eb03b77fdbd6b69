// These tests guard the choice of lmdb's version. See shared-lmdb.ts.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { expect, it } from "vitest";
import { checkPages } from "./check-pages.js";
import { hasForeignFreeList } from "./file-format.js";
import { PageFile } from "./page-file.js";
import { withSectorFile } from "./sector-file.js";
import { rowsOf, SampleDatabase } from "./testing/sample-database.js";

const FIRST_SEED = Number(process.env.CONCORDAT_SEED ?? 1);
const SEEDS = Number(process.env.CONCORDAT_FREE_LIST_RUNS ?? 10);

it("survives a few commits after each restart, which crash lmdb 3.5.9", async () => {
  const keyOf = (row: number): Buffer => Buffer.from(String(row).padStart(8, "0"));
  const database = await SampleDatabase.of(
    Array.from({ length: 16_000 }, (_, row) => ({ key: keyOf(row), value: Buffer.alloc(900) })),
  );
  let state = 1;
  const anyKey = (): Buffer => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return keyOf(Math.floor((state / 2 ** 32) * 16_000));
  };
  for (let run = 1; run < 7; run += 1) {
    const operations = Array.from({ length: 200 }, () => ({ key: anyKey(), value: Buffer.alloc(900, run) }));
    await (await database.open()).commit({ operations });
  }
  await database.storage.close();
  expect(await checkPages(database.file)).toEqual({ lostPages: 0 });
}, 60_000);

it(
  "keeps every page either in use or free, exactly once, through commits, restarts, snapshots and kills",
  async () => {
    const database = await SampleDatabase.of(rowsOf(4_000, 900));
    for (let seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed += 1) {
      const writer = spawn(process.execPath, ["test/random-writer.mjs", database.directory, String(seed), "6"], {
        cwd: new URL("..", import.meta.url),
        stdio: ["ignore", "pipe", "inherit"],
      });
      const closed = once(writer, "close");
      let commitsUntilKill = 1 + ((seed * 7) % 30);
      for await (const _ of createInterface(writer.stdout)) {
        commitsUntilKill -= 1;
        if (commitsUntilKill === 0) setTimeout(() => writer.kill("SIGKILL"), seed % 11);
      }
      await closed;
      expect(writer.killed || writer.exitCode === 0, `seed ${seed}`).toBe(true);
      expect(await checkPages(database.file), `seed ${seed}`).toEqual({ lostPages: 0 });
      expect(await hasForeignFreeList(database.file), `seed ${seed}`).toBe(false);
    }
  },
  SEEDS * 30_000,
);

it("counts pages that are neither in use nor free", async () => {
  const database = await SampleDatabase.of(rowsOf(10));
  const { at, lastPage } = await withSectorFile(database.file, (file) => {
    const pages = new PageFile(file);
    const { transaction = 0, lastPage = 0 } = pages.newestMeta() ?? {};
    return { at: (transaction % 2) * pages.pageBytes, lastPage };
  });
  const LAST_PAGE_AT = 144;
  database.overwrite(at + LAST_PAGE_AT, Uint8Array.of(lastPage + 3));
  expect(await checkPages(database.file)).toEqual({ lostPages: 3 });
});
