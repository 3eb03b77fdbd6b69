import { expect, it, vi } from "vitest";
import { PartlyDone } from "../model/data/done-acts.js";
import type { DataApi } from "./data-api.js";
import { EntryWriter } from "./write-entries.js";

// Comparing this many entries can take longer than the default of five seconds on a busy machine.
vi.setConfig({ testTimeout: 60_000 });

const entries = Array.from({ length: 25_000 }, (_, at) => ({ uuid: `u${at}`, attributes: { price: 1 } }));

/**
 * Creates a writer whose mock node rejects the transactions with the given sequence numbers. The sizes of the accepted
 * transactions are recorded.
 */
const writerWith = (isRecorded: boolean, ...rejected: readonly number[]) => {
  const sizes: number[] = [];
  const stored = new Map(entries.map((entry) => [entry.uuid, entry]));
  let asked = 0;
  const transact: DataApi["transact"] = async (operations) => {
    asked += 1;
    if (rejected.includes(asked)) throw new Error("The disk is full.");
    sizes.push(operations.length);
    for (const { uuid, attributes } of operations as typeof entries) stored.set(uuid, { uuid, attributes });
    return { changeId: { ts: asked }, ...(isRecorded && { transactionId: `t${asked}` }) };
  };
  const read = async (uuids: readonly string[]) => ({ entries: uuids.map((uuid) => stored.get(uuid)) });
  const api = { transact, entries: read, findCommit: async () => undefined } as unknown as DataApi;
  const writer = new EntryWriter(api, { attributes: {} }, { suffix: "", isProgram: false });
  return { sizes, changeAll: () => writer.changeAll(entries.map((entry) => [entry, { price: 2 }])) };
};

it("splits a large action into transactions, and undoes all of them together", async () => {
  const { sizes, changeAll } = writerWith(true);
  expect((await changeAll()).undoing).toMatchObject({ kind: "revert", transactions: ["t1", "t2", "t3"] });
  expect(sizes).toEqual([10_000, 10_000, 5_000]);
});

it("reports how much of a failed action was written, and can resume undoing the action after an interruption", async () => {
  const { sizes, changeAll } = writerWith(false, 3, 5);
  const failure: unknown = await changeAll().catch((error: unknown) => error);
  if (!(failure instanceof PartlyDone) || failure.act.undoing.kind !== "write-back") throw failure;
  expect(failure.message).toContain("20,000 of 25,000");
  expect(failure.act.words).toBe("Changed price of 20,000 entries");
  await expect(failure.act.undoing.write()).rejects.toThrow("The disk is full.");
  await failure.act.undoing.write();
  expect(sizes).toEqual([10_000, 10_000, 10_000, 10_000]);
});
