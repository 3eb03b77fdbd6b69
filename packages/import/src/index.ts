export { DEFAULT_NULLS, quoted, shortened, writeCell } from "./cell/cell.js";
export type { DecimalSign } from "./cell/local-number.js";
export { type BackupSource, backupSource } from "./read/backup-source.js";
export { compareFile } from "./read/compare-file.js";
export { type Decision, decisionOf } from "./read/decision.js";
export { rulesOfAll, type Schema, UnclearFile } from "./read/import-options.js";
export { type ImportTarget, replicaTarget } from "./read/import-target.js";
export {
  importUpload,
  type UploadedValue,
  type UploadFormat,
  type UploadOptions,
  type UploadOutcome,
  type UploadReport,
} from "./read/import-upload.js";
export { unpacked } from "./read/open-bytes.js";
export { type OpenedImport, type OpenOptions, openImport, type PlannedBytes, planBytes } from "./read/open-import.js";
export { rowsOf } from "./read/plan.js";
export {
  doubtRefusal,
  doubtWords,
  dryRunFailure,
  expectDecided,
  importFailure,
  type MatchOptions,
} from "./read/refusals.js";
export { typedUuid } from "./read/row.js";
export { RowIdentity } from "./read/row-identity.js";
export { type SendOptions, sendRows } from "./read/send.js";
export { type Doubt, EXAMPLES_MAX, SentRows } from "./read/sent-rows.js";
export type { ColumnPlan, TablePlan } from "./read/table-plan.js";
export { tableOf } from "./read/write-table.js";
