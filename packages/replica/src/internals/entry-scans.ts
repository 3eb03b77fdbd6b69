import type { Replica } from "../api/replica.js";
import type { CacheSource } from "../query/cache-source.js";
import type { EntryVisitor } from "../read/entry-reader.js";
import { findInternals, internalsOf } from "./internals-of.js";

/** Creates a source for a cache of entries. It starts at the newest commit. */
export const cacheSourceOf = (replica: Replica): CacheSource => internalsOf(replica).cacheSource();

/**
 * Visits all entries like `Replica.entries`, but lets `visitor` read the raw records. It pauses every few hundred
 * entries until the caller asks for more.
 */
export const visitEntries = (replica: Replica, visitor: EntryVisitor): AsyncIterable<void> =>
  findInternals(replica)?.visitEntries(visitor) ?? visitEach(replica, visitor);

async function* visitEach(replica: Replica, visitor: EntryVisitor): AsyncGenerator<void> {
  for await (const entry of replica.entries()) {
    visitor.entry(entry);
    yield;
  }
}
