// Exports for sibling packages. They may change in any release.

export { brand, type HiddenProperty, hiddenProperty, processWide } from "./package-copies.js";
