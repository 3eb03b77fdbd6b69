// This entry point loads nothing else, so that commands that only format times start quickly.
export { durationText } from "./runtime/duration-text.js";
export { localTimeText } from "./runtime/local-time.js";
export { nodeKeyOf } from "./runtime/node-key.js";
