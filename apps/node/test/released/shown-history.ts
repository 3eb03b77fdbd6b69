import type { EntryJson, HistoryPageJson } from "@concordat/http-api/json";
import { parsedLines } from "./shown-node.js";

/** The replication port of the stored node. The node's signed membership statement contains this port. */
export const HISTORY_PORT = 9455;

/** The output that a released version produced for the stored node that records history. */
export interface StoredHistory {
  /** The time of the last write. Tests set their clock to it. */
  readonly shownAt: string;
  readonly uuids: Readonly<Record<"tea" | "order" | "line", string>>;
  /** A cluster token with the scope `monitor`. */
  readonly token: string;
  /** The ID of the revert that restored the order and its line. */
  readonly restoringRevert: string;
  readonly shown: ShownHistory;
}

export interface ShownHistory {
  readonly entries: readonly EntryJson[];
  readonly transactions: readonly Pick<HistoryPageJson["transactions"][number], "id" | "by">[];
}

/**
 * Reads the entries and the recorded transactions of a running node.
 *
 * @param run runs a command and returns its standard output
 */
export const shownHistory = async (run: (...args: string[]) => Promise<string>): Promise<ShownHistory> => ({
  entries: parsedLines(await run("export")) as EntryJson[],
  transactions: (parsedLines(await run("history", "--json")) as HistoryPageJson["transactions"]).map(({ id, by }) => ({
    id,
    by,
  })),
});
