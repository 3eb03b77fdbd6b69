export { createSync } from "./create-sync.js";
export type { Grant, Rights, SyncChange, SyncLimits, SyncOptions } from "./request/sync-options.js";
