import { readFileSync } from "node:fs";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { DAMAGED, keyOf, linesOf, rowOf, rowsOf, SampleDatabase, scan } from "./testing/sample-database.js";
import { isWithin } from "./tree-walk.js";

const TIMEOUT_MS = 600_000;

it(
  "reads a damaged file correctly or rejects it, and salvages every row outside the reported gaps",
  async () => {
    const older = rowsOf(400);
    const template = await SampleDatabase.of(older);
    const rows = older.map((row, number) => (number % 90 === 0 ? rowOf(number, 20 * number) : row));
    for (const row of rows.filter((row) => !older.includes(row)))
      await (await template.open()).commit({ operations: [row] });
    await template.storage.close();
    const original = readFileSync(template.file);
    const everWritten = new Set(linesOf([...older, ...rows]));
    // Most structural information is in the two meta pages, and at the start of each other page.
    const page = fc.oneof(fc.nat(1), fc.nat(Math.min(original.length / 4_096, 64) - 1));
    const offset = fc.tuple(page, fc.oneof(fc.nat(170), fc.nat(4_095))).map(([number, at]) => number * 4_096 + at);
    const damage = fc.oneof(
      fc.nat(7),
      fc.constantFrom(Buffer.alloc(512), Buffer.alloc(512, 0xff), Buffer.alloc(4_096, "junk\x01")),
    );

    await fc.assert(
      fc.property(fc.noBias(offset), damage, async (at, bitOrBytes) => {
        const database = template.copy();
        if (typeof bitOrBytes === "number")
          database.overwrite(at, Uint8Array.of(original.readUInt8(at) ^ (1 << bitOrBytes)));
        else database.overwrite(at - (at % bitOrBytes.length), bitOrBytes);
        const gaps = await database.open().then(
          () => [],
          (error: unknown) => {
            expect(error).toMatchObject(DAMAGED);
            return database.salvage();
          },
        );
        const store = await database.open();
        const found = new Set(await scan(store));
        const lost = rows.filter((row) => !found.has(linesOf([row]).join()));
        expect([...found].filter((line) => !everWritten.has(line))).toEqual([]);
        expect(lost.filter(({ key }) => !gaps.some((gap) => isWithin(key, gap)))).toEqual([]);
        const { unproven } = database;
        const outdated = older.filter((row) => !rows.includes(row) && found.has(linesOf([row]).join()));
        if (unproven) expect(outdated.filter(({ key }) => !unproven.some((one) => isWithin(key, one)))).toEqual([]);
        expect(lost.length, "at most the rows of one page are lost").toBeLessThan(40);
        await store.commit({ operations: older });
        expect(await scan(await database.open())).toEqual(linesOf(older));
        await database.remove();
      }),
    );
  },
  TIMEOUT_MS,
);

it(
  "finds no damage in an intact file while it grows and shrinks",
  async () => {
    const database = await SampleDatabase.of([]);
    await database.storage.open();
    const change = fc.record({
      first: fc.nat(3_000),
      count: fc.integer({ min: 1, max: 1_500 }),
      step: fc.constantFrom(1, 1, 7),
      valueBytes: fc.constantFrom(undefined, undefined, 0, 300, 1_900, 5_000),
    });
    await fc.assert(
      fc.property(fc.array(change, { maxLength: 4 }), fc.boolean(), async (changes, endsEmpty) => {
        // Large commits to a database that is not current go directly to LMDB.
        const store = await database.storage.openStore("copy");
        const emptying = {
          first: 0,
          count: endsEmpty && changes.length === 4 ? 14_000 : 0,
          step: 1,
          valueBytes: undefined,
        };
        for (const { first, count, step, valueBytes } of [...changes, emptying]) {
          const value = valueBytes === undefined ? undefined : new Uint8Array(valueBytes);
          const operations = Array.from({ length: count }, (_, at) => ({ key: keyOf(first + at * step), value }));
          await Promise.all([store.integrity?.check(), store.commit({ operations })]);
        }
        await store.close();
      }),
      { endOnFailure: true },
    );
  },
  TIMEOUT_MS,
);
