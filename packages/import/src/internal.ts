export { expectReadable } from "./read/file-refusal.js";
export { importWarnings } from "./read/refusals.js";
export { keyFields } from "./write/import-request.js";
export { findLaterFiles, noteUnchangedImport } from "./write/later-imports.js";
export { type UntypedAttribute, untypedAttributes } from "./write/untyped-attributes.js";
