import type { BackupConfig } from "./config.js";
import { formatDuration } from "./duration.js";

/**
 * Returns the text of a `server.toml` with its `[attributes.…]` tables replaced by another node's schema. All other
 * lines are kept. The added text is ASCII, so it does not depend on the file's encoding.
 *
 * @param rules Maps each attribute name to its options, such as `unique` or `merge=set`.
 *
 * @internal
 */
export const withAttributes = (text: string, rules: Readonly<Record<string, readonly string[]>>): string => {
  let isOwn = false;
  const left = text.split("\n").filter((line) => {
    if (/^\s*\[/.test(line)) isOwn = /^\s*\[\s*attributes\s*[.\]]/.test(line);
    return !isOwn;
  });
  const tables = Object.entries(rules).map(
    ([name, own]) => `\n[attributes.${keyOf(name)}]\n${own.map(lineOf).join("")}`,
  );
  return `${left.join("\n").trimEnd()}\n${tables.join("")}`;
};

const keyOf = (name: string): string => (/^[\w-]+$/.test(name) ? name : quoted(name));

const lineOf = (rule: string): string => {
  const [key, value] = rule.split("=", 2);
  return `${key} = ${value === undefined ? true : quoted(value)}\n`;
};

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
