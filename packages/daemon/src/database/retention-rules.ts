import type { Config, RetentionConfig } from "@concordat/config";
import type { Archive, setRetention } from "@concordat/replica";
import { retentionFilter } from "./retention-filter.js";

export type RetentionRules = Parameters<typeof setRetention>[1];

/** Converts the `[retention.KIND]` tables to the replica's rules. Throws a `CommandError` for an invalid filter. */
export const retentionRules = async (config: Config): Promise<RetentionRules> => {
  const rules = (config.retention ?? []).map(async (rule) => {
    const { by, filter: conditionText, keepMs, kind } = rule;
    const archive = await archiveOf(rule, config);
    return [kind, { by, keepMs, condition: retentionFilter(rule), conditionText, archive }] as const;
  });
  return Object.fromEntries(await Promise.all(rules));
};

const archiveOf = async (
  { archive }: RetentionConfig,
  { dbPath, replication }: Config,
): Promise<Archive | undefined> => {
  if (archive === undefined) return undefined;
  const { parquetArchive } = await import("@concordat/archive");
  // This name identifies the node even after it has lost its whole database.
  return parquetArchive(archive, { node: replication?.origin.text ?? dbPath });
};
