import { join } from "node:path";
import { type KindReplica, type ReplicaMembers, serve, sharedReplica } from "concordat";
import { type Kinds, kinds } from "../shared/kinds.ts";
import { log } from "./log.ts";

export type Database = KindReplica<Kinds>;

export interface NodeSettings {
  readonly dataDirectory: string;
  readonly backupDirectory: string;
  /** The address at which other nodes reach this node. A shop has none, and so needs no open port. */
  readonly origin?: string;
}

export interface Node {
  readonly db: Database;
  readonly members: ReplicaMembers;
}

/** Opens a node's database, and starts replication. `npx concordat status -c DIRECTORY` then reaches the node. */
export const openNode = async ({ dataDirectory: directory, backupDirectory, origin }: NodeSettings): Promise<Node> => {
  const getDb = sharedReplica({ directory, kinds, area: "area", history: true, log });
  const db = await getDb();
  // With this file on another disk, a node that has lost its data refuses to start as an empty database.
  const memberFile = join(backupDirectory, "node.member");
  const { members } = await serve(db, { directory, memberFile, origin, log });
  return { db, members };
};
