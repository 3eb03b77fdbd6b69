// Exports for sibling packages. They may change in any release.

export { isSubstitute, MemberFileKeeper, type MemberRecord, readMemberFile } from "./files/member-file.js";
export { loggerOfPort } from "./log/log-of-port.js";
export { findServedNode, type ServedNode } from "./serve/served-node.js";
