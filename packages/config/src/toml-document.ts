import { parse } from "toml";
import { type Complaint, describeFault, lineEnd } from "./describe-fault.js";
import type { Fault } from "./issue-log.js";
import { withPlainSpaces } from "./plain-text.js";
import { quote } from "./quote.js";
import { DEPTH_MAX, type Outline, outlineAt, skip } from "./toml-outline.js";
import { namesOf, type SettingPath, type Statement, TomlPlaces } from "./toml-places.js";

export interface TomlDocument {
  /** The values of all valid statements. */
  readonly root: Readonly<Record<string, unknown>>;
  readonly places: TomlPlaces;
  readonly faults: readonly Fault[];
  /** The settings whose lines have a syntax error. They must not also be reported as missing. */
  readonly attempted: readonly SettingPath[];
}

/**
 * The maximum number of conflicting statements to report. Finding each conflict requires parsing the whole file again.
 */
const CONFLICTS_MAX = 100;

/**
 * Reads all valid TOML statements, and reports and skips the invalid ones. The keys under an invalid or duplicate table
 * header are skipped too. Never throws.
 */
export const readToml = (written: string): TomlDocument => {
  const text = withPlainSpaces(written);
  const { statements, repeated, faults, attempted } = readStatements(text);
  const places = new TomlPlaces(text, statements);
  faults.push(...repeated.map((one) => describeRepetition(text, places, one)));
  for (let conflicts = 0; conflicts <= CONFLICTS_MAX; conflicts += 1) {
    const { root, complaint } = tryToParse(statements.map(({ source }) => source).join(""), 0);
    if (root) return { root, places, faults, attempted };
    // Every statement is valid on its own, so the failing statement must conflict with an earlier one.
    const index = indexAt(statements, complaint.at);
    const culprit = statements[index];
    if (culprit === undefined) break;
    faults.push(describeRepetition(text, places, culprit));
    // Remove a header together with its keys, which would otherwise end up in the previous table.
    const next = statements.findIndex(({ source }, later) => later > index && isHeader(source));
    statements.splice(index, isHeader(culprit.source) ? (next < 0 ? statements.length : next) - index : 1);
  }
  return { root: {}, places, faults, attempted: [[]] };
};

/** Returns the index of the statement that contains `offset` in the concatenated source of all statements. */
const indexAt = (statements: readonly Statement[], offset: number): number => {
  let end = 0;
  return statements.findIndex(({ source }) => {
    end += source.length;
    return end > offset;
  });
};

const isHeader = (source: string): boolean => source.startsWith("[");

/** Parses each statement separately, because the parser stops at its first error. */
const readStatements = (text: string) => {
  const statements: Statement[] = [];
  const repeated: Statement[] = [];
  const faults: Fault[] = [];
  const attempted: SettingPath[] = [];
  const written = new Set<string>();
  let section: readonly string[] | undefined = [];
  for (let start = skip(BLANK, text, 0), end = 0; start < text.length; start = skip(BLANK, text, end)) {
    const outline = outlineAt(text, start);
    end = lineEnd(text, outline.end);
    const source = text.slice(start, end + 1);
    const { complaint } = tryToParse(source, start);
    if (complaint) {
      end = endOfBroken(text, start, complaint.at);
      faults.push(describeFault(text, { start, end }, complaint));
      const names = attemptedNames(text, outline);
      if (names.length > 0) attempted.push(isHeader(source) ? names : [...(section ?? []), ...names]);
      if (isHeader(source)) section = undefined;
      continue;
    }
    const names = namesOf(text, outline);
    if (isHeader(source)) section = names;
    if (section === undefined || names.length === 0) continue;
    const path = isHeader(source) ? names : [...section, ...names];
    const name = JSON.stringify([isHeader(source), ...path]);
    // Keys may be repeated in each item of an array of tables, so reset the list of keys seen so far.
    if (source.startsWith("[[")) written.clear();
    (written.has(name) ? repeated : statements).push({ outline, source, path });
    if (written.has(name) && isHeader(source)) section = undefined;
    written.add(name);
  }
  return { statements, repeated, faults, attempted };
};

const BLANK = /(?:[ \t]|\r?\n)*/y;

const attemptedNames = (text: string, { keys }: Outline): string[] =>
  keys.map(({ start, end }) => text.slice(start, end).replace(/^(["'])(.*)\1$/, "$2"));

/**
 * The 1-based position of a parser error. Syntax errors store the position in `location`, and other errors store it
 * directly on the error object.
 */
interface Position {
  readonly line?: number;
  readonly column?: number;
}

interface ParserError extends Error, Position {
  readonly location?: { readonly start: Position };
  readonly expected?: readonly { readonly text?: string }[];
}

type Parsed =
  | { readonly root: TomlDocument["root"]; readonly complaint?: undefined }
  | { readonly root?: undefined; readonly complaint: Complaint };

/** Parses `source`. `offset` is the position of `source` in the whole file, and is added to any error position. */
const tryToParse = (source: string, offset: number): Parsed => {
  try {
    return { root: parse(source, { maxDepth: DEPTH_MAX }) };
  } catch (thrown) {
    const error = thrown as ParserError;
    const { line = 1, column = 1 } = error.location?.start ?? error;
    const at = source.split("\n", line - 1).reduce((sum, { length }) => sum + length + 1, offset) + column - 1;
    const expected = error.expected?.map(({ text }) => text);
    return { complaint: expected ? { at, expected } : { at, message: error.message } };
  }
};

const NEXT_STATEMENT = /\n(?=[ \t]*(?:\[[^\]\n]*\]{1,2}[ \t]*(?:#[^\n]*)?\r?$|[A-Za-z0-9_."'-]+[ \t]*=))/gm;

/**
 * Returns the end offset of an invalid statement. A multi-line value is assumed to end before the next line that looks
 * like a statement.
 */
const endOfBroken = (text: string, start: number, at: number): number => {
  const end = lineEnd(text, start);
  if (at <= end) return end;
  NEXT_STATEMENT.lastIndex = end;
  return NEXT_STATEMENT.exec(text)?.index ?? text.length;
};

/**
 * Describes a statement that conflicts with an earlier one, because it is a duplicate or adds keys to a table that can
 * no longer be extended.
 */
const describeRepetition = (text: string, places: TomlPlaces, { outline, source, path }: Statement): Fault => {
  const { keys, start } = outline;
  const span = { start: keys[0]?.start ?? start, end: keys.at(-1)?.end ?? start };
  let known = path;
  while (known.length > 1 && (places.find(known)?.key.start ?? span.start) >= span.start) known = known.slice(0, -1);
  const line = text.slice(0, places.nearest(known).key.start).split("\n").length;
  const name = quote(known.join("."));
  const message =
    known === path
      ? `${isHeader(source) ? "table" : "key"} ${name} is already defined on line ${line}`
      : `${name} is defined on line ${line} and cannot be extended here`;
  return { span, code: "duplicate_key", message, remedy: {} };
};
