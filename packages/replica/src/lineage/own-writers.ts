import { type ServerUuid, seenIn } from "@concordat/crdt";
import type { Database } from "../database/database.js";
import type { InheritedWriters } from "../database/inherited-writers.js";
import { isWriterOf } from "../database/writer-uuid.js";
import { writersAfter } from "./own-history.js";

/**
 * Returns whether `writer` wrote on this node, either under the node's current server UUID or under an inherited server
 * UUID.
 */
export const isOwnWriter = ({ inherited, serverUuid }: Database, writer: ServerUuid): boolean =>
  isWriterOf(serverUuid, writer) || inherited?.writers.includes(writer) === true;

/**
 * Returns the time of the newest change by one of this node's writers, in microseconds. For an inherited writer,
 * changes that the version vector does not cover are included too. After a site is refreshed, its version vector does
 * not cover that writer if the site has erased changes that the full node lacks.
 */
export const newestChangeBy = ({ inherited, state }: Database, writer: ServerUuid): number => {
  const uncoveredMicros = inherited?.writers.includes(writer) ? state.uncovered.get(writer) : undefined;
  return Math.max(seenIn(state.ruv)(writer), uncoveredMicros ?? 0);
};

/** Returns the time of the newest change by an inherited writer, in microseconds, or 0 if there is none. */
export const newestInherited = (database: Database): number =>
  Math.max(0, ...(database.inherited?.writers ?? []).map((writer) => newestChangeBy(database, writer)));

/** Returns the time of the newest local change that a partner may have, in microseconds. */
export const newestShared = ({ agreements, inherited }: Database): number =>
  Math.max(agreements.sharedMicros, inherited?.sharedMicros ?? 0);

/**
 * Returns this node's writers that have changes after `micros`, including inherited ones, in the order in which they
 * began to write.
 */
export const ownWritersAfter = (database: Database, micros: number): ServerUuid[] => {
  const inherited = database.inherited?.writers.filter((writer) => newestChangeBy(database, writer) > micros) ?? [];
  // The newest changes do not give the order, because a former writer can still write while a refresh is merging.
  return [...inherited, ...writersAfter(database, micros)];
};

/**
 * Returns the writers that the next server UUID inherits, or `undefined` if there are none.
 *
 * @param isKept whether the writer's changes stay on this node under that writer's UUID.
 * @param knownMicros the time of the newest local change that a partner has just reported.
 */
export const writersToInherit = (
  database: Database,
  isKept: (writer: ServerUuid) => boolean,
  knownMicros = 0,
): InheritedWriters | undefined => {
  const sharedMicros = Math.max(newestShared(database), knownMicros);
  const writers = ownWritersAfter(database, sharedMicros).filter(isKept);
  return writers.length === 0 ? undefined : { writers, sharedMicros };
};
