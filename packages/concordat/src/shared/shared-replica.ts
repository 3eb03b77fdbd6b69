import { resolve } from "node:path";
import { type Kinds, type OpenedReplica, ReplicaError, type ReplicaSource, type Schema } from "@concordat/replica";
import { RELEASE } from "@concordat/replica/internal";
import { processWide } from "@concordat/storage/internal";
import { resolveLinks } from "@concordat/storage-lmdb/internal";
import { NODE_ROUTES } from "./create-monitoring.js";
import { DirectoryOwner } from "./directory-owner.js";
import { withLaterOptions } from "./later-options.js";
import { expectSharedOptions, type SharedReplicaOptions } from "./shared-options.js";

/** The result of `sharedReplica`. Call it to get the replica, or pass it to `createSync` or `createApi`. */
export interface SharedReplica<R> extends ReplicaSource<R> {
  /** Aborts when the process receives SIGTERM or SIGINT while the replica is open or opening. */
  readonly stopping: AbortSignal;
  /** Closes the replica if it is open. The next call opens it again. */
  close(): Promise<void>;
  /** Calls `close` at the end of a block with `await using`. */
  [Symbol.asyncDispose](): Promise<void>;
}

/**
 * Returns a function that gives every part of an application the same replica, however often a framework loads the
 * module. Nothing is opened until that function is called, so a build takes no lock. A failed opening is retried by the
 * next call.
 *
 * The latest call of `sharedReplica` for a directory decides `kinds`, `attributes` and `unnamed`, even if the replica
 * is already open. Unless `NODE_ENV` is `development` or `test`, the kinds and attributes that it omits stay declared.
 * The other options take effect when the replica is opened.
 *
 * @throws ReplicaError `invalid_argument`. The returned function rejects with the errors of `openReplica` and `onOpen`.
 *
 * @example
 * ```ts
 * import { sharedReplica } from "concordat";
 *
 * export const getDb = sharedReplica({ directory: "./data", kinds: { note: { text: { type: "string" } } } });
 *
 * const db = await getDb();
 * await db.kinds.note.create({ text: "Hello" });
 * ```
 */
export const sharedReplica = <const S extends Schema = Schema, const All extends Kinds | undefined = undefined>(
  options: SharedReplicaOptions<S, All>,
): SharedReplica<OpenedReplica<S, All>> => {
  // The casts are safe because entries are validated at run time, which the compiler cannot see.
  const untyped = options as unknown as SharedReplicaOptions;
  expectSharedOptions(untyped);
  const directory = resolveLinks(resolve(options.directory));
  const { owner, release } = processWide(`replica ${directory}`, () => ({
    owner: new DirectoryOwner(directory, untyped),
    release: RELEASE,
  }));
  if (release !== RELEASE)
    throw new ReplicaError(
      "invalid_argument",
      `Concordat ${release} already uses ${directory} in this process, so Concordat ${RELEASE} cannot share it. Install only one version, and restart the process.`,
    );
  if (owner.options !== untyped) owner.options = withLaterOptions(owner.options, untyped);
  const get = () => owner.get() as Promise<unknown> as Promise<OpenedReplica<S, All>>;
  NODE_ROUTES.set(get, (request) => owner.fetch(request));
  const close = (): Promise<void> => owner.close();
  return Object.assign(get, { stopping: owner.stopping, close, [Symbol.asyncDispose]: close });
};
