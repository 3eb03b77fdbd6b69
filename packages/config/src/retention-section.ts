import type { RetentionConfig } from "./config.js";
import { parseLifetime } from "./duration.js";
import { type PathBase, readPath } from "./path-setting.js";
import type { TableReader } from "./table-reader.js";

const KEYS = ["by", "keep", "filter", "archive"];

/** Reads the `[retention.KIND]` tables. */
export const readRetention = (table: TableReader, base: PathBase): RetentionConfig[] =>
  table.keys.flatMap((kind) => {
    const rule = table.table(kind);
    return rule === undefined ? [] : readRule(kind, rule, base);
  });

const readRule = (kind: string, table: TableReader, base: PathBase): RetentionConfig => {
  table.rejectKeysExcept(KEYS);
  table.require("by", 'name the date that gives an entry\'s age, as in by = "placedAt"');
  const help = 'write a duration such as keep = "400d", and give months and years in days';
  return {
    kind,
    by: table.string("by") ?? "",
    keepMs: table.parsed("keep", parseLifetime, "invalid_duration", "not a valid duration", help)?.ms,
    filter: table.string("filter"),
    archive: readPath(table, "archive", base),
  };
};
