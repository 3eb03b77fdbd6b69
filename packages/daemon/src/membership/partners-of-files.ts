import { NodeMembership } from "@concordat/cluster/node";
import type { Config } from "@concordat/config";
import type { Role } from "@concordat/membership";
import { createLogger } from "../log/logger.js";

/** The partners in server.toml and the members, from a node's files. */
export interface PartnersOfFiles {
  readonly config: Config;
  /** The partners that server.toml does not name. */
  readonly memberOrigins: ReadonlySet<string>;
  /** Absent for a node that is no member of a topology. */
  readonly role?: Role;
}

/** For a stopped node. @throws CommandError `membership_unreadable` */
export const partnersOfFiles = async (config: Config): Promise<PartnersOfFiles> => {
  const { dbPath, replication } = config;
  if (replication === undefined) return { config, memberOrigins: new Set() };
  const membership = await NodeMembership.open(replication, dbPath, createLogger("fatal"));
  const { memberOrigins, service } = membership;
  return { config: membership.configBeside(config), memberOrigins, ...(service.role && { role: service.role }) };
};
