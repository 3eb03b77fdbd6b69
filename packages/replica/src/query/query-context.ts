import { UUID_BYTES, type Uuid } from "@concordat/crdt";
import type { Snapshot } from "@concordat/storage";
import type { Entry } from "../api/entry.js";
import type { EntryKind } from "../api/entry-kinds.js";
import { withSurviving, withVisible } from "../database/combined-rows.js";
import type { Database } from "../database/database.js";
import { entryKeyOfBytes } from "../database/key-space.js";
import { storedViews } from "../read/entry-reader.js";
import type { Candidate } from "./sorted-source.js";

/** A snapshot of the database, and the function that converts its rows to entries for the reader. */
export interface QueryContext {
  readonly database: Database;
  readonly snapshot: Snapshot;
  readonly viewsOf: (stored: readonly (Uint8Array | undefined)[], of?: EntryKind) => Promise<(Entry | undefined)[]>;
  /** Returns whether a transaction has replaced the stored entry, which the query then has to skip. */
  readonly isReplaced?: ((uuid: Uuid) => boolean) | undefined;
}

/**
 * Runs `read` on a snapshot of the latest commit.
 *
 * @param ignoresHoles whether to read the surviving entries of a database with holes, instead of failing.
 */
export const readingEntries = <T>(
  database: Database,
  read: (context: QueryContext) => Promise<T>,
  ignoresHoles = false,
): Promise<T> =>
  (ignoresHoles ? withSurviving : withVisible)(database, (snapshot) =>
    read({ database, snapshot, viewsOf: (stored, of) => storedViews(database, snapshot, stored, of) }),
  );

/** Returns a context whose reads fail once `signal` has aborted, so that a scan ends when its caller has gone. */
export const endedBy = (signal: AbortSignal | undefined, context: QueryContext): QueryContext => {
  if (signal === undefined) return context;
  const { snapshot } = context;
  const open = (): Snapshot => {
    signal.throwIfAborted();
    return snapshot;
  };
  return {
    ...context,
    snapshot: {
      getMany: async (keys) => open().getMany(keys),
      scan: async (range, limits) => open().scan(range, limits),
      ...(snapshot.visit && { visit: async (range, options, use) => open().visit?.(range, options, use) }),
      close: () => snapshot.close(),
    },
  };
};

/** Returns the stored rows of `candidates`, with at most one read. */
export const storedRowsOf = async (
  { snapshot }: Pick<QueryContext, "snapshot">,
  candidates: readonly Candidate[],
): Promise<readonly (Uint8Array | undefined)[]> =>
  candidates.every(({ stored }) => stored)
    ? candidates.map(({ stored }) => stored)
    : snapshot.getMany(candidates.map(({ key }) => entryKeyOfBytes(key, key.length - UUID_BYTES)));
