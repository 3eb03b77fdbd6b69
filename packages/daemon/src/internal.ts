export type { KindsAnswer } from "./admin/rule-routes.js";
export { refuseUnusableSync } from "./reload/config-refusals.js";
