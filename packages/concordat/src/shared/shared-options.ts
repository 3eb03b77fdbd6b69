import { type Kinds, type OpenedReplica, ReplicaError, type ReplicaOptions, type Schema } from "@concordat/replica";
import type { Storage } from "@concordat/storage";

/** Options for `sharedReplica`. They include the options of `openReplica`. */
export interface SharedReplicaOptions<S extends Schema = Schema, All extends Kinds | undefined = Kinds | undefined>
  extends Omit<ReplicaOptions<S, All>, "storage"> {
  /** The data directory, which identifies the replica within the process. Use an absolute path in production. */
  readonly directory: string;
  /** Creates the storage for each attempt to open the replica. The default is `lmdbStorage`. */
  readonly storage?: ((directory: string) => Storage) | undefined;
  /** How long to wait while another process has the storage open, in milliseconds. The default is 30,000. */
  readonly lockTimeoutMs?: number | undefined;
  /** Whether the `concordat` command can reach the replica through a socket in `directory`. The default is true. */
  readonly admin?: boolean | undefined;
  /**
   * Runs after each opening, before any other caller receives the replica. Run migrations and call `serve` here. If it
   * throws, the replica is closed again.
   */
  readonly onOpen?: ((replica: OpenedReplica<S, All>) => unknown) | undefined;
}

/** Validates the options that `openReplica` does not have. */
export const expectSharedOptions = (options: SharedReplicaOptions | undefined): void => {
  const { admin = true, directory, lockTimeoutMs = 0, onOpen, storage } = options ?? {};
  if (typeof directory !== "string" || directory === "") throw invalid("directory", "the path of a directory");
  if (storage !== undefined && typeof storage !== "function")
    throw invalid("storage", "a function, such as (directory) => lmdbStorage(directory)");
  if (!(typeof lockTimeoutMs === "number" && lockTimeoutMs >= 0))
    throw invalid("lockTimeoutMs", "a number that is not negative");
  if (typeof admin !== "boolean") throw invalid("admin", "true or false");
  if (onOpen !== undefined && typeof onOpen !== "function") throw invalid("onOpen", "a function");
};

const invalid = (option: string, expected: string): ReplicaError =>
  new ReplicaError("invalid_argument", `The option "${option}" of sharedReplica() must be ${expected}.`);
