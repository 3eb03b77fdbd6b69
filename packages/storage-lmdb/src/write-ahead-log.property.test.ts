import { copyFile, mkdtemp, readdir, readFile, rm, truncate, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { afterAll, beforeAll, expect, it } from "vitest";
import { packBatch } from "./packed-batch.js";
import { WriteAheadLog } from "./write-ahead-log.js";

/** The ID of LMDB's last transaction. */
const AFTER = 7;
const BLOCK_BYTES = 512;

let directory: string;

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), "storage-lmdb-log-"));
});

afterAll(() => rm(directory, { recursive: true }));

/**
 * Writes the log of a killed process, with `rotated` commits in an interrupted checkpoint and `since` later commits.
 */
const writeLog = async (name: string, rotated: number, since: number): Promise<void> => {
  const { log } = await WriteAheadLog.open(join(directory, name), AFTER);
  for (let number = 0; number < rotated + since; number += 1) {
    if (number === rotated && since > 0) log.rotate();
    const operations = [{ key: Buffer.from(`key ${number}`), value: Buffer.alloc((number * 97) % 700, number) }];
    await log.append([packBatch({ operations })]);
  }
  await log.close(false);
};

type Damage = { readonly file: number; readonly at: number } & (
  | { readonly kind: "bit"; readonly bit: number }
  | { readonly kind: "zeroed block" | "cut off" | "missing" }
);

/** Corrupts a log file. `damage.at` gives the position as a fraction of `recordBytes`. */
const damageFile = async (file: string, recordBytes: number, damage: Damage): Promise<void> => {
  const at = Math.floor(damage.at * recordBytes);
  if (damage.kind === "missing") return rm(file);
  if (damage.kind === "cut off") return truncate(file, at);
  const bytes = await readFile(file);
  if (damage.kind === "bit") bytes[at] = (bytes[at] ?? 0) ^ (1 << damage.bit);
  else
    bytes
      .subarray(at - (at % BLOCK_BYTES))
      .subarray(0, BLOCK_BYTES)
      .fill(0);
  return writeFile(file, bytes);
};

/** Returns the size of the records in a log file, excluding the preallocated space after them. */
const recordBytesOf = async (file: string): Promise<number> =>
  (await readFile(file)).findLastIndex((byte) => byte !== 0) + 1;

const keysIn = async (name: string): Promise<string[] | "store_corrupt"> => {
  try {
    const { log, memtable } = await WriteAheadLog.open(join(directory, name), AFTER);
    await log.close(false);
    return Array.from(memtable.over([], { from: new Uint8Array(0) }), ({ key }) => Buffer.from(key).toString());
  } catch (error) {
    return Object(error).code;
  }
};

it("either recovers every acknowledged commit from a corrupt log or reports store_corrupt", async () => {
  const kind = fc.oneof(
    fc.record({ kind: fc.constant("bit" as const), bit: fc.nat(7) }),
    fc.record({ kind: fc.constantFrom("zeroed block" as const, "cut off" as const, "missing" as const) }),
  );
  const damage = fc.tuple(
    fc.record({ file: fc.nat(), at: fc.double({ min: 0, max: 1, maxExcluded: true, noNaN: true }) }),
    kind,
  );
  let logs = 0;
  await fc.assert(
    fc.property(
      fc.integer({ min: 1, max: 12 }),
      fc.nat(6),
      fc.array(damage, { minLength: 1, maxLength: 20 }),
      async (rotated, since, damages) => {
        logs += 1;
        await writeLog(`sound${logs}`, rotated, since);
        const all = await keysIn(`sound${logs}`);
        expect(all).toHaveLength(rotated + since);
        const files = (await readdir(directory)).filter((file) => file.startsWith(`sound${logs}.`));
        for (const [place, how] of damages) {
          const damaged = files[place.file % files.length] ?? "";
          for (const file of files) await copyFile(join(directory, file), join(directory, `copy${file}`));
          const target = join(directory, `copy${damaged}`);
          await damageFile(target, await recordBytesOf(target), { ...place, ...how });
          expect([all, "store_corrupt"]).toContainEqual(await keysIn(`copysound${logs}`));
          for (const file of files) await rm(join(directory, `copy${file}`), { force: true });
        }
      },
    ),
    { numRuns: 20 },
  );
});
