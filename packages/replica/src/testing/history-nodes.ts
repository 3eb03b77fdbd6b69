import { expect, onTestFinished } from "vitest";
import type { HistoryOptions, ReplicaOptions, Transaction } from "../index.js";
import { closeAll, expectSound, type TestNode, topology } from "./test-topology.js";

export const DAY_MS = 86_400_000;

type Nodes<N extends number, All extends TestNode[] = []> = All["length"] extends N
  ? All
  : Nodes<N, [...All, TestNode]>;

/** Opens a cluster with history enabled. Its nodes are verified and closed when the test ends. */
export const historyNodes = async <N extends 1 | 2 | 3>(
  count: N,
  options: Partial<ReplicaOptions> = {},
): Promise<Nodes<N>> => {
  const nodes = await topology(["a", "b", "c"].slice(0, count), { history: true, chunk: undefined, ...options });
  onTestFinished(async () => {
    await expectSound(nodes);
    await closeAll(nodes);
  });
  return nodes as Nodes<N>;
};

/** Runs a transaction as the actor `app BY`, and returns its ID. */
export const writeAs = async (
  { replica }: TestNode,
  by: string,
  work: (tx: Transaction) => unknown,
): Promise<string> => {
  const { transactionId } = await replica.transact(work, { by });
  if (transactionId === undefined) throw new Error(`The transaction by ${by} was not recorded.`);
  return transactionId;
};

/** Returns the actors of a node's transactions, oldest first. */
export const actorsAt = async ({ replica }: TestNode, options: HistoryOptions = {}): Promise<string[]> =>
  (await replica.history({ ...options, oldestFirst: true })).transactions.map(({ by }) => by);

/** Sets the clocks forward without firing any timers, and then purges. */
export const purgeAfter = async (nodes: readonly TestNode[], ms: number): Promise<void> => {
  for (const { clock } of nodes) clock.micros += ms * 1_000;
  for (const { replica } of nodes) await replica.purge();
};

/** Lets time pass on `nodes`, including their estimates of their partners' clocks, and expects each node to purge. */
export const elapseAndPurge = async (nodes: readonly TestNode[], ms: number): Promise<void> => {
  for (const { clock } of nodes) clock.advance(ms);
  for (const { replica } of nodes) expect((await replica.purge()).kind).toBe("purged");
};
