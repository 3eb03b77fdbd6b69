import { NodeMembership } from "@concordat/cluster/node";
import type { Config } from "@concordat/config";
import type { Role } from "@concordat/membership";
import { createLogger } from "../log/logger.js";

/** A node's partners as read from its files: those in server.toml, plus the cluster's members. */
export interface PartnersOfFiles {
  readonly config: Config;
  /** The origins of the partners that are not configured in server.toml. */
  readonly memberOrigins: ReadonlySet<string>;
  /** The node's role. Absent if the node is not a member of a cluster. */
  readonly role?: Role;
  /** Set if the node is a site. */
  readonly isSite?: true;
  /** Set if the node was a member, and has left its cluster or was removed. */
  readonly isRemoved?: true;
}

/**
 * Reads the partners of a stopped node. Throws a `CommandError` with the code `membership_unreadable` if the membership
 * file cannot be read.
 */
export const partnersOfFiles = async (config: Config): Promise<PartnersOfFiles> => {
  const { dbPath, replication } = config;
  if (replication === undefined) return { config, memberOrigins: new Set() };
  const membership = await NodeMembership.open(replication, dbPath, createLogger("fatal"));
  const { memberOrigins, service } = membership;
  return {
    config: membership.configBeside(config),
    memberOrigins,
    ...(service.role && { role: service.role }),
    ...(service.site && { isSite: true }),
    ...(service.removal && { isRemoved: true }),
  };
};
