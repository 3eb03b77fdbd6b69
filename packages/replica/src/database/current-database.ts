import type { EntryLimits } from "@concordat/protocol";
import { type Storage, StorageError, type Store } from "@concordat/storage";
import type { Random } from "../api/ports.js";
import { messageOf, ReplicaError } from "../api/replica-error.js";
import { Database } from "./database.js";
import { storedEntryLimits } from "./rows.js";
import { lastEntryOf } from "./snapshot-reads.js";

/**
 * Opens the database `name`. Returns an error description if the database is unreadable, and `undefined` if it was
 * never written to.
 */
export const openedOrReason = async (
  storage: Storage,
  name: string,
  limits: EntryLimits,
  random?: Random,
  onDamage?: (error: StorageError) => void,
): Promise<Database | string | undefined> => {
  let store: Store | undefined;
  let reason: string | undefined;
  try {
    store = await storage.openStore(name);
    const database = await Database.open(name, store, limits, random);
    if (database) return database;
    if (await lastEntryOf(store)) reason = "The database metadata is missing.";
  } catch (error) {
    if (error instanceof StorageError && error.isDamage) onDamage?.(error);
    reason = messageOf(error);
  }
  await store?.close();
  return reason;
};

/**
 * Describes the contents of the database `name` for a message. Returns `undefined` for an unfinished copy, or a domain
 * without any writes. The database must not be open.
 */
export const describeContent = async (
  storage: Storage,
  name: string,
  limits: EntryLimits,
): Promise<string | undefined> => {
  const database = await openedOrReason(storage, name, limits);
  if (typeof database !== "object") return database === undefined ? undefined : UNREADABLE;
  const { identity, state, store, storedEntries } = database;
  await store.close();
  const isFilled = identity.refreshFrom === undefined && (storedEntries > 0 || state.ruv.size > 1);
  return isFilled ? `entries: ${storedEntries}` : undefined;
};

export const UNREADABLE = "unreadable";

/**
 * Finds the replica's database, which is normally the one that the storage has marked as current.
 *
 * If no database is marked as current, the storage is either new or has lost that information, for example because a
 * directory was copied incompletely. In that case, the only database that contains data is used.
 *
 * @returns the name, or `undefined` for a new storage.
 * @throws ReplicaError `current_unknown` if several databases have data.
 */
export const findCurrent = async (
  storage: Storage,
  named: string | undefined,
  limits: EntryLimits,
): Promise<string | undefined> => {
  if (named !== undefined) return named;
  const found: { readonly name: string; readonly content: string }[] = [];
  for (const name of await storage.names()) {
    const content = await describeContent(storage, name, limits);
    if (content !== undefined) found.push({ name, content });
  }
  if (found.length <= 1) return found[0]?.name;
  const databases = found.map(({ name, content }) => `${name} (${content})`).join(", ");
  throw new ReplicaError(
    "current_unknown",
    `Cannot tell which of these databases is current: ${databases}. If the storage is a directory, write the correct name into its CURRENT file.${await describeNewest(storage, limits)}`,
  );
};

/** Returns a sentence that names the finished database with the newest change, or an empty string if there is none. */
const describeNewest = async (storage: Storage, limits: EntryLimits): Promise<string> => {
  const found: { readonly name: string; readonly micros: number }[] = [];
  for (const name of await storage.names()) {
    const database = await openedOrReason(storage, name, limits);
    // The unreadable database may be the newest one.
    if (typeof database === "string") return "";
    await database?.store.close();
    if (database && !database.identity.refreshFrom) found.push({ name, micros: database.state.clockMicros });
  }
  const [newest, next] = found.sort((one, other) => other.micros - one.micros);
  return newest && newest.micros !== next?.micros ? ` The database with the newest change is ${newest.name}.` : "";
};

/** Helps the operator to choose a database, if `error` occurred because the current database `name` does not exist. */
export const explainMissing = async (
  error: unknown,
  storage: Storage,
  name: string,
  limits: EntryLimits,
): Promise<unknown> => {
  const isCorrupt = error instanceof StorageError && error.code === "store_corrupt";
  if (!isCorrupt || (await storage.names()).includes(name)) return error;
  return new StorageError(error.code, error.message + (await describeNewest(storage, limits)), { cause: error });
};

/** Opens `storage`, passes the name of the replica's database (if any) to `work`, and then closes the storage. */
export const withCurrent = async <T>(
  storage: Storage,
  work: (name: string | undefined) => Promise<T>,
  limits = storedEntryLimits(),
): Promise<T> => {
  const named = await storage.open();
  try {
    return await work(await findCurrent(storage, named, limits));
  } finally {
    await storage.close();
  }
};
