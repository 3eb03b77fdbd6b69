import type { Fault } from "./issue-log.js";
import type { Repair } from "./repair.js";

/** Detects a file that is not TOML at all, and returns a single error instead of one per line. */
export const recogniseForeignText = (text: string, repair: Repair): Fault | undefined =>
  linesBehindPrefix(text, repair) ?? otherFormat(text) ?? lostLineEnds(text, repair);

/** The prefixes that emails, diffs and editors add to each line, with the `sed` expression that removes them. */
const PREFIXES: readonly (readonly [what: string, pattern: RegExp, expression: string])[] = [
  ['">", as in a quoted email', /^> ?/, "s/^> \\{0,1\\}//"],
  ['"+", as in a diff', /^\+/, "s/^+//"],
  ["a line number", /^ *\d+(?:[:|\t] ?| +|$)/, "s/^ *[0-9]*[:|[:space:]]\\{0,1\\} \\{0,1\\}//"],
];

const linesBehindPrefix = (text: string, repair: Repair): Fault | undefined => {
  const lines = text.split("\n").filter((line) => line.trim() !== "");
  const found =
    lines.length < 2 ? undefined : PREFIXES.find(([, pattern]) => lines.every((line) => pattern.test(line)));
  if (found === undefined) return undefined;
  const [what, , expression] = found;
  return wholeText(
    `every line begins with ${what}`,
    repair("remove the prefix", (file) => `sed '${expression}' ${file} > fixed.toml`),
  );
};

const FORMATS: readonly (readonly [name: string, pattern: RegExp])[] = [
  ["JSON", /^\s*\{\s*(?:"|\})/],
  ["rich text (RTF)", /^\{\\rtf/],
  ["XML or HTML", /^\s*<[!?a-z]/i],
  ["YAML", /^(?:\s*(?:#.*)?\n)*(?:---\s*\n|[\w-]+:(?:[^\S\n]+[^\n]*)?\n(?:\s*(?:#.*)?\n)*\s*(?:- |[\w-]+:(?:\s|$)))/],
];

const otherFormat = (text: string): Fault | undefined => {
  const format = FORMATS.find(([, pattern]) => pattern.test(text))?.[0];
  if (format === undefined) return undefined;
  return wholeText(`this is ${format}, not TOML`, "run `concordat init` to generate a valid file");
};

/** Detects a file whose line breaks were lost, so that the first `#` turns all later settings into a comment. */
const lostLineEnds = (text: string, repair: Repair): Fault | undefined => {
  const line = text.trim().replace(/\{[^}]*\}/g, "");
  const settings = line.match(/(?:^|\s)(?:\[[\w."':/-]+\](?=\s)|[a-z_]+ *= *["'\dtf])/g) ?? [];
  if (line.includes("\n") || settings.length < 2) return undefined;
  return wholeText(
    "the whole file is on one line, so its line breaks were probably lost",
    repair("write the file again, keeping its line breaks", () => 'printf "%s\\n" "$CONFIG" > server.toml'),
  );
};

export const wholeText = (message: string, help: string): Fault => ({
  span: { start: 0, end: 1 },
  code: "toml_syntax",
  message,
  remedy: { help },
});
