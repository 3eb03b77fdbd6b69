export * from "@concordat/storage-postgres";
export type { PostgresBridgeOptions } from "./bridge/bridge-options.js";
export { POSTGRES_BRIDGE_SQL } from "./bridge/bridge-sql.js";
export type { PostgresBridgeStatus } from "./bridge/bridge-status.js";
export { type PostgresBridge, postgresBridge } from "./bridge/postgres-bridge.js";
