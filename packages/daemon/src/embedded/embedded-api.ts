import { join } from "node:path";
import { findServedNode, loggerOfPort, type ServedNode } from "@concordat/cluster/internal";
import { createApi, Problem, problemOfError, problemResponse } from "@concordat/http-api";
import { DEFAULT_THRESHOLDS, type Remedy, remedyText, type StatusDetail } from "@concordat/http-api/json";
import type { Log, Replica } from "@concordat/replica";
import { internalsOf } from "@concordat/replica/internal";
import { onAbort } from "@concordat/replica/portable";
import { Hono } from "hono";
import { createAdminApi, type FeaturesAnswer } from "../admin/admin-api.js";
import { type NodeStatus, nodeStatus } from "../admin/node-status.js";
import { siteJson } from "../admin/site-json.js";
import { StopRequests } from "../admin/stop-requests.js";
import { BackupRecord } from "../database/backup-record.js";
import type { DiscardedFiles } from "../database/discarded-files.js";
import type { DiskSpace } from "../database/disk-space.js";
import { identityBackupOptions } from "../database/identity-files.js";
import { ScheduledBackups } from "../database/scheduled-backups.js";
import { keepImports } from "../imports/keep-imports.js";
import { localActor } from "../listeners/local-actor.js";
import { TokenDirectory } from "../token/token-directory.js";
import { VERSION } from "../version.js";
import { rewordConfiguration, rewordForApplication } from "./application-remedy.js";

interface EmbeddedNode {
  readonly replica: Replica;
  readonly directory: string;
  readonly discardedFiles: DiscardedFiles;
  readonly room: DiskSpace;
  readonly log: Log;
}

/** The routes that would change something that the application's code decides. */
const DAEMON_ROUTES = ["stop", "rules", "kinds", "tokens/*"].map((path) => `/v1/admin/${path}`);

/** Composes the daemon's admin API and data API around an application's replica. */
export const createEmbeddedApi = async (node: EmbeddedNode): Promise<Hono["fetch"]> => {
  const { directory, discardedFiles, log, replica } = node;
  const logger = loggerOfPort(log);
  const stopping = internalsOf(replica).closing;
  const membership = () => findServedNode(replica)?.network.membership;
  const origin = () => membership()?.origin;
  const identityBackup = () => identityBackupOptions(findServedNode(replica)?.directory ?? directory, origin());
  // Backups go next to the given file. The directory's parent may not be writable, or not on the persistent disk.
  const record = await BackupRecord.open(directory, join(directory, "concordat.sock"), logger);
  const backups = new ScheduledBackups(
    { identityBackup, replica, record, logger, origin, holdsEverything: () => true },
    undefined,
  );
  onAbort(stopping, () => void backups.close());
  const imports = keepImports(replica, directory, stopping);
  const sites = () => membership()?.service.fleet.map(siteJson) ?? [];
  const data = createApi({ replica, status: (detail) => readStatus(node, detail), sites, log, version: VERSION });

  const compose = (served: ServedNode | undefined): Hono => {
    const admin = createAdminApi({
      replica,
      reload: async (options) =>
        options?.dryRun ? { kind: "dry-run", changed: [], restartNeeded: [], changes: [] } : reject(),
      certificates: served?.network.certificates,
      membership: served?.network.membership.service,
      dismissRetention: (kind) => membership()?.retention.dismiss(kind) ?? false,
      tokens: new TokenDirectory(directory),
      discardedFiles,
      imports,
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
      .get("/v1/admin/features", (c) => c.json({ features: ["backups", "site-rights"] } satisfies FeaturesAnswer))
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

const readStatus = ({ directory, discardedFiles, replica, room }: EmbeddedNode, detail?: StatusDetail): NodeStatus => {
  const { certificates, membership, refused = { list: () => [] } } = findServedNode(replica)?.network ?? {};
  const node = {
    origin: membership?.origin,
    startedAtMs: performance.timeOrigin,
    version: VERSION,
    file: directory,
    thresholds: DEFAULT_THRESHOLDS,
    room,
    certificates,
    membership,
    discardedFiles,
    memberFile: findServedNode(replica)?.keeper,
    clients: undefined,
    watch: undefined,
  };
  const reword = <T extends { readonly remedies?: Remedy | undefined }>(problem: T): T => {
    const remedies = problem.remedies && rewordForApplication(problem.remedies);
    return remedies ? { ...problem, remedies, remedy: remedyText(remedies, directory) } : problem;
  };
  const status = nodeStatus({ replica, refused, node }, detail);
  const conditions = (status.conditions ?? []).map((one) => ({
    ...reword(one),
    message: rewordConfiguration(one.message),
  }));
  return { ...status, conditions, partners: status.partners.map(reword) };
};
