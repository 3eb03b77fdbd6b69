import type { StorageError } from "@concordat/storage";
import type { Replica } from "../api/replica.js";
import { expectAllowed } from "../database/damage-state.js";
import type { ReportedLoss } from "../maintenance/salvage/loss-reports.js";
import { findInternals, internalsOf } from "./internals-of.js";

/**
 * Resolves when damage is found in the open replica's database. The replica must then be reopened.
 *
 * @internal
 */
export const whenDamaged = (replica: Replica): Promise<StorageError> => internalsOf(replica).damaged;

/**
 * Stores the losses that other members have reported, so that this node's status lists them.
 *
 * @internal
 */
export const observeLosses = (replica: Replica, reported: readonly ReportedLoss[]): Promise<void> =>
  internalsOf(replica).lossReports.observe(reported);

/** @throws ReplicaError `database_corrupt` if the replica's database is damaged or has holes. */
export const expectComplete = (replica: Replica): void => {
  const internals = findInternals(replica);
  if (internals) expectAllowed(internals.queries.database, "list");
};
