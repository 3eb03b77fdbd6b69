import { openClient } from "@concordat/client";
import { openReplica } from "@concordat/replica";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { createSync } from "@concordat/sync";

/** One version of the product. */
export interface Library {
  /** Whether this is version 0.8.0. */
  readonly isReleased: boolean;
  readonly openReplica: typeof openReplica;
  readonly lmdbStorage: typeof lmdbStorage;
  readonly createSync: typeof createSync;
  readonly openClient: typeof openClient;
}

export const CURRENT_LIBRARY: Library = { isReleased: false, openReplica, lmdbStorage, createSync, openClient };
