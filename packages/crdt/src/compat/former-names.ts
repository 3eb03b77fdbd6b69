import { combinedEntry } from "../combined-entry.js";
import { differingRows } from "../parted-ruv.js";

/** @deprecated Use `combinedEntry`. */
export const unitedEntry: typeof combinedEntry = combinedEntry;

/** @deprecated Use `differingRows`. */
export const rowsBeside: typeof differingRows = differingRows;
