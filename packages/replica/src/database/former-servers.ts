import type { ServerUuid } from "@concordat/crdt";
import { jsonRow } from "./meta.js";

/** Identifies this node's own rows in a token, even if the database has lost the writes that those rows stand for. */
export interface FormerServers {
  /** The server UUIDs that this node had before a restore, a refresh or a fork, oldest first. */
  readonly uuids: readonly ServerUuid[];
  /** The time between a backup and its restore on an empty disk. The node may have had other server UUIDs then. */
  readonly unrecorded?: Period | undefined;
}

interface Period {
  readonly afterMicros: number;
  readonly throughMicros: number;
}

export const FORMER_SERVERS = jsonRow<FormerServers>("former-servers");

export const NO_FORMER_SERVERS: FormerServers = { uuids: [] };

/** Limits the row to about 40 kB. A node that is refreshed every day reaches this number after almost three years. */
const FORMER_SERVERS_MAX = 1_000;

interface Predecessor {
  readonly formerServers: FormerServers;
  readonly serverUuid: ServerUuid;
}

/**
 * Returns the former servers of a database that succeeds the given databases under a new UUID.
 *
 * @param unrecorded a period of which none of those databases knows.
 */
export const formerServersAfter = (predecessors: readonly Predecessor[], unrecorded?: Period): FormerServers => {
  const all = predecessors.flatMap(({ formerServers, serverUuid }) => [...formerServers.uuids, serverUuid]);
  const uuids = [...new Set(all)].slice(-FORMER_SERVERS_MAX);
  const periods = [unrecorded, ...predecessors.map(({ formerServers }) => formerServers.unrecorded)].filter(
    (period) => period !== undefined,
  );
  if (periods.length === 0) return { uuids };
  const afterMicros = Math.min(...periods.map((period) => period.afterMicros));
  const throughMicros = Math.max(...periods.map((period) => period.throughMicros));
  return { uuids, unrecorded: { afterMicros, throughMicros } };
};

/** Returns whether this node may have had a server UUID at that time which it no longer knows. */
export const isUnrecorded = ({ unrecorded }: FormerServers, micros: number): boolean =>
  unrecorded !== undefined && micros > unrecorded.afterMicros && micros <= unrecorded.throughMicros;
