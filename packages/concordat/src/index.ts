import { fileURLToPath } from "node:url";
import type { ServedReplica, ServeOptions } from "@concordat/cluster";
import type { Replica } from "@concordat/replica";
import type { InspectedReplica, InspectOptions } from "@concordat/ui-server";

export type {
  InviteOptions,
  JoinMembersOptions,
  JoinOutcome,
  JoinProgress,
  ReplicaMembers,
  SeenMember,
  ServedPartner,
  ServedReplica,
  ServeOptions,
} from "@concordat/cluster";
export type { Channel } from "@concordat/protocol";
export * from "@concordat/replica";
export { memoryStorage, type Storage, StorageError, type StorageErrorCode } from "@concordat/storage";
export { lmdbStorage } from "@concordat/storage-lmdb";
export type { InspectedReplica, InspectOptions } from "@concordat/ui-server";

/**
 * Connects `replica` to its partners as the daemon does: over TLS 1.3, with self-made certificates that partners pin
 * and that are renewed before they expire.
 *
 * @throws ReplicaError `invalid_argument`, also if it cannot listen; IdentityError
 */
export const serve = async (replica: Replica, options: ServeOptions): Promise<ServedReplica> => {
  // Certificates and TLS are most of the code, and many programs never connect.
  const cluster = await import("@concordat/cluster");
  return cluster.serve(replica, options);
};

/**
 * Shows the entries of `replica` in a browser of this machine, as `concordat ui` does, while you develop. The link in
 * `url` works once. Ends with the replica.
 *
 * @throws ReplicaError `invalid_argument` if it cannot listen on the port
 */
export const inspect = async (replica: Replica, options: InspectOptions = {}): Promise<InspectedReplica> => {
  const ui = await import("@concordat/ui-server");
  return ui.inspect(replica, options, () => fileURLToPath(new URL("./ui/", import.meta.url)));
};
