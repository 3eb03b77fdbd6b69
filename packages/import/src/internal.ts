export { tryFile } from "./read/compare-file.js";
export { expectReadable } from "./read/file-refusal.js";
export { importWarnings, undecidedRefusal } from "./read/refusals.js";
export { keyFields } from "./write/import-request.js";
export { findLaterFiles, noteUnchangedImport } from "./write/later-imports.js";
export { type UntypedAttribute, untypedAttributes } from "./write/untyped-attributes.js";
