// An entry point that loads nothing else, for commands that only print times.
export { durationText } from "./runtime/duration-text.js";
export { localTimeText } from "./runtime/local-time.js";
export { nodeKeyOf } from "./runtime/node-key.js";
