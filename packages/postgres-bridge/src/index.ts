export type { PostgresBridgeStatus } from "./bridge-status.js";
export { type PostgresBridge, postgresBridge } from "./postgres-bridge.js";
export { POSTGRES_BRIDGE_SQL } from "./sql/bridge-sql.js";
export type { PostgresBridgeOptions } from "./turn/bridge-options.js";
