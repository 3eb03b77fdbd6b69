import type { Config } from "@concordat/config";
import { formatCount, formatDuration } from "@concordat/system";

/**
 * Returns the warnings about what the other nodes will do after a restore.
 *
 * @param config the node's configuration, whose partners include the cluster's members
 * @param ageMs the age of the backup
 */
export const restoreWarnings = ({ replication }: Config, ageMs: number): string[] => {
  if (replication === undefined || replication.partners.length === 0) return [];
  const { changelogMaxAgeMs, partners } = replication;
  const sites = partners.filter(({ site }) => site !== undefined).length;
  const subject = sites === 1 ? "1 site, which" : `${formatCount(sites)} sites, which`;
  return [
    ...(sites === 0
      ? []
      : [
          `Warning: this cluster has ${subject} will send back the changes that were made after the backup. A restore alone does not undo a mistake. To undo one, use \`concordat revert\`, or see "Roll back the whole cluster" in docs/guides/disaster-recovery.md.`,
        ]),
    ...(ageMs <= changelogMaxAgeMs
      ? []
      : [
          `Warning: the backup is ${formatDuration(ageMs)} old, but deletions are purged after ${formatDuration(changelogMaxAgeMs)} (changelog_max_age). Entries that were deleted after the backup can return, and then replicate to the other nodes.`,
        ]),
  ];
};
