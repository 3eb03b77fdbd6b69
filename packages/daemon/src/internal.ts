// Exports for sibling packages. They may change in any release.

export type { InheritanceAnswer } from "./admin/backup-routes.js";
export type { KindsAnswer } from "./admin/rule-routes.js";
export { BackupRecord, inheritedRecipients, scheduledRecipients } from "./database/backup-record.js";
export { inheritFromBackup, type RestoredBackup } from "./database/rebuilt-backups.js";
export { rewordForApplication } from "./embedded/application-remedy.js";
export { type EmbeddedNode, prepareNode } from "./embedded/embedded-node.js";
export { readRecipients } from "./files/age-encryption.js";
export { checkAdminSocket } from "./listeners/admin-socket.js";
export { type AccessList, readAccessList } from "./membership/access-list.js";
export { refuseUnusableSync } from "./reload/config-refusals.js";
export { windowCautions } from "./reload/window-cautions.js";
