import { misspelt } from "@concordat/storage/internal";
import { printableActor } from "../record/actor.js";
import { matchingTransactions, type TransactionFilter } from "./history-filter.js";
import type { HistoryLog } from "./history-log.js";

const SUGGESTIONS_MAX = 5;

/**
 * The number of transactions whose actors are compared, starting with the newest transaction in the selected period.
 */
const COMPARED_MAX = 10_000;

/**
 * Returns the actors that the caller may have meant, for a filter that has matched no transaction. The result is empty
 * if the filter names no actor, or if no actor is similar.
 */
export const similarActorsOf = async (
  log: HistoryLog,
  filter: TransactionFilter,
): Promise<{ readonly similarActors?: readonly string[] }> => {
  const { by, after } = filter;
  if (by === undefined || after !== undefined) return {};
  const actors = new Set<string>();
  let compared = 0;
  for await (const { records } of matchingTransactions(log, { ...filter, by: undefined, isNewestFirst: true })) {
    actors.add(records[0].actor);
    compared += 1;
    if (compared === COMPARED_MAX) break;
  }
  const similar = new Set([...actors].flatMap((actor) => similarStartOf(printableActor(actor), by) ?? []));
  similar.delete(by);
  return similar.size === 0 ? {} : { similarActors: [...similar].slice(0, SUGGESTIONS_MAX) };
};

/**
 * Finds a sequence of words in `actor` that resembles `by`, and returns the prefix of `actor` that ends with those
 * words. A filter matches actors by their leading words, so the result can be passed as `by`. For example, `ann`
 * resembles `app ann nightly`, and gives `app ann`.
 */
export const similarStartOf = (actor: string, by: string): string | undefined => {
  const [words, { length }] = [actor.split(" "), by.split(" ")];
  for (let end = length; end <= words.length; end += 1) {
    const run = words.slice(end - length, end).join(" ");
    if (run.toLowerCase().includes(by.toLowerCase()) || misspelt(by, [run])) return words.slice(0, end).join(" ");
  }
  return undefined;
};
