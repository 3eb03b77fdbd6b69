import { readdir, stat } from "node:fs/promises";
import { join } from "node:path";
import { ignoring, readText, writeText } from "./archive-files.js";

/**
 * Returns the name of a kind's folder. Characters that have a meaning in paths or glob patterns are escaped. If the file
 * system ignores case, and another kind has taken the name, the whole name is escaped.
 */
export const folderOfKind = async (root: string, kind: string): Promise<string> => {
  const [name, otherName] = [kind.replace(/^_|[^\w-]/gu, escaped), kind.replace(/./gsu, escaped)];
  const names = await readdir(root);
  if (names.includes(otherName)) return otherName;
  return !names.includes(name) && (await stat(join(root, name)).catch(ignoring("ENOENT"))) ? otherName : name;
};

const escaped = (character: string): string => `~${Buffer.from(character).toString("hex")}`;

/** Adds the DuckDB view of a kind to `views.sql`, or updates it. The kind must have at least one file. */
export const writeView = async (root: string, kind: string, mode: number): Promise<void> => {
  const path = join(root, "views.sql");
  const folder = await folderOfKind(root, kind);
  const views = (await readText(path))?.trim().split("\n\n") ?? [];
  const own = views.findIndex((view) => view.replaceAll("\\", "/").includes(`/${folder}/*/*.parquet'`));
  const position = own === -1 ? views.length : own;
  // DuckDB ignores the case of names, even in quotes. The kind that was archived first keeps its name.
  const isTaken = (name: string): boolean =>
    views.slice(0, position).some((view) => view.toLowerCase().startsWith(viewHead(name).toLowerCase()));
  let name = kind;
  for (let number = 2; isTaken(name); number += 1) name = `${kind}_${number}`;
  const files = join(root.replace(/[*?[]/g, "[$&]"), folder, "*", "*.parquet").replaceAll("'", "''");
  // A UUID can be reused. Rows belong to one entry if they also share the date or the creation. Either can change.
  const view = `${viewHead(name)}
select * exclude (_file)
from read_parquet('${files}', union_by_name = true, hive_partitioning = false, filename = '_file')
qualify row_number() over (partition by _uuid, _date order by _changed desc, _file desc) = 1
  and row_number() over (partition by _uuid, _created order by _changed desc, _file desc) = 1;`;
  if (views[position] !== view) await writeText(path, `${views.toSpliced(position, 1, view).join("\n\n")}\n`, mode);
};

const viewHead = (name: string): string => `create or replace view "${name.replaceAll('"', '""')}" as`;
