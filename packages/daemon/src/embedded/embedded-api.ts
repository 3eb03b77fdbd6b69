import { findServedNode, loggerOfPort, type ServedNode } from "@concordat/cluster/internal";
import { createApi, Problem, problemOfError, problemResponse } from "@concordat/http-api";
import type { StatusDetail } from "@concordat/http-api/json";
import { internalsOf, listBridgeFacts } from "@concordat/replica/internal";
import { Hono } from "hono";
import { createAdminApi, type FeaturesAnswer } from "../admin/admin-api.js";
import { siteJson } from "../admin/site-json.js";
import { StopRequests } from "../admin/stop-requests.js";
import { localActor } from "../listeners/local-actor.js";
import { conflictCount } from "../metrics/conflict-count.js";
import type { NodeMetrics } from "../metrics/node-metrics.js";
import { TokenDirectory } from "../token/token-directory.js";
import { VERSION } from "../version.js";
import { type EmbeddedParts, readStatus } from "./embedded-status.js";

/** The routes that would change something that the application's code decides. */
const DAEMON_ROUTES = ["stop", "rules", "kinds", "tokens/*"].map((path) => `/v1/admin/${path}`);

/**
 * Composes the daemon's admin API and data API around an application's replica.
 *
 * @param onMetrics is called at the first scrape. Until then, the process does not pay for collecting metrics.
 */
export const createEmbeddedApi = (parts: EmbeddedParts, onMetrics: (metrics: NodeMetrics) => void): Hono["fetch"] => {
  const { backups, directory, discardedFiles, identityBackup, log, record, replica } = parts;
  const logger = loggerOfPort(log);
  const stopping = internalsOf(replica).closing;
  const membership = () => findServedNode(replica)?.network.membership;
  const sites = () => membership()?.service.fleet.map(siteJson) ?? [];
  const status = (detail?: StatusDetail) => readStatus(parts, detail);

  let collected: NodeMetrics | undefined;
  const scrape = async (): Promise<string> => {
    const { createNodeMetrics } = await import("../metrics/node-metrics.js");
    if (collected === undefined) {
      collected = createNodeMetrics();
      const countConflicts = conflictCount(replica, () => performance.now());
      collected.serve({
        status: () => status("brief"),
        sites,
        countConflicts,
        bridges: () => listBridgeFacts(replica),
      });
      onMetrics(collected);
    }
    return collected.text();
  };
  const data = createApi({
    access: "unchecked",
    replica,
    status,
    sites,
    metrics: { text: scrape, observeRequest: (request) => collected?.observeRequest(request) },
    log,
    version: VERSION,
  });

  const compose = (served: ServedNode | undefined): Hono => {
    const admin = createAdminApi({
      replica,
      reload: async (options) =>
        options?.dryRun ? { kind: "dry-run", changed: [], restartNeeded: [], changes: [] } : reject(),
      certificates: served?.network.certificates,
      membership: served?.network.membership.service,
      tokens: new TokenDirectory(directory),
      discardedFiles,
      directory,
      backups,
      backupRecord: record,
      clusterBackup: () => membership()?.topologyBackups?.last,
      identityBackup,
      formerContent: () => ({ dbPath: directory, backupDirectory: backups.directory }),
      logger,
      stopping,
      stopRequests: new StopRequests(),
    });
    return new Hono()
      .onError((error) => problemResponse(problemOfError(error)))
      .use(localActor)
      .on(["POST", "PUT", "DELETE"], DAEMON_ROUTES, reject)
      .get("/v1/admin/features", (c) => c.json({ features: [] } satisfies FeaturesAnswer))
      .route("/v1/admin", admin)
      .route("/", data);
  };

  let current: { readonly served: ServedNode | undefined; readonly app: Hono } | undefined;
  return (request, bindings) => {
    // The application can call `serve`, or close its result, at any time.
    const served = findServedNode(replica);
    if (current === undefined || current.served !== served) current = { served, app: compose(served) };
    return current.app.fetch(request, bindings);
  };
};

const reject = (): never => {
  throw new Problem(
    "method_not_allowed",
    "This change needs a daemon, but an application runs this node. Change the application's code instead, and restart it.",
  );
};
