import type { HistoryPageJson } from "@concordat/http-api/json";
import type { DaemonClient } from "../client/daemon-client.js";
import type { HistoryFilter } from "./history-filter.js";

/**
 * Warns if `--since` may have missed transactions of the selected actor or site. While a node's clock is behind its
 * newest change, for example after a dead battery, its transactions all get nearly the same, outdated time.
 */
export const stoppedClockLines = async (
  daemon: DaemonClient,
  { by, since, site }: HistoryFilter,
): Promise<readonly string[]> => {
  if (since === undefined || (by ?? site) === undefined) return [];
  const until = new Date(Date.parse(since) - 1).toISOString();
  const query = new URLSearchParams({ ...(by && { by }), ...(site && { site }), until, limit: "2" });
  const { transactions } = await daemon.json<HistoryPageJson>({ method: "GET", path: `/v1/history?${query}` });
  const [last, previous] = transactions;
  if (!last || last.isReverted || last.server !== previous?.server) return [];
  if (Date.parse(last.at) !== Date.parse(previous.at)) return [];
  return [
    `Warning: several earlier transactions, including ${last.shortId}, have the same time (${last.at}), and are not selected. If their node's clock had been reset, they were made later than that. To review them, run concordat history without --since.`,
  ];
};
