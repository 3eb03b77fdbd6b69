export { createSync } from "./create-sync.js";
export type { Rights, SyncChange, SyncLimits, SyncOptions } from "./request/sync-options.js";
