// The types of results are exported so that an application's declaration files can name them.
export {
  type ChangeId,
  type DateValue,
  type Entry,
  type FileValue,
  type GivenValue,
  type Included,
  type KindAttributes,
  type KindChanges,
  type KindEntry,
  type KindLiveResult,
  type KindPage,
  type KindQuery,
  type KindWhere,
  type NewKindAttributes,
  parseUuid,
  REMOVE,
  type Removal,
  ReplicaError,
  type TotalsRow,
  type UnreadAttribute,
  type Uuid,
  type Value,
} from "@concordat/replica/portable";
export type {
  Client,
  ClientDevice,
  ClientFiles,
  ClientKind,
  ClientKindWriter,
  ClientOptions,
  ClientStatus,
  ClientTransaction,
  CloseOptions,
  Mismatch,
  RejectedTransaction,
  RejectedWrite,
  SyncRequestInit,
} from "./api/client.js";
export { ClientError, type ClientErrorCode } from "./api/client-error.js";
export type { ClientStorage, ClientStore } from "./api/client-storage.js";
export { defineKinds } from "./api/define-kinds.js";
export type { RejectionCode, SyncProblemCode } from "./api/messages.js";
export { type RejectedKindWrite, rejectedWrites } from "./api/rejected-writes.js";
export type { EntryDraft } from "./form/entry-form.js";
export { openClient } from "./open-client.js";
export { indexedDbStorage } from "./storage/indexed-db-storage.js";
export { memoryClientStorage } from "./storage/memory-storage.js";
export { subscribe, subscribeDraft } from "./subscribe.js";
