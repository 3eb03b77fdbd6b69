import { FEATURES, type ProtocolLimits, serversMaxFor } from "@concordat/protocol";
import type { ServerLimit } from "../api/replica-status.js";
import type { Database } from "../database/database.js";
import type { ReplicaContext } from "../database/replica-context.js";

/**
 * Thresholds, as fractions of the number of servers that a version vector can hold.
 *
 * Sites stop adding writers first. They are many and reboot often, and would otherwise use up the rows that protect the
 * full nodes. The last fifth is reserved for joins, refreshes and restores, and for nodes that are offline and do not
 * know how large the vector has become.
 */
const WARNING_FRACTION = 0.25;
const SITE_FRACTION = 0.5;
const FULL_NODE_FRACTION = 0.8;

/** Returns how close the version vector is to its size limit, or `undefined` while the limit is far away. */
export const serverLimitOf = (database: Database, limits: ProtocolLimits): ServerLimit | undefined => {
  const partner = database.partnerLimits.lowest;
  const serversMax = partner?.serversMax ?? serversMaxFor(limits, FEATURES);
  const servers = database.state.ruv.size;
  if (servers < serversMax * WARNING_FRACTION) return undefined;
  const protectedUntil = Math.floor(serversMax * (database.site ? SITE_FRACTION : FULL_NODE_FRACTION));
  const isReached = servers >= protectedUntil;
  const supporter = partner ? `${partner.origin} supports` : "Concordat supports";
  const size = `The version vector has ${servers} of the ${serversMax} rows that ${supporter}.`;
  const consequence = isReached
    ? "This node no longer takes a new writer UUID after a reboot, so a rollback of its disk can lose writes."
    : `At ${protectedUntil} rows, this node stops taking a new writer UUID after a reboot, and a rollback of its disk can then lose writes.`;
  const remedy = partner
    ? `Upgrade Concordat on ${partner.origin}.`
    : isReached
      ? "Do not roll back or copy this node's disk. Restore a Concordat backup instead."
      : "Each node adds a row when it writes after a reboot, and in some deployments after every restart. Restart the nodes less often.";
  return { servers, serversMax, isReached, message: `${size} ${consequence}`, remedy };
};

/** Logs one warning when the version vector approaches its size limit, and another when protection ends. */
export class ServerLimitWarnings {
  #logged: ServerLimit | undefined;

  constructor(private readonly context: Pick<ReplicaContext, "limits" | "log">) {}

  check(database: Database): void {
    const limit = serverLimitOf(database, this.context.limits);
    const isNews = limit?.isReached !== this.#logged?.isReached;
    this.#logged = limit;
    if (limit === undefined || !isNews) return;
    const { message, ...fields } = limit;
    this.context.log.warn("server_limit_near", message, fields);
  }
}
