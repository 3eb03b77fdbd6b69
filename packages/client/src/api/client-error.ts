import { messageOf } from "@concordat/replica/portable";
import { brand } from "@concordat/storage/internal";
import type { SyncProblemCode } from "./messages.js";

/** The stable code of a `ClientError`. */
export type ClientErrorCode =
  | SyncProblemCode
  /** The server could not be reached, or did not answer in time. */
  | "offline"
  /** The device has no storage space left for this application. */
  | "storage_full"
  /** The storage has failed for another reason, or was written by a newer version. */
  | "storage_failed"
  /** The storage is encrypted, and `encryptionKey` is missing or wrong. */
  | "wrong_key"
  /** The transaction exceeds the size or the number of operations that a server accepts. */
  | "transaction_too_large"
  /** The page has read an entry with a value that the page and the server declare differently. */
  | "schema_mismatch"
  /**
   * An earlier sign-out has closed the client, and has kept data that this call can no longer erase. In the status, the
   * code means that the user has writes in the storage of another URL.
   */
  | "unsent_writes"
  /** The client was closed, or another tab has erased its storage. */
  | "closed";

/**
 * An error from the client's storage or connection. An invalid read or write throws a `ReplicaError`, as in the
 * library. Branch on `code`, because the wording of the message may change.
 */
export class ClientError extends Error {
  override readonly name = "ClientError";

  constructor(
    readonly code: ClientErrorCode,
    message: string,
    options?: ErrorOptions,
  ) {
    super(message, options);
  }
}

brand(ClientError, "ClientError");

export const closedError = (): ClientError =>
  new ClientError("closed", "The client is closed. Call openClient() to open it again.");

export const asClientError = (cause: unknown): ClientError =>
  cause instanceof ClientError ? cause : new ClientError("server_error", messageOf(cause), { cause });

export const offlineError = (url: string, cause: unknown): ClientError =>
  new ClientError("offline", `Cannot reach ${url}: ${messageOf(cause)}`, { cause });

export const wrongKeyError = (): ClientError =>
  new ClientError(
    "wrong_key",
    "The storage on this device does not match encryptionKey, so nothing was changed. Open the client with the storage's key. After an interrupted change of the key, pass both keys.",
  );
