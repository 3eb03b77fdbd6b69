// Exports for sibling packages. They may change in any release.

export { readUiFiles, type UiFiles } from "./ui-files.js";
