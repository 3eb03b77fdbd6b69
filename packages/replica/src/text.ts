// Helper functions for formatting messages. This entry point loads almost no other modules, so commands that need only
// these helpers start quickly.
export { misspelt } from "@concordat/storage/internal";
export { durationText } from "./runtime/duration-text.js";
export { localTimeText } from "./runtime/local-time.js";
export { nodeKeyOf, siteTagIn } from "./runtime/node-key.js";
