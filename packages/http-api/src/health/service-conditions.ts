import { type Condition, conditionOf, type Severity } from "./condition.js";
import type { BackupFacts, NodeFacts, TokenFacts, TopologyBackupFacts } from "./health-facts.js";
import { type Lifetime, type Stage, setClockOr, stageOf, timeText } from "./lifetime.js";
import { doing, oneWay, type Remedy, run, runAsAdministrator, runOn, type Step } from "./remedy.js";
import { routeConditions, syncConditions } from "./sync-conditions.js";

const DAY_MS = 86_400_000;
const NOTICE_MS = 14 * DAY_MS;
const IN_USE_MS = 7 * DAY_MS;

/**
 * Returns the conditions about things that the node cannot renew or fix itself: its configuration file, the data API's
 * certificate and tokens, the sync listener, the PostgreSQL bridge, and backups.
 *
 * @param hub the full node that this node follows, if it is a site
 */
export const serviceConditions = (node: NodeFacts, hub?: string): readonly Condition[] => [
  ...configConditions(node),
  ...tlsConditions("the data API", node.apiCertificate, node),
  ...tlsConditions("the sync listener", node.sync?.certificate, node),
  ...(node.sync ? syncConditions(node.sync, hub) : []),
  ...routeConditions(node),
  ...bridgeConditions(node),
  ...backupConditions(node, hub),
  ...backupKeyConditions(node),
  ...(node.tokens ?? []).flatMap((token) => tokenConditions(token, node)),
];

/**
 * Returns the severity `note` for an upcoming expiry while more than a fifth of the lifetime remains, because a regular
 * renewal may still happen during that time.
 */
const severityAt = ({ stage }: Stage, { notBeforeMs, notAfterMs }: Lifetime, nowMs: number): Severity =>
  stage === "expiring" && notAfterMs - nowMs >= (notAfterMs - notBeforeMs) / 5 ? "note" : "degraded";

const bridgeConditions = ({ bridgeProblems = [] }: NodeFacts): Condition[] =>
  bridgeProblems.map(({ code, message, remedy }) =>
    conditionOf("bridge", code, message, oneWay(doing("decide", remedy))),
  );

const configConditions = ({ configIssues = [] }: NodeFacts): Condition[] => {
  const [first, ...others] = configIssues;
  if (first === undefined) return [];
  const more = others.length === 0 ? "" : ` (and ${others.length} more)`;
  const remedy = oneWay(doing("edit-configuration", "fix the reported error"), run("configtest"), run("reload"));
  return [conditionOf("server.toml", "config-invalid", `${first.split("\n", 1)[0]}${more}`, remedy)];
};

/**
 * Reports late backups. A failed backup is retried, so a failure is reported only after two backup intervals. If no
 * backup has ever succeeded, a failure is reported immediately.
 */
const backupConditions = ({ backups, nowMs, topologyBackups }: NodeFacts, hub: string | undefined): Condition[] => {
  const { directory = "", everyMs = 0, failure, lastAtMs } = backups ?? {};
  const isLate = lastAtMs === undefined ? failure !== undefined : nowMs - lastAtMs >= 2 * everyMs;
  if (backups === undefined || !isLate) return topologyBackups ? missingBackups(topologyBackups, nowMs, hub) : [];
  const since =
    lastAtMs === undefined ? "No backup has ever been made." : `No backup has been made since ${timeText(lastAtMs)}.`;
  const message = `${since}${failure === undefined ? "" : ` The last attempt failed: ${failure}`}`;
  return [conditionOf(directory, "backup-late", message, writableAgain(backups))];
};

/** The condition is only a note on a node that has never made a backup, because nothing is exposed there yet. */
const backupKeyConditions = ({ otherBackupKeys }: NodeFacts): Condition[] => {
  if (otherBackupKeys === undefined) return [];
  const { isEncrypting, makesBackups, origin, recipients } = otherBackupKeys;
  const own = isEncrypting ? "still uses the keys that it has inherited" : "does not encrypt its backups";
  const message = `${origin} encrypts its backups for ${recipients.join(", ")}, but this node ${own}.`;
  const addTable = doing(
    "edit-configuration",
    "list the recipients that you trust in the [backup] table of server.toml",
  );
  const remedy = oneWay(addTable, run("reload"));
  return [conditionOf(origin, "backup-keys-differ", message, remedy, makesBackups ? "degraded" : "note")];
};

