// Exports for sibling packages. They may change in any release.

export {
  type CounterChange,
  compareAssignment,
  isAssignment,
  mayRecordDifference,
  UNKNOWN_ASSIGNMENTS,
} from "./api/compare-assignment.js";
export { ENTRY_HASH_LENGTH, entryHashesOf } from "./api/entry-hashes.js";
export { rankIn } from "./api/entry-uuid.js";
export { FILE_LABEL_LENGTH_MAX, type FileAnswer, OPAQUE_TYPE, servedTypeOf } from "./api/file-messages.js";
export { openStores } from "./open-stores.js";
