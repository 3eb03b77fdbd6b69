import { hiddenProperty } from "@concordat/storage/internal";
import type { Replica } from "../api/replica.js";
import { internalsOf } from "./internals-of.js";

/** A reason why a sync route does not accept the writes of devices. */
export interface RouteFault {
  /** It is absent for a mistake in the node's set-up, which is reported as `sync-refused`. */
  readonly code?: "devices-waiting";
  readonly message: string;
  /** The arguments of the `concordat` command that corrects it on an administrator, or else an instruction. */
  readonly remedy: readonly string[] | string;
  readonly severity: "degraded" | "note";
}

/** The state of the verification of access tokens. */
export interface LoginFacts {
  readonly issuer: string;
  readonly failure: { readonly message: string; readonly isOutage: boolean } | undefined;
  readonly offlineGraceMs: number | undefined;
  readonly clockAheadMs: number | undefined;
}

/** Connects a replica's sync routes to its node's status and metrics. An application creates them independently. */
export interface RouteReports {
  /** For each cause that has occurred, a function that returns the fault for as long as it lasts. */
  readonly faultsByCause: Map<string, () => RouteFault | undefined>;
  /** The node's name in its cluster. */
  memberName?: string;
  login?: { readonly facts: LoginFacts } | undefined;
  metrics?: { observeSyncRefusal(reason: string): void; observeSyncRejection(code: string): void };
}

const REPORTS = hiddenProperty<object, RouteReports>("routeReports");

export const routeReportsOf = (replica: Replica): RouteReports => {
  const internals = internalsOf(replica);
  const reports = REPORTS.get(internals) ?? { faultsByCause: new Map() };
  REPORTS.set(internals, reports);
  return reports;
};

export const listRouteFaults = (replica: Replica): RouteFault[] =>
  [...routeReportsOf(replica).faultsByCause.values()].flatMap((read) => read() ?? []);
