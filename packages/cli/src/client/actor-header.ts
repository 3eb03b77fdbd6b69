import { userName } from "@concordat/system";

/** Returns the header that attributes a write to an actor such as `cli ann` in the history. */
export const actorHeader = (program: "cli" | "ui"): Readonly<Record<string, string>> => ({
  // Node.js sends one byte for each character of a header, and the daemon expects UTF-8.
  "concordat-actor": Buffer.from(`${program} ${userName()}`).toString("latin1"),
});
