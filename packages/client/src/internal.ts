// Exports for sibling packages. They may change in any release.

export { FILE_LABEL_LENGTH_MAX, type FileAnswer, OPAQUE_TYPE, servedTypeOf } from "./api/file-messages.js";
