// Exports for sibling packages. They may change in any release.

export { sharedLmdb } from "@concordat/storage-lmdb/internal";
export { parseConfigFile } from "./files/config-file.js";
export { OWNED_FILES } from "./files/find-owner.js";
export { planNewConfig, writeNewConfig } from "./files/new-config.js";
export { withOrigin } from "./files/rename-origin.js";
export { databaseNamedIn, runningCopyBeside } from "./files/running-config.js";
