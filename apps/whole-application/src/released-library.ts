import { loadRelease } from "../../node/test/released/released-bundle.js";
import type { Library } from "./world/library.js";

type Packages = Record<"client" | "lmdb" | "replica" | "sync", Library>;

/** Returns the library of version 0.8.0. */
export const loadReleasedLibrary = async (): Promise<Library> => {
  const { client, lmdb, replica, sync } = await loadRelease<Packages>("d8bd058");
  return {
    isReleased: true,
    openReplica: replica.openReplica,
    lmdbStorage: lmdb.lmdbStorage,
    createSync: sync.createSync,
    openClient: client.openClient,
  };
};
