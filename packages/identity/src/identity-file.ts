import { link, mkdtemp, open, rm, stat } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import { ensureDirectory, renameFile, syncDirectory, writeSynced } from "@concordat/storage/durable-files";
import { codeOf } from "@concordat/storage/internal";
import { effectiveMode, restrictToOwner, shellWord } from "@concordat/storage/operating-system";
import {
  type CreateIdentityOptions,
  createIdentity,
  decodeIdentity,
  encodeIdentity,
  expectIdentityOptions,
  type Identity,
  type RenewIdentityOptions,
  renewIdentity,
} from "./identity.js";
import { IdentityError } from "./identity-error.js";

/** Returns the path of the identity file. The key and the certificate share one file, so that they always match. */
export const identityFilePath = (directory: string): string => join(directory, "identity.pem");

/** Returns the path of the file that holds the node's next identity during a certificate renewal. */
export const successorFilePath = (directory: string): string => join(directory, "identity-successor.pem");

/** The two PEM blocks normally total about 850 bytes, but certificates from other tools may be larger. */
const FILE_BYTES_MAX = 64 * 1024;

/**
 * Loads the identity in `directory`, or returns `undefined` if there is no identity file.
 *
 * Except on Windows, throws `key_file_permissions` if all users can access or replace the file, with a `chmod` command
 * in the message. Group access is allowed, because some systems grant it on every mount. Also throws `identity_file_io`
 * and the errors of `decodeIdentity`, with the path in the message.
 */
export const loadIdentity = (directory: string): Promise<Identity | undefined> => load(identityFilePath(directory));

/** Like `loadIdentity`, but loads the successor identity in `directory`. */
export const loadSuccessor = (directory: string): Promise<Identity | undefined> => load(successorFilePath(directory));

const load = async (path: string): Promise<Identity | undefined> => {
  const text = await reportingFailure("read", path, () => readSecret(path));
  if (text === undefined) return undefined;
  try {
    return decodeIdentity(text);
  } catch (cause) {
    throw cause instanceof IdentityError
      ? new IdentityError(cause.code, `${path}: ${cause.message}`, { cause })
      : cause;
  }
};

/**
 * Saves `identity` in `directory`, replacing any existing identity. The file gets mode 0600, and a missing directory is
 * created with mode 0700.
 *
 * The write is atomic: a crash leaves either the complete old file or the complete new one. Once the promise resolves,
 * the file survives a power failure. A crash may leave a temporary `.identity-*` directory, which is safe to delete.
 *
 * Throws `key_mismatch` or `key_malformed` before it writes anything, and `identity_file_io` if the write fails.
 */
export const saveIdentity = async (directory: string, identity: Identity): Promise<void> => {
  await publish(identityFilePath(directory), identity, renameFile);
};

/**
 * Loads the identity in `directory`, or creates and saves one. Concurrent calls return the same identity, even across
 * processes. See `saveIdentity`, `loadIdentity` and `createIdentity` for durability and errors.
 *
 * @example
 * ```ts
 * import { randomBytes } from "node:crypto";
 * import { loadOrCreateIdentity } from "@concordat/identity";
 *
 * const origin = "repl://node-a.example.com:8444";
 * const identity = await loadOrCreateIdentity("./data", { origin, nowMs: Date.now(), randomBytes });
 * console.log(identity.certificate.fingerprintSha256);
 * ```
 */
export const loadOrCreateIdentity = async (directory: string, options: CreateIdentityOptions): Promise<Identity> => {
  expectIdentityOptions(options);
  return loadOrCreate(identityFilePath(directory), () => createIdentity(options));
};

/** Like `loadOrCreateIdentity`, but loads or creates the successor of `identity`. */
export const loadOrCreateSuccessor = async (
  directory: string,
  identity: Identity,
  options: RenewIdentityOptions,
): Promise<Identity> => {
  expectIdentityOptions(options);
  return loadOrCreate(successorFilePath(directory), () => renewIdentity(identity, options));
};

/**
 * Atomically replaces the identity in `directory` with its successor, which deletes the old key. Once the promise
 * resolves, the change survives a power failure. Throws `identity_file_io` on failure, including when there is no
 * successor.
 */
