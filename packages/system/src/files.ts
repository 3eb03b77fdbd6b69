export { base64Bytes, readKeptFile, toBase64, writeKeptFile } from "./files/kept-file.js";
export { type Migration, migrated, readableContent } from "./files/stored-format.js";
export { beginUnfinished, endUnfinished, leftoversIn, removeLeftoversOf } from "./files/unfinished-file.js";
export { writeWholeFile } from "./files/whole-file.js";
