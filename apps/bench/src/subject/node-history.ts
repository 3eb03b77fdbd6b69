import { sampleAttributes, sampleUuid } from "../sample/sample-entries.js";
import { opened } from "./node.js";

export const turnHistoryOn = (): Promise<void> => opened().replica.setHistory({ enabled: true });

/** Arguments for `writeEntries`. */
export interface EntryWrites {
  readonly action: "create" | "change" | "delete";
  /** The index of the first sample entry. */
  readonly from: number;
  readonly count: number;
  readonly perTransaction: number;
  readonly writers: number;
}

let nextPrice = 0;

/** Writes each of `count` sample entries once, and returns the CPU time in milliseconds. */
export const writeEntries = ({ action, from, count, perTransaction, writers }: EntryWrites): Promise<number> => {
  let next = from;
  const writer = async (): Promise<void> => {
    while (next < from + count) {
      const start = next;
      next += perTransaction;
      await opened().replica.transact(async (transaction) => {
        for (let index = start; index < start + perTransaction; index += 1) {
          const uuid = sampleUuid(index);
          if (action === "create") await transaction.create(sampleAttributes(index), { uuid });
          else if (action === "change") await transaction.modify(uuid, { price: nextPrice++ });
          else await transaction.delete(uuid);
        }
      });
    }
  };
  return processorTimeOf(() => Promise.all(Array.from({ length: writers }, writer)));
};

/** Reads the history of each of the first `count` sample entries, and returns the CPU time in milliseconds. */
export const readHistories = (count: number, transactionsEach: number): Promise<number> =>
  processorTimeOf(async () => {
    for (let index = 0; index < count; index += 1) {
      const { transactions } = await opened().replica.history({ entry: sampleUuid(index) });
      if (transactions.length !== transactionsEach)
        throw new Error(`Expected ${transactionsEach} transactions, but got ${transactions.length}.`);
    }
  });

const processorTimeOf = async (job: () => Promise<unknown>): Promise<number> => {
  const before = process.cpuUsage();
  await job();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1_000;
};
