// Exports for sibling packages. They may change in any release.

export type { KindsAnswer } from "./admin/rule-routes.js";
export { hasEncryptedSchedule } from "./database/backup-record.js";
export { rewordForApplication } from "./embedded/application-remedy.js";
export { prepareAdmin } from "./embedded/embedded-admin.js";
export { checkAdminSocket } from "./listeners/admin-socket.js";
export { refuseUnusableSync } from "./reload/config-refusals.js";
export { windowCautions } from "./reload/window-cautions.js";
