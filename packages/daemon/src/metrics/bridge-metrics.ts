import type { BridgeFacts } from "@concordat/replica/internal";
import type { StatusMetric } from "./status-metrics.js";

type BridgeMetric = StatusMetric<readonly BridgeFacts[]>;

/** Defines a metric that combines all bridges of a node. It has no sample on a node without a bridge. */
const ofBridges = (
  name: string,
  help: string,
  value: (bridge: BridgeFacts) => number,
  combine = (one: number, other: number): number => one + other,
): BridgeMetric => ({
  name,
  help,
  kind: "gauge",
  labels: [],
  read: (bridges) => (bridges.length > 0 ? [{ value: bridges.map(value).reduce(combine) }] : []),
});

export const BRIDGE_METRICS: readonly BridgeMetric[] = [
  ofBridges(
    "concordat_bridge_active",
    "Number of PostgreSQL bridges that are active on this node, and not on standby.",
    ({ isActive }) => Number(isActive),
  ),
  ofBridges(
    "concordat_bridge_last_success_timestamp_seconds",
    "Last time by which the PostgreSQL bridge had completed a turn in both directions, or 0.",
    ({ lastSuccessMs = 0 }) => lastSuccessMs / 1_000,
    (one, other) => Math.min(one, other),
  ),
  ofBridges(
    "concordat_bridge_rejected_rows",
    "Number of rows that the PostgreSQL bridge has set aside, or that have no UUID.",
    ({ rejectedRows }) => rejectedRows,
  ),
  ofBridges(
    "concordat_bridge_unwatched_tables",
    "Number of tables whose changes the PostgreSQL bridge may miss.",
    ({ unwatchedTables }) => unwatchedTables,
  ),
];
