import { readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { type Replica, wasDeleted } from "@concordat/replica";
import { leftoversIn } from "@concordat/system/files";
import { rewriteLines } from "../files/rewrite-lines.js";

/** What `compact` has left, and a person has to decide on. */
export interface LeftContent {
  readonly path: string;
  /** What it is, and what to do: follows the path in a sentence. */
  readonly is: string;
  /** If it is known. */
  readonly entries?: number;
}

export interface PlaceContext {
  readonly dbPath: string;
  readonly replica: Replica;
  /** Of `[backup]`. */
  readonly backupDirectory?: string | undefined;
}

interface Place {
  readonly find: (context: PlaceContext) => Promise<readonly string[]>;
  /** Removes what was deleted. Resolves to what is left of it; `undefined` where no former content is. */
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
 * Every place beside the database that keeps former content of entries. Whoever writes another one adds it here: then
 * `compact` clears it, or says what is left, and a start removes what a killed run has left of it.
 */
export const PLACES_OF_FORMER_CONTENT = {
  /** What a refresh or a restore has discarded, and the same once somebody has put it aside. */
  discarded: {
    find: named(/^(discarded|kept)-.*\.ndjson/),
    clear: async (path, { replica }) => {
      const entries = await rewriteLines(path, async (line) =>
        (await wasDeleted(replica, JSON.parse(line).state)) ? undefined : line,
      );
      const is = `still has ${entries === 1 ? "1 entry" : `${entries} entries`} that nobody has deleted: to have them again, import it`;
      return entries === 0 ? undefined : { path, is, entries };
    },
  },
  /** What others had deleted while this node was away. */
  removed: { find: named(/^removed-.*\.ndjson$/), clear: removed },
  /** What killed runs have begun: files of any of these kinds, and copies of backups for a restore. */
  unfinished: { find: ({ dbPath }) => unfinishedIn(dbPath), clear: removed },
  /** A damaged database, which a person has moved aside, or a restore. */
  aside: {
    find: named(/^damaged|\.set-aside$/),
    clear: async (path) => ({ path, is: "keeps a database that did not read, with all that was in it" }),
  },
  backups: {
    find: async ({ backupDirectory }) => (backupDirectory === undefined ? [] : [backupDirectory]),
    clear: async (path) => {
      const count = (await readdir(path).catch(() => [])).filter((name) => name.endsWith(".backup")).length;
      const [which, it] = count === 1 ? ["a backup", "it"] : [`${count} backups`, "them"];
      const is = `has ${which} from before, until new ones take the place: to erase somebody at once, make a new one, then remove ${it}`;
      return count === 0 ? undefined : { path, is };
    },
  },
} as const satisfies Readonly<Record<string, Place>>;

/**
 * Call it before the databases are copied, while no file is being written. @returns a function that clears the places
 * as they were then, and resolves to what is left.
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

/** Call it at the start of a node, which has locked `dbPath`. */
export const removeLeftovers = async (dbPath: string): Promise<void> => {
  for (const path of await unfinishedIn(dbPath)) await removed(path);
};

/** Up to 0.2.0, the copy for a restore had a name of its own, and so had the rest of a file that was being cleared. */
const unfinishedIn = async (dbPath: string): Promise<string[]> => [
  ...(await leftoversIn(dbPath)),
  ...(await named(/^\.restore-|\.ndjson\.rest$/)({ dbPath })),
];
