// Exports for sibling packages. They may change in any release.

export { codeOf, isError } from "./error-code.js";
export { misspelt } from "./misspelt.js";
export { brand, type HiddenProperty, hiddenProperty, processWide } from "./package-copies.js";
export { expectKnownOptions, findUnknownOption, type KnownOptions } from "./unknown-option.js";
