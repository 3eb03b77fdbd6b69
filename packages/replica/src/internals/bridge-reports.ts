import { hiddenProperty } from "@concordat/storage/internal";
import type { Replica } from "../api/replica.js";
import { internalsOf } from "./internals-of.js";

/** A health condition of the PostgreSQL bridge. */
export interface BridgeProblem {
  readonly code:
    | "bridge-stalled"
    | "bridge-standby"
    | "bridge-rows-rejected"
    | "bridge-archive-lost"
    | "bridge-unwatched"
    | "bridge-misconfigured";
  readonly message: string;
  readonly remedy: string;
}

/** What a bridge has found in its last turns. */
export interface BridgeFacts {
  readonly isActive: boolean;
  readonly lastSuccessMs: number | undefined;
  readonly rejectedRows: number;
  readonly unwatchedTables: number;
  readonly problems: readonly BridgeProblem[];
}

/** Connects a replica's PostgreSQL bridges to its node. An application creates them independently. */
export interface BridgeReports {
  /** The bridges that run on the replica, by a key that identifies their mapping. */
  readonly bridges: Map<string, { readonly facts: BridgeFacts | undefined }>;
}

const REPORTS = hiddenProperty<object, BridgeReports>("bridgeReports");

export const bridgeReportsOf = (replica: Replica): BridgeReports => {
  const internals = internalsOf(replica);
  const reports = REPORTS.get(internals) ?? { bridges: new Map() };
  REPORTS.set(internals, reports);
  return reports;
};

export const listBridgeFacts = (replica: Replica): BridgeFacts[] =>
  [...bridgeReportsOf(replica).bridges.values()].flatMap(({ facts }) => facts ?? []);
