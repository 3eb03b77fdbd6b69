/**
 * Locates the keys and values in TOML source, because the parser does not report their positions. This scanner is
 * lenient. Only the parser decides whether the source is valid and what its values are.
 */

/** A range of the source text in UTF-16 code units. `end` is exclusive. */
export interface Span {
  readonly start: number;
  readonly end: number;
}

/**
 * The position of a statement, an inline table member or an array item. If the source is invalid, the range ends at the
 * error.
 */
export interface Outline extends Span {
  /** The parts of a dotted key or table header, including quotes. The list is empty for array items and comments. */
  readonly keys: readonly Span[];
  /** The offset at which the value or the table header begins. */
  readonly valueStart: number;
  /** The members of an inline table, or the items of an array. */
  readonly parts: readonly Outline[];
}

/** The maximum nesting depth. The parser rejects deeper values, so the scanner does not descend into them. */
export const DEPTH_MAX = 500;

/** Scans the table header, setting or comment that begins at `start`. */
export const outlineAt = (text: string, start: number): Outline =>
  text[start] === "["
    ? { start, end: start, keys: keysAt(text, start), valueStart: start, parts: [] }
    : settingAt(text, start, 0);

const KEY = /(?:\[{1,2})?[ \t]*("(?:\\.|[^"\\\n])*"|'[^'\n]*'|[\w-]+)[ \t]*(\.?)/y;

/** Returns the ranges of the parts of a dotted key or table header, including quotes. */
export const keysAt = (text: string, offset: number): readonly Span[] => {
  const keys: Span[] = [];
  KEY.lastIndex = offset;
  for (let found = KEY.exec(text); found; found = found[2] ? KEY.exec(text) : null) {
    const start = found.index + found[0].indexOf(found[1] ?? "");
    keys.push({ start, end: start + (found[1] ?? "").length });
  }
  return keys;
};

const EQUALS = /[ \t]*=[ \t]*/y;
const BETWEEN_PARTS = /(?:[ \t\r\n]|#[^\n]*)*/y;
const STRING_OR_WORD =
  /"""(?:\\.|[^\\])*?(?:"{3,5}|\\?$)|'''.*?(?:'{3,5}|$)|"(?:\\[^\n]|[^"\\\n])*"|'[^'\n]*'|[^,\]}#\n]*/sy;

const settingAt = (text: string, start: number, depth: number): Outline => {
  const keys = keysAt(text, start);
  const keyEnd = keys.at(-1)?.end ?? start;
  const valueStart = skip(EQUALS, text, keyEnd);
  if (valueStart === keyEnd) return { start, end: keyEnd, keys, valueStart, parts: [] };
  return { ...valueAt(text, valueStart, depth), start, keys };
};

const valueAt = (text: string, start: number, depth: number): Outline => {
  const parts: Outline[] = [];
  const endingAt = (end: number): Outline => ({ start, end, keys: [], valueStart: start, parts });
  const isArray = text[start] === "[";
  if ((!isArray && text[start] !== "{") || depth > DEPTH_MAX) return endingAt(skip(STRING_OR_WORD, text, start));
  const close = isArray ? "]" : "}";
  let at = start;
  do {
    at = skip(BETWEEN_PARTS, text, at + 1);
    if (text[at] === close) break;
    const part = (isArray ? valueAt : settingAt)(text, at, depth + 1);
    parts.push(part);
    at = skip(BETWEEN_PARTS, text, part.end);
  } while (text[at] === ",");
  return endingAt(text[at] === close ? at + 1 : at);
};

/** Returns the offset after the match of a sticky pattern, or `from` if the pattern does not match. */
export const skip = (pattern: RegExp, text: string, from: number): number => {
  pattern.lastIndex = from;
  return pattern.test(text) ? pattern.lastIndex : from;
};
