import type { Fault, Remedy } from "./issue-log.js";
import { recognisePastedLine } from "./pasted-line.js";
import { quote } from "./quote.js";
import { keysAt, type Span } from "./toml-outline.js";

/** An error from the TOML parser, with its offset in the text. */
export interface Complaint {
  readonly at: number;
  /** The parser's message. It is set only for semantic errors, such as an invalid date. */
  readonly message?: string;
  /** Some of the tokens that the parser expected at this offset. */
  readonly expected?: readonly (string | undefined)[];
}

/** Converts a parser error in the statement at `broken` into a message and a remedy for users. */
export const describeFault = (text: string, broken: Span, complaint: Complaint): Fault => {
  const { start, end } = broken;
  const { at, message, expected = [] } = complaint;
  const isComment = text[start] === "#";
  const pasted = isComment ? undefined : recognisePastedLine(text.slice(start, end), start);
  if (pasted !== undefined) return pasted;
  if (message !== undefined) return describeRule(text, at, message);
  if (isComment) return unexpected(text, at);
  if (text[start] === "[")
    return syntax({ start, end: lineEnd(text, start) }, "this is not a valid table header", {
      help: 'write the header on a line of its own, as [table] or [table."name in quotes"]',
    });
  const key = keysAt(text, start).at(-1);
  if (key === undefined) return unexpected(text, start, "a key");
  const equals = skipBlanks(text, key.end);
  if (text[equals] !== "=")
    return syntax(restOfLine(text, start), `expected "=" after ${quote(text.slice(start, key.end))}`, {
      help: "write each setting as key = value",
    });
  const value = skipBlanks(text, equals + 1);
  if (isLineRest(text, value)) return syntax({ start, end: equals + 1 }, "this key has no value");
  const opened = OPENED[text[value] ?? ""];
  if (at < end && text[at] === "\n" && expected.includes('"')) return notClosed({ start: at, end: at }, STRING);
  if (opened === undefined) return bareWord(text, value, at) ?? unexpected(text, at);
  if (at < end) return unexpected(text, at, expected.includes(",") ? `"," or "${opened.close}"` : undefined);
  return notClosed(restOfLine(text, value), opened);
};

const notClosed = (span: Span, { what, help }: typeof STRING): Fault =>
  syntax(span, `this ${what} is not closed`, { help });

const STRING = {
  what: "string",
  close: "",
  help: 'add the closing quote on the same line, or enclose a multi-line string in """',
};
const OPENED: Readonly<Record<string, typeof STRING>> = {
  '"': STRING,
  "'": STRING,
  "[": { what: "array", close: "]", help: 'close it with "]"' },
  "{": { what: "inline table", close: "}", help: 'close it with "}"' },
};

const syntax = (span: Span, message: string, remedy: Remedy = {}): Fault => ({
  span,
  code: "toml_syntax",
  message,
  remedy,
});

/**
 * Describes a semantic error, mostly by reusing the parser's message, such as "Invalid date: month 13 out of range."
 */
const describeRule = (text: string, at: number, message = ""): Fault => {
  const [key] = message.startsWith("Cannot") ? keysAt(text, at) : [];
  if (key) {
    const name = quote(text.slice(key.start, key.end));
    return { span: key, code: "duplicate_key", message: `key ${name} is set twice`, remedy: {} };
  }
  const help = "write each backslash as \\\\, or put the string in single quotes";
  return syntax(
    restOfLine(text, at),
    `${message.charAt(0).toLowerCase()}${message.slice(1).replace(/\.$/, "")}`,
    /escape/.test(message) ? { help } : {},
  );
};

/** Describes an unquoted value. Returns `undefined` if the value is valid and the error is in the text after it. */
const bareWord = (text: string, start: number, at: number): Fault | undefined => {
  const word = /^[^,\]}#\r\n]*/.exec(text.slice(start, lineEnd(text, start)))?.[0].trimEnd() ?? "";
  const end = start + word.length;
  if (at >= end && !isLineRest(text, end)) return undefined;
  const boolean = booleanMeant(word);
  const suggestion = boolean ?? JSON.stringify(word.replace(/^[“”‘’„«]+|[“”‘’»]+$/g, ""));
  const help = boolean === undefined ? `put the string in straight quotes: ${suggestion}` : `write ${suggestion}`;
  return syntax({ start, end }, `${quote(word)} is not a valid TOML value`, { suggestion, help });
};

const booleanMeant = (word: string): string | undefined => {
  if (/^(true|yes|on)$/i.test(word)) return "true";
  return /^(false|no|off)$/i.test(word) ? "false" : undefined;
};

const unexpected = (text: string, offset: number, expected?: string): Fault => {
  const found = text.slice(offset, offset + 1);
  const atEnd = found === "" || found === "\n" || found === "\r";
  const what = atEnd ? "end of line" : quote(String.fromCodePoint(text.codePointAt(offset) ?? 0));
  const message = expected === undefined ? `unexpected ${what}` : `expected ${expected}, found ${what}`;
  const isLastOfLine = /^[,;]\s*$/.test(text.slice(offset, lineEnd(text, offset)));
  const remedy = isLastOfLine ? { help: "remove this character, because TOML settings need no separator" } : {};
  return syntax(atEnd ? { start: offset, end: offset } : restOfLine(text, offset), message, remedy);
};

const restOfLine = (text: string, start: number): Span => ({
  start,
  end: start + text.slice(start, lineEnd(text, start)).trimEnd().length,
});

export const lineEnd = (text: string, from: number): number => {
  const newline = text.indexOf("\n", from);
  return newline < 0 ? text.length : newline;
};

const skipBlanks = (text: string, from: number): number => {
  let at = from;
  while (text[at] === " " || text[at] === "\t") at += 1;
  return at;
};

const isLineRest = (text: string, from: number): boolean =>
  /^[ \t]*(?:#|\r?$)/.test(text.slice(from, lineEnd(text, from)));
