import { randomBytes } from "node:crypto";
import type { Config, ReplicationConfig } from "@concordat/config";
import { type Identity, loadOrCreateIdentity } from "@concordat/identity";
import { replicationOf } from "../files/replication-of.js";

export interface CertificateConfig extends Pick<Config, "dbPath"> {
  readonly replication: Pick<ReplicationConfig, "origin" | "partners" | "certificateRenewBeforeMs"> | undefined;
}

/**
 * Loads the node's identity, creating one if necessary. Throws a `CommandError` if `[replication]` is not configured.
 */
export const nodeIdentity = async (config: CertificateConfig): Promise<Identity> => {
  const { origin } = replicationOf(config);
  return loadOrCreateIdentity(config.dbPath, { origin: origin.text, nowMs: Date.now(), randomBytes });
};
