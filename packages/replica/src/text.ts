// Helper functions for formatting messages. This entry point loads nothing else, so that commands that need only these
// start quickly.
export { misspelt } from "./api/misspelt.js";
export { durationText } from "./runtime/duration-text.js";
export { localTimeText } from "./runtime/local-time.js";
export { nodeKeyOf, siteTagIn } from "./runtime/node-key.js";
