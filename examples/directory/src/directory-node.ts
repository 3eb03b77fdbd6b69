import { join } from "node:path";
import { lmdbStorage, openReplica, type ServedReplica, type Storage, serve } from "concordat";
import { Administration } from "./administration.js";
import { Authentication } from "./authentication.js";
import { type Database, kinds } from "./kinds.js";
import { createReaderRoute } from "./reader-route.js";

export const STALENESS_MAX_MS = 5 * 60_000;

export interface DirectoryNodeOptions {
  /** The folder for the node's key, its certificate and, by default, its data. */
  readonly folder: string;
  /** The address at which the other nodes reach this node, as `repl://host:port`. */
  readonly origin: string;
  readonly storage?: Storage | undefined;
}

export interface DirectoryNode {
  readonly origin: string;
  readonly db: Database;
  readonly network: ServedReplica;
  readonly admin: Administration;
  readonly auth: Authentication;
  readonly read: (request: Request) => Promise<Response>;
}

/** Starts one node of the directory. It has no partners until you call `network.setPartners`. */
export const startNode = async ({ folder, origin, storage }: DirectoryNodeOptions): Promise<DirectoryNode> => {
  const db = await openReplica({
    storage: storage ?? lmdbStorage(join(folder, "data")),
    kinds,
    strict: true,
    stalenessMaxMs: STALENESS_MAX_MS,
    purgeWaitsForPartners: true,
  });
  const network = await serve(db, { directory: join(folder, "node"), origin });
  return {
    origin,
    db,
    network,
    admin: new Administration(db),
    auth: new Authentication(db),
    read: createReaderRoute(db),
  };
};
