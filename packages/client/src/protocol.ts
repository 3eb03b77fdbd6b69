// The protocol definitions that the client shares with @concordat/sync. This entry point is internal. The protocol is
// described in docs/reference/client-protocol.md.

/** @internal */
export { deriveEntryUuid, uuidOfDigest } from "./api/entry-uuid.js";
export {
  /** @internal */
  type EntryRow,
  /** @internal */
  type Operation,
  /** @internal */
  type PartChange,
  /** @internal */
  type PartTag,
  /** @internal */
  PROTOCOL_LIMITS,
  /** @internal */
  PROTOCOL_VERSION,
  /** @internal */
  REJECTION_CODES,
  type RejectionCode,
  type SyncProblemCode,
  /** @internal */
  type SyncRequest,
  /** @internal */
  type SyncResponse,
  /** @internal */
  type ValueChange,
  /** @internal */
  type Write,
} from "./api/messages.js";
