import type { BackupConfig } from "./config.js";
import { formatDuration } from "./duration.js";

/**
 * Appends a `[backup]` table to the text of a `server.toml` that does not have one yet. The added text is ASCII.
 *
 * @internal
 */
export const withBackup = (
  text: string,
  { everyMs, directory, keepCount, recipients }: Partial<BackupConfig>,
): string => {
  const lines = [
    ...(everyMs === undefined ? [] : [`every = "${formatDuration(everyMs)}"`]),
    ...(directory === undefined ? [] : [`directory = ${quoted(directory)}`]),
    ...(keepCount === undefined ? [] : [`keep = ${keepCount}`]),
    ...(recipients === undefined ? [] : [`recipients = [${recipients.map(quoted).join(", ")}]`]),
  ];
  return `${text.trimEnd()}\n\n[backup]\n${lines.map((line) => `${line}\n`).join("")}`;
};

/** Formats a TOML string in ASCII. It uses JSON escapes, and also escapes every non-ASCII character. */
const quoted = (text: string): string =>
  JSON.stringify(text).replace(/[^ -~]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`);
