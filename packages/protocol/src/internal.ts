// Exports for sibling packages. They may change in any release.

export { compareUtf8 } from "./messagepack/utf8.js";
