import type { ServerUuid } from "@concordat/crdt";
import type { Channel } from "@concordat/protocol";
import { vi } from "vitest";
import { outcomeOf } from "../api/failed-outcome.js";
import type { Database } from "../database/database.js";
import { internalsOf } from "../internals/internals-of.js";
import { WaitingStreams } from "../replication/consumer/waiting-streams.js";
import { settled } from "./event-loop.js";
import { Gate } from "./gate.js";
import type { TestNode } from "./test-topology.js";

export const databaseOf = ({ replica }: TestNode): Database => internalsOf(replica).queries.database;

export interface Round {
  /** The outcome or the error code of each pull. */
  readonly outcomes: readonly string[];
  /** The indexes of the pulls, in the order in which the hub has applied their streams. */
  readonly order: readonly number[];
  readonly commits: number;
}

/**
 * Makes `hub` pull over each channel while a transaction holds the write lock, so that the streams wait together in the
 * given order.
 *
 * @param whileWaiting called before the lock is released.
 */
export const pullTogether = async (
  hub: TestNode,
  dials: readonly (() => Channel)[],
  whileWaiting?: () => void,
): Promise<Round> => {
  const gate = new Gate();
  const holding = hub.replica.transact(() => gate.pass());
  await gate.reached;
  const pulls: Promise<string>[] = [];
  const applied: number[] = [];
  const { apply } = WaitingStreams.prototype;
  const spy = vi.spyOn(WaitingStreams.prototype, "apply").mockImplementation(function (this: WaitingStreams, ...args) {
    const index = pulls.length - 1;
    return apply.apply(this, args).finally(() => applied.push(index));
  });
  for (const dial of dials) {
    const pull = outcomeOf(hub.replica.pullFrom(dial()));
    pulls.push(pull.then(JSON.stringify, (error: { readonly code?: string }) => error.code ?? String(error)));
    await settled();
  }
  spy.mockRestore();
  let commits = 0;
  const stop = databaseOf(hub).commitStarted.listen(() => {
    commits += 1;
  });
  whileWaiting?.();
  gate.open();
  await holding;
  const outcomes = await Promise.all(pulls);
  stop();
  return { outcomes, order: [...[...dials.keys()].filter((index) => !applied.includes(index)), ...applied], commits };
};

/** Returns the writer UUID of a node's next change. */
export const writerOf = (node: TestNode): ServerUuid => databaseOf(node).writerUuid;
