import { type ServedReplica, type ServeOptions, serve } from "concordat";
import { createMonitoring } from "concordat/http";
import { Administration } from "./administration.js";
import { Authentication } from "./authentication.js";
import type { Database } from "./kinds.js";
import { type DirectoryOptions, dataDirectoryOf, openDirectory } from "./open-directory.js";
import { createReaderRoute } from "./reader-route.js";
import { findOldKeyDirectory, removeOldSessions } from "./upgrade.js";

export interface DirectoryNodeOptions
  extends Omit<DirectoryOptions, "onOpen">,
    Pick<ServeOptions, "bindAddress" | "memberFile" | "partners"> {
  /** The folder for the node's key, its certificate and, by default, its data. */
  readonly folder: string;
  /** The address at which the other nodes reach this node, as `repl://host:port`. */
  readonly origin: string;
  /** How long a revocation or a new session waits for another node. */
  readonly partnerWaitMs?: number;
}

export interface DirectoryNode {
  readonly origin: string;
  readonly db: Database;
  readonly network: ServedReplica;
  readonly admin: Administration;
  readonly auth: Authentication;
  /** The fetch handler for `/people/NAME`. */
  readonly read: (request: Request) => Promise<Response>;
  /** The fetch handler for `/livez`, `/readyz` and `/metrics`, for a private port. A stale node is not ready. */
  readonly monitor: (request: Request) => Promise<Response>;
  close(): Promise<void>;
}

/** Starts one node of the directory. To connect it, pass `partners`, or call `network.members.join` once. */
export const startNode = async (options: DirectoryNodeOptions): Promise<DirectoryNode> => {
  const { folder, origin, bindAddress, memberFile, partners, partnerWaitMs, ...databaseOptions } = options;
  const oldKeyDirectory = findOldKeyDirectory(folder);
  const directory = oldKeyDirectory ?? dataDirectoryOf(folder);
  let network!: ServedReplica;
  const getDb = openDirectory(folder, {
    ...databaseOptions,
    onOpen: async (db) => {
      network = await serve(db, { directory, origin, bindAddress, memberFile, partners, log: options.log });
      if (oldKeyDirectory) await removeOldSessions(db);
    },
  });
  const db = await getDb();
  return {
    origin,
    db,
    network,
    admin: new Administration(db, partnerWaitMs),
    auth: new Authentication(db, Date.now, partnerWaitMs),
    read: createReaderRoute(db),
    monitor: createMonitoring(getDb, { access: "unchecked" }),
    close: () => getDb.close(),
  };
};
