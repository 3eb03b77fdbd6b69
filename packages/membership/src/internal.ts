export { DUTIES_MAX, type RetentionDuty } from "./service/node-report.js";
