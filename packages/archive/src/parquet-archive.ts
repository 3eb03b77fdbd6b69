import { randomBytes } from "node:crypto";
import { readdir, readFile, rm } from "node:fs/promises";
import { join, resolve } from "node:path";
import { type Archive, type ArchiveRow, pacing, ReplicaError, systemClock } from "@concordat/replica";
import { expectOnlyOptions } from "@concordat/replica/portable";
import { leftoversIn } from "@concordat/system/files";
import { durableFolder, fileModeIn, writeArchiveFile } from "./archive-files.js";
import { archiveMarker } from "./archive-marker.js";
import { folderOfKind, writeView } from "./archive-views.js";
import { encodeParquet, hasRows } from "./parquet-file.js";
import { TableColumns } from "./table-columns.js";

/** Options for `parquetArchive`. */
export interface ParquetArchiveOptions {
  /**
   * This node's name in the archive's marker file. It must differ between nodes. The default is a random ID that is
   * stored in the database. With a name, the node remains the owner even if it loses its whole database.
   */
  readonly node?: string | undefined;
}

/**
 * Returns an archive that writes Parquet files into an existing directory, grouped by kind and month. Each file is
 * flushed and read back before its entries are deleted. `views.sql` in the directory defines a DuckDB view of each kind.
 *
 * @example
 * ```ts
 * import { defineKinds, lmdbStorage, openReplica } from "concordat";
 * import { parquetArchive } from "concordat/archive";
 *
 * const db = await openReplica({
 *   storage: lmdbStorage("./data"),
 *   kinds: defineKinds({ order: { placedAt: { type: "date", ordered: true } } }),
 *   retention: { order: { by: "placedAt", keepMs: 400 * 86_400_000, archive: parquetArchive("/mnt/archive") } },
 * });
 * await db.close();
 * ```
 */
export const parquetArchive = (directory: string, options: ParquetArchiveOptions = {}): Archive => {
  expectOnlyOptions(options, { node: true });
  if (typeof directory !== "string" || directory === "")
    throw new ReplicaError("invalid_argument", "parquetArchive() needs the path of a directory.");
  const root = resolve(directory);
  const archive = async (rows: readonly ArchiveRow[]): Promise<void> => {
    const mode = await fileModeIn(root);
    const written: string[] = [];
    try {
      for (const file of filesOf(rows)) written.push(await writeFile(root, file, mode));
      for (const kind of new Set(rows.map((row) => row.kind))) await writeView(root, kind, mode);
    } catch (error) {
      // No entry of this batch will be deleted, and each retry would otherwise add another copy of these files.
      await Promise.allSettled(written.map((path) => rm(path)));
      throw error;
    }
  };
  return Object.assign(archive, { marker: archiveMarker(root, options.node) });
};

interface FileContent extends Pick<ArchiveRow, "kind" | "types"> {
  readonly month: string;
  readonly rows: ArchiveRow[];
}

const filesOf = (rows: readonly ArchiveRow[]): FileContent[] => {
  const files: FileContent[] = [];
  for (const row of rows) {
    const { kind, types } = row;
    const month = row.date.toISOString().slice(0, 7);
    const file = files.findLast((one) => one.kind === kind && one.month === month && one.types === types);
    if (file) file.rows.push(row);
    else files.push({ kind, month, types, rows: [row] });
  }
  return files;
};

/** Writes a durable file that has been read back, and returns its path. */
const writeFile = async (root: string, { kind, month, rows, types }: FileContent, mode: number): Promise<string> => {
  const folder = await durableFolder(await durableFolder(root, await folderOfKind(root, kind)), month);
  for (const leftover of await leftoversIn(folder)) await rm(leftover, { force: true });
  const path = join(folder, nextFileName(await readdir(folder)));
  const columns = new TableColumns(types);
  const pause = pacing(systemClock);
  const check = async (unfinished: string): Promise<void> => {
    if (!(await hasRows(await readFile(unfinished), columns, rows, pause).catch(() => false)))
      throw new Error(`${path} could not be read back with the values that were written. Check the archive's disk.`);
  };
  await writeArchiveFile(path, { force: false, mode, check }, async (append) => {
    for await (const bytes of encodeParquet(columns, [rows], pause)) await append(bytes);
  });
  return path;
};

/**
 * Numbers the files of a folder, so that their names give the order of duplicate rows without relying on a clock. The
 * random part keeps names unique if earlier files have been moved elsewhere.
 */
const nextFileName = (names: readonly string[]): string => {
  const last = names.reduce((highest, name) => Math.max(highest, Number(/^(\d{8})-/.exec(name)?.[1] ?? 0)), 0);
  return `${String(last + 1).padStart(8, "0")}-${randomBytes(4).toString("hex")}.parquet`;
};
