import { loadRelease } from "../../../../apps/node/test/released/released-bundle.js";
import type { Library } from "./sync-world.js";

/** Returns the client, the sync route and the replica of a release. The default is version 0.6.0. */
export const loadReleasedLibrary = async (release = "262a7a6"): Promise<Library> => {
  const { client, replica, sync } = await loadRelease<Record<"client" | "replica" | "sync", Library>>(release);
  return { createSync: sync.createSync, openClient: client.openClient, openReplica: replica.openReplica };
};
