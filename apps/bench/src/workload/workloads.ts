import { peerBothWays, peerMerge, peerPull, peerRefresh } from "../peer/compare-peers.js";
import { commands, daemonStart, httpReads, httpWrites, importExport } from "./daemons.js";
import { entryHistory, historyWrites } from "./history.js";
import { merge, orderedKind, reads, writes } from "./library.js";
import { bothWays, earlyLatency, pull, refresh, rejoin, schemaRefresh, warmLatency } from "./replication.js";
import { shop } from "./shop.js";
import type { Workload } from "./workload.js";

export const WORKLOADS: readonly Workload[] = [
  { id: "W1", isInQuickRun: true, run: refresh },
  { id: "W2", isInQuickRun: true, run: pull },
  { id: "W3", run: bothWays },
  { id: "W4", run: earlyLatency },
  { id: "W5", run: merge },
  { id: "W7", isInQuickRun: true, run: writes },
  { id: "W8", isInQuickRun: true, run: reads },
  { id: "W8", isInQuickRun: true, run: httpReads },
  { id: "W11", isInQuickRun: true, run: commands },
  { id: "W12", isInQuickRun: true, run: importExport },
  { id: "W13", isInQuickRun: true, run: daemonStart },
  { id: "W14", isInQuickRun: true, run: httpWrites },
  { id: "W15", isInQuickRun: true, run: schemaRefresh },
  { id: "W16", isInQuickRun: true, run: rejoin },
  { id: "W17", run: orderedKind },
  { id: "W18", run: historyWrites },
  { id: "W19", run: entryHistory },
  { id: "W20", isInQuickRun: true, run: warmLatency },
  { id: "W21", isInQuickRun: true, run: shop },
];

/** The same workloads for the other libraries. */
export const PEER_WORKLOADS: readonly Workload[] = [
  { id: "W1", run: peerRefresh },
  { id: "W2", run: peerPull },
  { id: "W3", run: peerBothWays },
  { id: "W5", run: peerMerge },
];
