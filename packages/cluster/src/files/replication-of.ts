import type { ReplicationConfig } from "@concordat/config";
import { CommandError, EXIT_CODE } from "@concordat/system";

/** Returns the `[replication]` section, or throws a `CommandError` if the configuration has none. */
export const replicationOf = <T extends Partial<ReplicationConfig>>({
  replication,
}: {
  readonly replication: T | undefined;
}): T => {
  if (replication === undefined) {
    throw new CommandError("This node has no identity, because its configuration has no [replication] section.", {
      exitCode: EXIT_CODE.badConfiguration,
      code: "replication_not_configured",
      remedy: "Add a [replication] section with origin and bindaddress.",
    });
  }
  return replication;
};
