/*
 * lmdb is pinned to 2.9.4, the last release with LMDB's original code for free pages. The code that replaced it in 3.x
 * crashes in some commits after a restart, and can list a page as free while it is in use. `./README.md` describes the
 * faults. Lift the pin only for a release that passes `free-list.test.ts`, and in which all three faults of that report
 * are fixed. `isOriginalFreeList` must then accept the lists of that release.
 */
import { StorageError } from "@concordat/storage";
import { processWide } from "@concordat/storage/internal";

type Lmdb = typeof import("lmdb");

/** Returns the first lmdb that any copy of this package has loaded, because a second load would break its reads. */
export const sharedLmdb = (): Promise<Lmdb> => {
  const loaded = processWide("lmdb 2.9", (): { lmdb?: Promise<Lmdb> | undefined } => ({}));
  loaded.lmdb ??= withoutSharedGlobals(loadLmdb)
    .then(expectPinnedVersion)
    .catch((error: unknown) => {
      loaded.lmdb = undefined;
      throw error;
    });
  return loaded.lmdb;
};

/**
 * Loads LMDB when the first database is opened, so that an application with a different storage can run without it, for
 * example as a single bundled file. Bundlers tolerate the missing module because the error is caught.
 */
const loadLmdb = (): Promise<Lmdb> =>
  import("lmdb").catch((error: unknown) => {
    const { message } = Object(error) as { readonly message?: unknown };
    throw new StorageError(
      "storage_unavailable",
      `Cannot load LMDB, the native library for embedded storage (${message}). Install the npm package lmdb@2.9.4 with its optional dependencies on this machine, and exclude it from bundles. If your build copies only the files that it traces, add node_modules/@lmdb.`,
      { cause: error },
    );
  });

/**
 * Two versions of lmdb in one process find each other through these globals. The later version then empties the earlier
 * version's list of open files, so that those files are never closed.
 */
const SHARED_GLOBALS = ["__lmdb_envs__", "__lmdb_read_callback"];

/** Loads lmdb so that it stays independent of an application's own version, whichever of them is loaded first. */
const withoutSharedGlobals = async (load: () => Promise<Lmdb>): Promise<Lmdb> => {
  const before = SHARED_GLOBALS.map((name) => [name, Reflect.get(globalThis, name)] as const);
  for (const name of SHARED_GLOBALS) Reflect.deleteProperty(globalThis, name);
  try {
    return await load();
  } finally {
    for (const [name, value] of before)
      if (value === undefined) Reflect.deleteProperty(globalThis, name);
      else Reflect.set(globalThis, name, value);
  }
};

/** A bundled application, or an override in its manifest, can resolve `lmdb` to another version than the pinned one. */
export const expectPinnedVersion = (lmdb: Lmdb): Lmdb => {
  // lmdb does not export its version, but only 3.x has this function.
  if (!("getUserSharedBuffer" in Object(Reflect.get(lmdb, "nativeAddon")))) return lmdb;
  throw new StorageError(
    "storage_unavailable",
    "The embedded storage needs lmdb 2.9.4, but found lmdb 3, which can corrupt a database. No data was changed. Install the dependencies again, without an override for lmdb. If your application is bundled and uses lmdb 3 itself, exclude Concordat from the bundle.",
  );
};
