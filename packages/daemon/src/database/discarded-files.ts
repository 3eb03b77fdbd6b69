import { existsSync } from "node:fs";
import { mkdir, open, readdir, rm } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { type EntryJson, entryToJson, isoMicros } from "@concordat/http-api/json";
import type { DiscardedEntry } from "@concordat/replica";
import { syncDirectory, syncFile } from "@concordat/storage/durable-files";

const REMOVED_FILES_MAX = 10;

export interface DiscardedFile {
  readonly path: string;
  readonly entries: number;
}

interface DiscardedEntryJson extends EntryJson {
  /** When the entry was deleted. Absent for a live entry. */
  readonly deletedAt?: string;
  /** The entry's complete stored state, which `import` uses to recover the entry. */
  readonly state: string;
}

/** Manages the files of discarded entries in a database directory. */
export class DiscardedFiles {
  readonly #directory: string;
  #paths: readonly string[];
  #latest: string | undefined;

  private constructor(directory: string, paths: readonly string[]) {
    this.#directory = directory;
    this.#paths = paths;
  }

  static async in(directory: string): Promise<DiscardedFiles> {
    return new DiscardedFiles(directory, await discardedPaths(directory));
  }

  /** The paths of the files that still exist, oldest first. */
  get paths(): readonly string[] {
    this.#paths = this.#paths.filter((path) => existsSync(path));
    return this.#paths;
  }

  /** The most recent file that this process has written. */
  get latest(): string | undefined {
    return this.#latest;
  }

  async write(entries: AsyncIterable<DiscardedEntry>): Promise<DiscardedFile> {
    const file = await writeEntries(this.#directory, "discarded", entries);
    this.#latest = file.path;
    this.#paths = [...this.#paths, file.path];
    return file;
  }

  /**
   * Exports entries that were deleted on other nodes, in case the deletion was a mistake. Only the last few such files
   * are kept.
   */
  async writeRemoved(entries: AsyncIterable<DiscardedEntry>): Promise<DiscardedFile> {
    const file = await writeEntries(this.#directory, "removed", entries);
    const paths = await pathsIn(this.#directory, /^removed-.*\.ndjson$/);
    for (const path of paths.slice(0, -REMOVED_FILES_MAX)) await rm(path, { force: true });
    return file;
  }
}

/** Lists the files of discarded entries in a database directory, oldest first. */
export const discardedPaths = (directory: string): Promise<string[]> => pathsIn(directory, /^discarded-.*\.ndjson$/);

/**
 * Returns the path that an operator can rename a file of discarded entries to, so that the file is no longer reported.
 */
export const keptPath = (path: string): string => join(dirname(path), basename(path).replace(/^discarded/, "kept"));

/** Lists the matching files, oldest first. */
const pathsIn = async (directory: string, pattern: RegExp): Promise<string[]> => {
  const names = (await readdir(directory).catch(() => [])).filter((name) => pattern.test(name));
  return names.sort().map((name) => join(directory, name));
};

/** Writes one entry per line, and resolves once the file is durable. */
const writeEntries = async (
  directory: string,
  name: "discarded" | "removed",
  entries: AsyncIterable<DiscardedEntry>,
): Promise<DiscardedFile> => {
  await mkdir(directory, { recursive: true, mode: 0o700 });
  const path = join(directory, `${name}-${new Date().toISOString().replaceAll(":", "-")}.ndjson`);
  const file = await open(path, "wx", 0o600);
  let count = 0;
  try {
    for await (const entry of entries) {
      // A file of removed entries contains only live entries, without their replication state. If the state were
      // included, an import would recover only the values that were written concurrently with the deletion or after it.
      if (name === "removed" && entry.deletedAt) continue;
      const json = name === "removed" ? entryToJson(entry) : discardedToJson(entry);
      await file.appendFile(`${JSON.stringify(json)}\n`);
      count += 1;
    }
    await syncFile(file);
  } finally {
    await file.close();
  }
  await syncDirectory(dirname(path));
  return { path, entries: count };
};

const discardedToJson = (entry: DiscardedEntry): DiscardedEntryJson => ({
  ...entryToJson(entry),
  ...(entry.deletedAt && { deletedAt: isoMicros(entry.deletedAt.ts) }),
  state: entry.state,
});
