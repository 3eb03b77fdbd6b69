export type { PostgresBridgeOptions } from "./bridge-options.js";
export { POSTGRES_BRIDGE_SQL } from "./bridge-sql.js";
export type { PostgresBridgeStatus } from "./bridge-status.js";
export { type PostgresBridge, postgresBridge } from "./postgres-bridge.js";
