import { join } from "node:path";
import { readText, writeText } from "./archive-marker.js";

/** Returns the name of a kind's folder. Characters that have a meaning in paths or glob patterns are escaped. */
export const folderOfKind = (kind: string): string =>
  kind.replace(/^_|[^\w-]/gu, (character) => `~${Buffer.from(character).toString("hex")}`);

/** Adds the DuckDB view of a kind to `views.sql`, or updates it. The kind must have at least one file. */
export const writeView = async (root: string, kind: string, mode: number): Promise<void> => {
  const path = join(root, "views.sql");
  const head = `create or replace view "${kind.replaceAll('"', '""')}" as`;
  const files = join(root.replace(/[*?[]/g, "[$&]"), folderOfKind(kind), "*", "*.parquet").replaceAll("'", "''");
  const view = `${head}
select * exclude (_file)
from read_parquet('${files}', union_by_name = true, hive_partitioning = false, filename = '_file')
qualify row_number() over (partition by _uuid, _date order by _changed desc, _file desc) = 1;`;
  const views = (await readText(path))?.trim().split("\n\n") ?? [];
  if (views.includes(view)) return;
  await writeText(path, `${[...views.filter((other) => !other.startsWith(head)), view].join("\n\n")}\n`, mode);
};
