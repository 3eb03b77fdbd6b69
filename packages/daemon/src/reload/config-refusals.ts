import { once } from "node:events";
import { existsSync } from "node:fs";
import { stat } from "node:fs/promises";
import { createServer } from "node:net";
import { learnedCertificatesPath, membershipPath } from "@concordat/cluster/files";
import type { BindAddress, Config } from "@concordat/config";
import { fingerprint, loadIdentity } from "@concordat/identity";
import {
  CommandError,
  cannotListen,
  codeOf,
  describeFailure,
  EXIT_CODE,
  type Failure,
  formatAddress,
} from "@concordat/system";
import { retentionFilter } from "../database/retention-filter.js";
import { checkAdminSocket } from "../listeners/admin-socket.js";
import { refuseOtherSpelling } from "./refuse-other-spelling.js";

/**
 * Returns the reasons why `concordat server` would fail on this machine despite a valid configuration, such as an
 * unusable port, key or socket. Changes nothing.
 */
export const configRefusals = async (config: Config): Promise<readonly Failure[]> => {
  const checks = [
    refuseFileAsDatabase(config),
    refuseOtherSpelling(config),
    checkAdminSocket(config.adminBindPath),
    config.bindAddress && config.api.tls && refuseUnusableTls(config),
    refuseSharedCertificate(config),
    refuseOwnCertificate(config),
    refuseUnusableFiles(config),
    refuseForeignAddress(config.replication?.bindAddress),
    refuseForeignAddress(config.bindAddress),
    refuseForeignAddress(config.sync?.bindAddress),
    refuseUnusableSync(config),
    refuseUnusableServer(config),
    ...(config.retention ?? []).map(async (rule) => retentionFilter(rule)),
  ];
  const results = await Promise.allSettled(checks);
  return results.flatMap((result) =>
    result.status === "fulfilled" || isOutOfSight(result.reason) ? [] : [describeFailure(result.reason)],
  );
};

// These imports are dynamic so that `concordat configtest` loads only the code that this configuration needs.

const refuseUnusableTls = async ({ api }: Config): Promise<void> => {
  const { readApiTls } = await import("../listeners/api-tls.js");
  await readApiTls(api);
};

/** Checks the page, the key file and the TLS files in `[sync]`. */
export const refuseUnusableSync = async (config: Config): Promise<void> => {
  if (config.sync === undefined) return;
  const { readSyncFiles } = await import("../sync/sync-files.js");
  await readSyncFiles(config.sync, config);
};

const refuseUnusableServer = async ({ storage }: Config): Promise<void> => {
  if (storage.type !== "postgres") return;
  const { probePostgres } = await import("@concordat/storage-postgres");
  const found = await probePostgres(storage.url);
  if (found.kind !== "refused") return;
  throw new CommandError(`Cannot use url in [storage]: ${found.message}`, {
    exitCode: EXIT_CODE.badConfiguration,
    code: "bad_configuration",
  });
};

/** Checks that the files containing the node's identity and its list of partners are readable. */
const refuseUnusableFiles = async ({ dbPath, replication }: Config): Promise<void> => {
  if (replication === undefined) return;
  if (replication.partners.length === 0) await loadIdentity(dbPath);
  if (existsSync(learnedCertificatesPath(dbPath))) {
    const { readLearnedCertificates } = await import("@concordat/cluster/stored");
    await readLearnedCertificates(dbPath);
  }
  if (existsSync(membershipPath(dbPath))) {
    const { readMembership } = await import("@concordat/cluster/stored");
    await readMembership(dbPath);
  }
};

/** Checks that the address belongs to this machine, by binding to a free port at that address. */
const refuseForeignAddress = async (address: BindAddress | undefined): Promise<void> => {
  if (address === undefined) return;
  const server = createServer();
  try {
    server.listen(0, address.host);
    await once(server, "listening");
  } catch (error) {
    throw cannotListen(formatAddress(address), "bindaddress", error);
  } finally {
    server.close();
  }
};

/**
 * Rejects a partner that is configured with this node's own certificate. A node that pulled from itself would mistake
 * its own changes for a fork and change its server UUID.
 */
export const refuseOwnCertificate = async ({ dbPath, replication }: Config): Promise<void> => {
  if (replication === undefined || replication.partners.length === 0) return;
  const own = (await loadIdentity(dbPath))?.certificate.fingerprintSha256;
  const partner = replication.partners.find(({ certificates }) => certificates.some((der) => fingerprint(der) === own));
  if (partner === undefined) return;
  throw refused(`The certificate configured for ${partner.origin.text} is this node's own certificate.`);
};

/**
 * Rejects a certificate that two partners share, as the replication listener does. Partners of type "pull" are exempt
 * because they never connect.
 */
const refuseSharedCertificate = async ({ replication }: Config): Promise<void> => {
  const holders = new Map<string, string>();
  for (const { type, origin, certificates } of replication?.partners ?? []) {
    for (const known of type === "pull" ? [] : certificates.map(fingerprint)) {
      const holder = holders.get(known) ?? origin.text;
      if (holder !== origin.text)
        throw refused(`The same certificate is configured for both ${holder} and ${origin.text}.`);
      holders.set(known, holder);
    }
  }
};

const refused = (message: string): CommandError =>
  new CommandError(message, {
    exitCode: EXIT_CODE.badConfiguration,
    code: "bad_configuration",
    remedy:
      "Each partner has its own certificate. Run `concordat show-replication-certificate` on the partner to print it.",
  });

const refuseFileAsDatabase = async ({ dbPath, storage, replication }: Config): Promise<void> => {
  if (storage.type !== "lmdb" && replication === undefined) return;
  const found = await stat(dbPath).catch(() => undefined);
  if (found === undefined || found.isDirectory()) return;
  throw new CommandError(`${dbPath} exists but is not a directory.`, {
    exitCode: EXIT_CODE.badConfiguration,
    code: "bad_configuration",
    remedy: "Set db_path to a different path.",
  });
};

/**
 * Returns whether a check failed only because permission was denied. A user who cannot read the node's directory can
 * still check the configuration file.
 */
const isOutOfSight = (error: unknown): boolean => {
  const cause = error instanceof Error ? error.cause : undefined;
  return [error, cause].some((one) => ["EACCES", "EPERM", "ENOTDIR"].includes(codeOf(one) ?? ""));
};
