import { type Measurement, mediansOf } from "../report/measurement.js";
import type { EntryWrites } from "../subject/node-history.js";
import { type Node, startNode } from "./nodes.js";
import { text } from "./workload.js";

const ROUNDS = 8;
const BULK = { count: 5_000, perTransaction: 500, writers: 1 };

/** The write workloads that each round runs, in order. Each round uses a separate set of entries. */
const WRITES: readonly (Omit<EntryWrites, "from"> & { readonly what: string; readonly goal: number })[] = [
  { what: "creations, 500 per transaction", action: "create", ...BULK, goal: 1.15 },
  { what: "changes, 500 per transaction", action: "change", ...BULK, goal: 1.15 },
  { what: "durable changes by one writer", action: "change", count: 500, perTransaction: 1, writers: 1, goal: 1.15 },
  { what: "changes by 500 writers", action: "change", count: 5_000, perTransaction: 1, writers: 500, goal: 1.5 },
  { what: "deletions, 500 per transaction", action: "delete", ...BULK, goal: 1.15 },
];

/** Compares the CPU time of writes with and without history. */
export const historyWrites = async (): Promise<readonly Measurement[]> => {
  const nodes = { off: await startNode(), on: await startNode() };
  await nodes.on.turnHistoryOn();
  const jobs = WRITES.flatMap(({ what, goal: _, ...writes }) =>
    Object.entries(nodes).map(
      ([name, node]) =>
        [`${name} ${what}`, (round: number) => node.writeEntries({ ...writes, from: round * BULK.count })] as const,
    ),
  );
  const ms = await mediansOf(ROUNDS, Object.fromEntries(jobs));
  return WRITES.map(({ what, count, goal }) => ({
    what: `CPU time of ${text(count)} ${what}, with history`,
    value: ms[`on ${what}`] as number,
    unit: "ms",
    limit: { subject: "without history", value: ms[`off ${what}`] as number },
    goal,
    usage: ms.usage[`on ${what}`],
  }));
};

const FEW_RECORDS = 10_000;
/** The number of entries whose history is read, and the number of transactions per entry. */
const READ = { entries: 200, transactions: 5 };
const OTHER_ENTRIES = 1_000;

/** Measures the time to read one entry's history, which should not depend on the number of history records. */
export const entryHistory = async (records = 1_000_000): Promise<readonly Measurement[]> => {
  const [few, many] = [await nodeWithRecords(FEW_RECORDS), await nodeWithRecords(records)];
  const read = (node: Node) => async () => (await node.readHistories(READ.entries, READ.transactions)) / READ.entries;
  const { fewMs, manyMs, usage } = await mediansOf(16, { fewMs: read(few), manyMs: read(many) });
  return [
    {
      what: `CPU time of the history of one entry, among ${text(records)} records`,
      value: manyMs,
      unit: "ms",
      limit: { subject: `among ${text(FEW_RECORDS)}`, value: fewMs },
      goal: 1.3,
      usage: usage.manyMs,
    },
  ];
};

/**
 * Starts a node with about `records` history records. The records that the benchmark reads are spread evenly through
 * the history.
 */
const nodeWithRecords = async (records: number): Promise<Node> => {
  const node = await startNode();
  await node.turnHistoryOn();
  const write = (action: EntryWrites["action"], from: number, count: number) =>
    node.writeEntries({ action, from, count, perTransaction: 1, writers: 500 });
  await write("create", READ.entries, OTHER_ENTRIES);
  let written = OTHER_ENTRIES;
  for (let part = 1; part <= READ.transactions; part += 1) {
    await write(part === 1 ? "create" : "change", 0, READ.entries);
    for (written += READ.entries; written < (records * part) / READ.transactions; written += OTHER_ENTRIES)
      await write("change", READ.entries, OTHER_ENTRIES);
  }
  return node;
};
