export type { ClaimRule, LoginSettings } from "@concordat/config";
export { createSync } from "./create-sync.js";
export { type JwtRightsOptions, jwtRights } from "./login/jwt-rights.js";
export type {
  Grant,
  Rights,
  SyncChange,
  SyncLimits,
  SyncOptions,
  SyncReader,
  SyncRejection,
} from "./request/sync-options.js";
