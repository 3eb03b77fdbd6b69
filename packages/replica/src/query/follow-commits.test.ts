import { memoryStorage } from "@concordat/storage";
import { expect, onTestFinished, test } from "vitest";
import { defineKinds, openReplica } from "../index.js";

const kinds = defineKinds({ line: { cents: { type: "integer" } } });
const LINES_PER_TRANSACTION = 50;
const TRANSACTIONS = 3;

test.each(["live", "liveTotals"] as const)("%s returns all of a local transaction or none of it", async (method) => {
  const replica = await openReplica({ storage: memoryStorage(), kinds });
  onTestFinished(() => replica.close());
  const book = async (): Promise<void> => {
    for (let round = 0; round < TRANSACTIONS; round += 1)
      await replica.transact(async (tx) => {
        for (let line = 0; line < LINES_PER_TRANSACTION; line += 1) await tx.kinds.line.create({ cents: 100 });
      });
  };
  let booking: Promise<void> | undefined;
  const counts: number[] = [];
  const { line } = replica.kinds;
  for await (const result of method === "live" ? line.live({}) : line.liveTotals({ of: "cents" })) {
    counts.push("added" in result ? result.entries.length : (result[0]?.count ?? 0));
    booking ??= book();
    if (counts.at(-1) === TRANSACTIONS * LINES_PER_TRANSACTION) break;
  }
  await booking;
  expect(counts.filter((count) => count % LINES_PER_TRANSACTION !== 0)).toEqual([]);
});