export const adoptSuccessor = (directory: string): Promise<void> =>
  reportingFailure("replace", identityFilePath(directory), async () => {
    await renameFile(successorFilePath(directory), identityFilePath(directory));
    await syncDirectory(directory);
  });

/** Deletes the successor if there is one. Throws `identity_file_io`. */
export const discardSuccessor = (directory: string): Promise<void> =>
  reportingFailure("remove", successorFilePath(directory), async () => {
    await rm(successorFilePath(directory), { force: true });
    await syncDirectory(directory);
  });

const loadOrCreate = async (path: string, create: () => Identity): Promise<Identity> => {
  const kept = await load(path);
  if (kept !== undefined) return kept;
  const created = create();
  // Use a hard link instead of a rename, because linking fails if another process has already created the file.
  if (await publish(path, created, link)) return created;
  const winner = await load(path);
  if (winner !== undefined) return winner;
  throw new IdentityError("identity_file_io", `${path} was removed while it was being created. Try again.`);
};

/** Writes a temporary file and moves it into place with `place`. Returns false if another file is already there. */
const publish = async (
  path: string,
  identity: Identity,
  place: (from: string, to: string) => Promise<void>,
): Promise<boolean> => {
  const text = encodeIdentity(identity);
  const directory = dirname(path);
  return reportingFailure("write", path, async () => {
    await ensureDirectory(resolve(directory));
    const temporary = await mkdtemp(join(directory, ".identity-"));
    try {
      await restrictToOwner(temporary);
      await writeSynced(join(temporary, "identity.pem"), text, "wx");
      return await unlessExists(place(join(temporary, "identity.pem"), path));
    } finally {
      await rm(temporary, { recursive: true, force: true });
      await syncDirectory(directory);
    }
  });
};

const readSecret = async (path: string): Promise<string | undefined> => {
  const file = await openUnlessMissing(path);
  if (file === undefined) return undefined;
  try {
    const { mode, size } = await file.stat();
    // Group access is allowed, because Kubernetes grants a volume's group (`fsGroup`) access to every file on each
    // mount.
    if ((effectiveMode(mode) & 0o007) !== 0) {
      const rights = (mode & 0o777).toString(8).padStart(4, "0");
      throw new IdentityError(
        "key_file_permissions",
        `${path} contains a private key, but its mode ${rights} gives all users access. Run: chmod 600 ${shellWord(path)}`,
      );
    }
    await refuseOpenDirectory(dirname(path));
    if (size > FILE_BYTES_MAX)
      throw new IdentityError(
        "identity_file_malformed",
        `${path} is too large to be an identity file (${size} bytes).`,
      );
    return await file.readFile("utf8");
  } finally {
    await file.close();
  }
};

/**
 * Rejects a world-writable directory, because any user could replace the key file regardless of the file's mode. A
 * sticky directory is accepted, because other users cannot replace files in it.
 */
const refuseOpenDirectory = async (directory: string): Promise<void> => {
  const { mode } = await stat(directory);
  if ((effectiveMode(mode) & 0o002) === 0 || (mode & 0o1000) !== 0) return;
  throw new IdentityError(
    "key_file_permissions",
    `${directory} is writable by all users, so anyone could replace the private key in it. If the directory belongs to another user, use a subdirectory. Otherwise, run: chmod o-w ${shellWord(directory)}`,
  );
};

const openUnlessMissing = async (path: string) => {
  try {
    return await open(path, "r");
  } catch (error) {
    if (codeOf(error) === "ENOENT") return undefined;
    throw error;
  }
};

const unlessExists = async (placed: Promise<void>): Promise<boolean> => {
  try {
    await placed;
    return true;
  } catch (error) {
    if (codeOf(error) === "EEXIST") return false;
    throw error;
  }
};

/** Runs `action`, and converts an operating system error to `identity_file_io` with the original error as its cause. */
const reportingFailure = async <T>(verb: string, path: string, action: () => Promise<T>): Promise<T> => {
  try {
    return await action();
  } catch (cause) {
    if (cause instanceof IdentityError) throw cause;
    const reason = codeOf(cause) ?? "unknown error";
    throw new IdentityError(
      "identity_file_io",
      `Cannot ${verb} ${path} (${reason}). Check the directory's permissions and free disk space, and that it is on a local file system.`,
      { cause },
    );
  }
};
