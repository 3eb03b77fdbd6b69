import { userName } from "@concordat/system";

/** Returns the header that makes the history record a write under an actor such as `cli ann`. */
export const actorHeader = (program: "cli" | "ui"): Readonly<Record<string, string>> => ({
  // Node.js sends one byte for each character of a header, and the daemon expects UTF-8.
  "concordat-actor": Buffer.from(`${program} ${userName()}`).toString("latin1"),
});
