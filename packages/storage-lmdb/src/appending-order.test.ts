import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Operation } from "@concordat/storage";
import { expect, onTestFinished, test } from "vitest";
import { livePageBytes, openEnvironment, pageBytesOf } from "./environment.js";
import { packBatch } from "./packed-batch.js";
import { CHECKSUM_BYTES } from "./row-checksum.js";
import { TransactionWriter } from "./transaction-writer.js";

const openCopy = async ({ isReordered = true } = {}) => {
  const directory = await mkdtemp(join(tmpdir(), "concordat-pages-"));
  const file = join(directory, "copy.mdb");
  const environment = await openEnvironment(file);
  onTestFinished(async () => {
    await environment.close();
    await rm(directory, { recursive: true });
  });
  const writer = new TransactionWriter(environment, file, () => isReordered);
  const write = (...batches: readonly Operation[][]): Promise<void> =>
    writer.write(batches.map((operations) => packBatch({ operations })));
  return { environment, write };
};

const row = (key: string, value?: string): Operation => ({
  key: Buffer.from(key),
  value: value === undefined ? undefined : Buffer.from(value),
});

const rowsFrom = (space: string, from: number, count: number, valueBytes = 178): Operation[] =>
  Array.from({ length: count }, (_, at) =>
    row(`${space}${String(from + at).padStart(7, "0")}`, "x".repeat(valueBytes)),
  );

test("copying a database produces densely packed pages, even if each commit also writes a higher metadata key", async () => {
  const { environment, write } = await openCopy();
  await write([row("m-unfinished", "yes")]);
  for (let from = 0; from < 4_000; from += 500) await write([row("m-count", `${from}`), ...rowsFrom("e", from, 500)]);
  // The checksum adds four bytes to each row, and LMDB adds ten.
  expect((4_000 * 200) / livePageBytes(environment)).toBeGreaterThan(0.9);
});

test.for([300, 420, 520, 620, 900, 1_200, 1_800, 5_000])(
  "reordering the writes does not increase the page count when copying %i-byte values",
  async (valueBytes, { skip }) => {
    const liveBytes = async (isReordered: boolean): Promise<number> => {
      const { environment, write } = await openCopy({ isReordered });
      skip(pageBytesOf(environment) !== 4_096, "The sizes and the result apply to pages of 4 KiB.");
      await write(rowsFrom("m", 0, 6, 16));
      for (const from of [0, 300]) await write(rowsFrom("e", from, 300, valueBytes));
      return livePageBytes(environment);
    };
    expect(await liveBytes(true)).toBeLessThanOrEqual(await liveBytes(false));
  },
);

test("rows that are temporarily removed keep their values, unless the same transaction changes them", async () => {
  const { environment, write } = await openCopy();
  const expected = new Map<string, string>();
  const transactions = [
    [[row("f-kept", "1"), row("f-changed", "1"), row("f-removed", "1"), row("m-empty", ""), ...rowsFrom("z", 0, 40)]],
    [
      [row("f-changed", "2"), row("f-removed"), ...rowsFrom("f", 0, 300), ...rowsFrom("e", 0, 300)],
      [row("e0000007"), row("f-changed", "3"), row("z0000000"), ...rowsFrom("m", 0, 300)],
    ],
    [[...rowsFrom("a", 0, 300), row("e0000000"), row("e0000007", "again")]],
  ];
  for (const batches of transactions) {
    await write(...batches);
    for (const { key, value } of batches.flat())
      if (value) expected.set(String(key), String(value));
      else expected.delete(String(key));
    const stored = Array.from(environment.getRange({ start: Uint8Array.of(0) }), ({ key, value }) =>
      [key, value.subarray(0, -CHECKSUM_BYTES)].map((bytes) => Buffer.from(bytes).toString()),
    );
    expect(Object.fromEntries(stored)).toEqual(Object.fromEntries(expected));
  }
});
