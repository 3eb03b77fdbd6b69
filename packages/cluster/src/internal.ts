// Exports for sibling packages. They may change in any release.

export { isSubstitute, MemberFileKeeper, type MemberRecord, readMemberFile } from "./files/member-file.js";
export { loggerOfPort } from "./log/log-of-port.js";
export { RecentWarnings } from "./log/recent-warnings.js";
export type { InheritedBackups } from "./membership/join-topology.js";
export type { NodeFindings } from "./membership/own-report.js";
export { findServedNode, rememberNodeHost, type ServedNode } from "./serve/served-node.js";
