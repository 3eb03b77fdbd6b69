import { StorageError } from "@concordat/storage";
import { processWide } from "@concordat/storage/internal";

/** Returns the first lmdb that any copy of this package has loaded, because a second load would break its reads. */
export const sharedLmdb = async (): Promise<typeof import("lmdb")> => {
  const loaded = processWide("lmdb 3.5", (): { lmdb?: typeof import("lmdb") } => ({}));
  loaded.lmdb ??= await loadLmdb();
  return loaded.lmdb;
};

/**
 * Loads LMDB when the first database is opened, so that an application with a different storage can run without it, for
 * example as a single bundled file. Bundlers tolerate the missing module because the error is caught.
 */
const loadLmdb = (): Promise<typeof import("lmdb")> =>
  import("lmdb").catch((error: unknown) => {
    const { message } = Object(error) as { readonly message?: unknown };
    throw new StorageError(
      "storage_unavailable",
      `Cannot load LMDB, the native library for embedded storage (${message}). Install the npm package lmdb with its optional dependencies on this machine, and exclude it from bundles. If your build copies only the files that it traces, add node_modules/@lmdb.`,
      { cause: error },
    );
  });
