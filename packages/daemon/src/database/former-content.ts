import { readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { type Replica, wasDeleted } from "@concordat/replica";
import { leftoversIn } from "@concordat/system/files";
import { rewriteLines } from "../files/rewrite-lines.js";

/** A location that `compact` could not clear, and that an operator has to clean up manually. */
export interface LeftContent {
  readonly path: string;
  /** A description of the location, with advice. It is printed after the path, to form a sentence. */
  readonly is: string;
  /** The number of remaining entries, if known. */
  readonly entries?: number;
}

export interface PlaceContext {
  readonly dbPath: string;
  readonly replica: Replica;
  /** The directory into which the node writes backups. */
  readonly backupDirectory?: string | undefined;
}

interface Place {
  readonly find: (context: PlaceContext) => Promise<readonly string[]>;
  /**
   * Erases deleted data from a path. Resolves to a description of the remaining data, or to `undefined` if nothing
   * remains.
   */
  readonly clear: (path: string, context: PlaceContext) => Promise<LeftContent | undefined>;
}

const named =
  (pattern: RegExp, folder = "") =>
  async ({ dbPath }: Pick<PlaceContext, "dbPath">): Promise<string[]> => {
    const directory = join(dbPath, folder);
    const names = await readdir(directory).catch(() => []);
    return names.filter((name) => pattern.test(name)).map((name) => join(directory, name));
  };

const removed = async (path: string): Promise<undefined> => {
  await rm(path, { recursive: true, force: true });
};

/**
 * Every location outside the database that can contain old entry data. Code that writes such data must register its
 * location here, so that `compact` clears or reports it.
 */
export const PLACES_OF_FORMER_CONTENT = {
  /** Entries that a refresh or restore discarded, including files that an operator has renamed to `kept-*`. */
  discarded: {
    find: named(/^(discarded|kept)-.*\.ndjson/),
    clear: async (path, { replica }) => {
      const entries = await rewriteLines(path, async (line) =>
        (await wasDeleted(replica, JSON.parse(line).state)) ? undefined : line,
      );
      const is = `still contains ${entries === 1 ? "1 entry" : `${entries} entries`} that nobody deleted. Import the file to recover its contents.`;
      return entries === 0 ? undefined : { path, is, entries };
    },
  },
  /** Entries that other nodes deleted while this node was offline. */
  removed: { find: named(/^removed-.*\.ndjson$/), clear: removed },
  /** Incomplete files left by killed processes, including temporary copies of backups for a restore. */
  unfinished: { find: ({ dbPath }) => unfinishedIn(dbPath), clear: removed },
  /** A damaged database that an operator or a restore has moved aside. */
  aside: {
    find: named(/^damaged|\.set-aside$/),
    clear: async (path) => ({ path, is: "holds an unreadable database with all of its data." }),
  },
  backups: {
    find: async ({ backupDirectory }) => (backupDirectory === undefined ? [] : [backupDirectory]),
    clear: async (path) => {
      const count = (await readdir(path).catch(() => [])).filter((name) => /\.backup(\.age)?$/.test(name)).length;
      const which = count === 1 ? "a backup" : `${count} backups`;
      const is = `still holds ${which} from before the compaction. To erase deleted data immediately, make a new backup and then remove the old ${count === 1 ? "one" : "ones"}.`;
      return count === 0 ? undefined : { path, is };
    },
  },
} as const satisfies Readonly<Record<string, Place>>;

/**
 * Lists the locations of old data. Call this before the database is copied, while no file is being written.
 *
 * @returns a function that clears the listed locations, and resolves to the locations that still contain data
 */
export const formerContentOf = async (context: PlaceContext): Promise<() => Promise<LeftContent[]>> => {
  const found = await Promise.all(
    Object.values<Place>(PLACES_OF_FORMER_CONTENT).map(async ({ find, clear }) => ({
      clear,
      paths: await find(context),
    })),
  );
  return async () => {
    const left: LeftContent[] = [];
    for (const { clear, paths } of found)
      for (const path of paths) {
        const one = await clear(path, context);
        if (one !== undefined) left.push(one);
      }
    return left;
  };
};

/** Removes incomplete files left by killed processes. Call this at startup, after the node has locked `dbPath`. */
export const removeLeftovers = async (dbPath: string): Promise<void> => {
  for (const path of await unfinishedIn(dbPath)) await removed(path);
};

/**
 * Lists incomplete files, including the `.restore-*` and `*.ndjson.rest` files that a data directory may still contain.
 */
const unfinishedIn = async (dbPath: string): Promise<string[]> => [
  ...(await leftoversIn(dbPath)),
  ...(await named(/^\.restore-|\.ndjson\.rest$/)({ dbPath })),
];
