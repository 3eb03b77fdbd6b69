// Exports for sibling packages. They may change in any release.

export { checkBuildOutput, resolveLinks } from "./build-output.js";
export { writeCheckState } from "./check-state.js";
export { networkDisk } from "./network-disk.js";
export { sharedLmdb } from "./shared-lmdb.js";
