import type { ReplicaContext } from "../database/replica-context.js";
import type { Queries } from "../query/queries.js";
import type { Duties } from "../reindex/duties.js";
import type { FullSuppliers } from "../replication/link/full-suppliers.js";
import type { Remedies } from "../replication/link/remedies.js";
import type { Writer } from "../transaction/writer.js";

/** The author of the job's transactions in the history. */
export const ACTOR = "retention";

export interface RetentionContext
  extends Pick<ReplicaContext, "clock" | "closing" | "database" | "live" | "log" | "random" | "wakeJobs"> {
  readonly queries: Queries;
  readonly duties: Duties;
  /** Returns the writer, or throws if the replica is closed, damaged or read-only. */
  readonly writable: () => Writer;
  readonly suppliers: FullSuppliers;
  readonly remedies: Remedies;
}