/**
 * Returns the remedy for a failed backup. With `ProtectSystem=strict`, systemd mounts everything read-only, even
 * directories that the user may write to.
 */
const writableAgain = ({ directory, failureCode }: BackupFacts): Remedy => {
  if (failureCode !== "EROFS")
    return oneWay(doing("make-room", `check that ${directory} is writable and has enough free space`), run("reload"));
  const unit = `under systemd, run "systemctl edit concordat" and add the lines [Service] and ReadWritePaths=${systemdPath(directory)} (otherwise, remount the disk read-write)`;
  return oneWay(doing("make-room", unit), doing("restart", "restart the daemon"));
};

const systemdPath = (path: string): string => (/\s/.test(path) ? JSON.stringify(path) : path);

/** The expected interval for manual backups, which are less frequent than scheduled ones. */
const BY_HAND_MS = 7 * DAY_MS;

/**
 * Reports missing backups for the whole cluster. Every member runs this check, because the node that used to make the
 * backups may be gone. A site stores only part of the data, so on a site the remedy applies to the site's hub (its full
 * node).
 */
const missingBackups = (
  { isKnown, last }: TopologyBackupFacts,
  nowMs: number,
  hub: string | undefined,
): Condition[] => {
  const words = `add a [backup] table to the server.toml of ${hub ?? "a node with enough disk space"}`;
  const reload = hub === undefined ? run("reload") : runOn(hub, "reload");
  const remedy = oneWay(doing("edit-configuration", words, hub), reload);
  if (last === undefined)
    return isKnown ? [conditionOf("backups", "no-backups", "No node in this cluster makes backups.", remedy)] : [];
  const { atMs, everyMs, origin } = last;
  if (nowMs - atMs < 2 * (everyMs || BY_HAND_MS)) return [];
  const message = `No node has made a backup since ${timeText(atMs)}, when ${origin} made the last one.`;
  return [conditionOf("backups", everyMs === 0 ? "no-backups" : "backup-missing", message, remedy)];
};

const tlsConditions = (
  listener: string,
  certificate: NodeFacts["apiCertificate"],
  { nowMs }: NodeFacts,
): Condition[] => {
  const life = certificate && stageOf(certificate, nowMs, NOTICE_MS);
  if (!certificate || !life) return [];
  const { file } = certificate;
  const words = `renew the certificate in ${file} and its key (the node loads them automatically)`;
  const replaced = doing("replace-file", words);
  const remedy = life.stage === "not-yet-valid" ? setClockOr("behind", [replaced]) : oneWay(replaced);
  const message = `The certificate of ${listener} ${life.text}.`;
  const severity = severityAt(life, certificate, nowMs);
  return [conditionOf(file, `api-certificate-${life.stage}`, message, remedy, severity)];
};

const tokenConditions = (token: TokenFacts, { administrator, nowMs }: NodeFacts): Condition[] => {
  const { name, usedAtMs, refusedAtMs } = token;
  const life = stageOf(token, nowMs, NOTICE_MS);
  if (life === undefined || life.stage === "not-yet-valid") return [];
  const isExpired = life.stage === "expired";
  const sentAtMs = isExpired ? refusedAtMs : usedAtMs;
  if (sentAtMs === undefined || nowMs - sentAtMs >= IN_USE_MS) return [];
  const message = `The token ${name}, which ${isExpired ? "a client still sends" : "is in use"}, ${life.text}.`;
  return [
    conditionOf(name, `token-${life.stage}`, message, renewed(token, administrator), severityAt(life, token, nowMs)),
  ];
};

/**
 * Returns the steps to rotate a token. The old token is revoked last, so that the client can keep using it until the
 * new token is installed.
 */
const renewed = (
  { name, nextName, scope, everywhere, notBeforeMs, notAfterMs }: TokenFacts,
  administrator: string | undefined,
): Remedy => {
  const hours = Math.max(1, Math.round((notAfterMs - notBeforeMs) / 3_600_000));
  const lifetime = hours % 24 === 0 ? `${hours / 24}d` : `${hours}h`;
  const token = (...args: readonly string[]): Step =>
    everywhere ? runAsAdministrator(administrator, "token", ...args, "--everywhere") : run("token", ...args);
  return oneWay(
    token("create", nextName, "--scope", scope, "--expires", lifetime),
    doing("give-token", `give the printed token to the client that uses ${name}`),
    token("revoke", name),
  );
};
