// Exports for sibling packages. They may change in any release.

export { loggerOfPort } from "./log/log-of-port.js";
export { findServedNode, type ServedNode } from "./serve/served-node.js";
