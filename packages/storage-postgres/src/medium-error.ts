import { StorageError, type StorageErrorCode } from "@concordat/storage";

/** Converts an error from the driver or server to a `StorageError` whose message starts with `doing`. */
export const toStorageError = (error: unknown, doing: string): StorageError => {
  if (error instanceof StorageError) return error;
  const state = sqlState(error);
  const code = storageCode(state);
  const text = reason(error);
  const known = CONNECTION_REMEDIES.find(([pattern]) => pattern.test(text))?.[1];
  const remedy = known ?? REMEDIES[state ?? ""] ?? CODE_REMEDIES[code] ?? "";
  return new StorageError(code, `${doing}: ${text}${remedy}`, { cause: error });
};

/** Returns an error's SQLSTATE, or `undefined` if the error did not come from the server. */
export const sqlState = (error: unknown): string | undefined => {
  const { code } = Object(error) as { readonly code?: unknown };
  // No SQLSTATE class starts with "E", but system error codes such as EPIPE do.
  return typeof code === "string" && /^(?!E)[0-9A-Z]{5}$/.test(code) ? code : undefined;
};

/**
 * Returns whether an error means that the session was lost or could not be opened, for example because of a shutdown, a
 * network failure or the connection limit.
 */
export const endsSession = (error: unknown): boolean => {
  const state = sqlState(error);
  return state === undefined || /^(08|57P0)/.test(state) || state === NO_CONNECTION_FREE;
};

/** The SQLSTATE for reaching `max_connections`, or the connection limit of the role or database. */
export const NO_CONNECTION_FREE = "53300";

/** The SQLSTATE for a write to a server, database or role that is set to read-only. */
export const READ_ONLY = "25006";

const DISK_FULL = "53100";
const DATA_CORRUPTED = /^XX00[12]$/;

const storageCode = (state: string | undefined): StorageErrorCode => {
  if (state === DISK_FULL) return "store_full";
  return state !== undefined && DATA_CORRUPTED.test(state) ? "store_corrupt" : "store_io";
};

/**
 * Remedies that are looked up by error message, because these errors have no SQLSTATE or share it with other causes.
 */
const CONNECTION_REMEDIES: readonly (readonly [pattern: RegExp, remedy: string])[] = [
  [/no encryption/, ". The server requires TLS, so add sslmode=require to [storage] url."],
  [/password must be a string/, ". The server requires a password. Add it to [storage] url or to ~/.pgpass."],
  [/no host in the URL accepts writes/, ". Wait for the failover to finish, or add the primary to [storage] url."],
  [
    /certificate|altnames/,
    ". Add sslrootcert=FILE to the URL, with the file of the server's certificate authority, and use the host name in the certificate. To encrypt without verifying the server, set sslmode=require instead.",
  ],
  [
    /not support SSL/,
    ". Turn on ssl on the server, and add sslrootcert=FILE to the URL, with the file of its certificate authority. If you trust the network with the password and the data, set sslmode=disable instead.",
  ],
];

const REMEDIES: Readonly<Record<string, string>> = {
  "28P01": ". Correct the password in [storage] url.",
  "28000": ". Correct the user in [storage] url, or allow the user in pg_hba.conf.",
  "3D000": ". Create the database, or correct [storage] url.",
  "42501": ". Grant the user CREATE and USAGE on the schema.",
  [NO_CONNECTION_FREE]: ". Raise max_connections on the server, or close other sessions.",
  [READ_ONLY]:
    ". The database is read-only. Turn off default_transaction_read_only, or point [storage] url at a server that accepts writes.",
};

const CODE_REMEDIES: Partial<Record<StorageErrorCode, string>> = {
  store_full: ". Free up space on the server's disk and try again.",
  store_io: ". Check the server and its log, then reopen the storage.",
  store_corrupt: ". Restore a backup of the server, or drop the schema and refresh from a partner.",
};

const reason = (error: unknown): string => {
  if (error instanceof AggregateError) return error.errors.map(reason).join(", ");
  return error instanceof Error ? error.message : String(error);
};
