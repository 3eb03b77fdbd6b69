import type { ServerUuid } from "@concordat/crdt";
import { jsonRow } from "./meta.js";

/**
 * The server UUIDs that this node had before a restore, a refresh or a fork, oldest first. They identify the node's own
 * rows in a token, even if the database has lost the writes that those rows stand for.
 */
export const FORMER_SERVERS = jsonRow<readonly ServerUuid[]>("former-servers");

/** Limits the row to about 40 kB. A node that is refreshed every day reaches this number after almost three years. */
const FORMER_SERVERS_MAX = 1_000;

interface Predecessor {
  readonly formerServers: readonly ServerUuid[];
  readonly serverUuid: ServerUuid;
}

/** Returns the former server UUIDs of a database that succeeds the given databases under a new UUID. */
export const formerServersAfter = (...predecessors: readonly Predecessor[]): readonly ServerUuid[] => {
  const all = predecessors.flatMap(({ formerServers, serverUuid }) => [...formerServers, serverUuid]);
  return [...new Set(all)].slice(-FORMER_SERVERS_MAX);
};
