import { type Json, JsonError, parseTypedJson } from "@concordat/json";
import { type DecimalSign, localNumber } from "./local-number.js";

/**
 * The one notation of cells, for `export --csv` and `import`. A number, true and false, and most texts stand as they
 * are. Everything else is JSON: a list, an object, and a text that a spreadsheet or `import` would take for something
 * else. It then begins with a quote, which keeps it a text in every spreadsheet.
 */
export type CellType = "text" | "number" | "boolean";

export interface Cell {
  /**
   * `json`: written as JSON, so that the column does not matter. `ambiguous`: countries read the number differently.
   * `shortened`: a spreadsheet has left out digits.
   */
  readonly type: CellType | "empty" | "json" | "ambiguous" | "shortened";
  /** Null if it is empty; as it is written if that is unclear. */
  readonly json: Json;
}

export interface CellRules {
  /** Whether the column stays as it is written. */
  readonly isText: boolean;
  readonly decimal: DecimalSign | undefined;
  /** Whether words such as WAHR and VRAI are truth values. */
  readonly hasTruths: boolean;
}

/** Most numbers: whole, and so short that they are exact. */
const PLAIN_NUMBER = /^[1-9]\d{0,14}$/;

const EMPTY: Cell = { type: "empty", json: null };

export const readCell = (cell: string, { isText, decimal, hasTruths }: CellRules): Cell => {
  if (cell === "" || cell === "\\N" || (cell === "NULL" && !isText)) return EMPTY;
  if (/^[A-Za-z]/.test(cell)) return isText ? text(cell) : word(cell, hasTruths);
  if (!isText && PLAIN_NUMBER.test(cell)) return { type: "number", json: Number(cell) };
  const json = /^["[{]/.test(cell) ? jsonIn(cell) : undefined;
  if (json !== undefined) return { type: "json", json };
  // Programs write ="01067" to keep the zero in a spreadsheet.
  const kept = /^="(.*)"$/s.exec(cell)?.[1];
  if (isText || kept !== undefined) return text(kept ?? cell);
  if (isShortened(cell)) return { type: "shortened", json: cell };
  const number = localNumber(/[０-９]/.test(cell) ? cell.normalize("NFKC") : cell, decimal);
  if (number === "ambiguous") return { type: "ambiguous", json: cell };
  if (number === undefined || isCode(number)) return word(cell, hasTruths);
  // Fifteen digits are exact.
  const isExact = number.length <= 15 && !/e/i.test(number);
  return { type: "number", json: isExact ? Number(number) : parseTypedJson(number) };
};

const word = (cell: string, hasTruths: boolean): Cell => {
  const truth = hasTruths || /^(?:true|false)$/i.test(cell) ? truthOf(cell) : undefined;
  return truth === undefined ? text(cell) : { type: "boolean", json: truth };
};

const text = (cell: string): Cell => ({ type: "text", json: cell });

/** Spreadsheets show numbers with many digits as 4.90154E+14, and save that. */
const isShortened = (cell: string): boolean => {
  const match = /^-?\d(?:[.,](\d+))?E\+(\d\d+)$/.exec(cell);
  return match !== null && (match[1] ?? "").length < Number(match[2]);
};

/** Integers beyond 64 bits are those of cards and parcels. */
const isCode = (number: string): boolean => {
  if (number.length < 19 || !/^-?\d+$/.test(number)) return false;
  return BigInt(number) > 2n ** 64n - 1n || BigInt(number) < -(2n ** 63n);
};

/** `undefined` if the text is no JSON. */
export const jsonIn = (cell: string): Json | undefined => {
  try {
    return parseTypedJson(cell);
  } catch (error) {
    if (error instanceof JsonError) return undefined;
    throw error;
  }
};

/** What spreadsheets write for true and false, in the languages of Europe. */
const TRUTHS =
  "true false|True False|TRUE FALSE|WAHR FALSCH|VRAI FAUX|VERO FALSO|VERDADERO FALSO|VERDADEIRO FALSO|WAAR ONWAAR|SAND FALSK|SANT FALSKT|SANN USANN|TOSI EPÄTOSI|PRAWDA FAŁSZ|PRAVDA NEPRAVDA|IGAZ HAMIS|ADEVĂRAT FALS|ИСТИНА ЛОЖЬ|ІСТИНА ХИБНІСТЬ|DOĞRU YANLIŞ|ΑΛΗΘΕΣ ΨΕΥΔΕΣ"
    .split("|")
    .map((words) => words.split(" "));

export const truthOf = (cell: string): boolean | undefined => {
  const words = TRUTHS.find((pair) => pair.includes(cell));
  return words && words[0] === cell;
};

/** Whether a column has both words of a language. One alone may mean something else, as sand and faux do. */
export const hasTruths = (cells: readonly string[]): boolean =>
  TRUTHS.some((words) => words.every((word) => cells.includes(word)));

/** The same for every way in which a spreadsheet may save a cell. @param read the cell, not kept as text */
export const canonicalCell = (cell: string, { type, json }: Cell): string => {
  if (typeof json !== "string") return type === "empty" ? "" : JSON.stringify(json);
  if (type !== "text" && type !== "json") return cell;
  return /[^ -~]/.test(json) ? json.normalize() : json;
};

export const shortened = (text: string): string => (text.length > 40 ? `${text.slice(0, 39)}…` : text);

export const quoted = (cell: string): string => JSON.stringify(shortened(cell));

/** @param types of the values in its column, of which one stands as it is */
export const writeCell = (json: Json, types: ReadonlySet<string>, decimal: DecimalSign): string => {
  const plain = ["boolean", "number"].find((type) => types.has(type)) ?? "text";
  if (typeof json === "string") return plain === "text" && !isAtRisk(json) ? json : JSON.stringify(json);
  if (typeof json === "boolean" && plain === "boolean") return String(json);
  if (typeof json !== "number") return JSON.stringify(json);
  const digits = String(json);
  // Spreadsheets save no more than eleven characters of a number, and 1.200 may mean thousands.
  if (plain === "number" && digits.length <= 11 && !/e|\.\d{3}$/.test(digits))
    return decimal === "comma" ? digits.replace(".", ",") : digits;
  return JSON.stringify({ [Number.isInteger(json) ? "$integer" : "$double"]: digits });
};

/** Whether a spreadsheet may take a text for a formula, a number, a date or a truth value, or may trim it. */
const isAtRisk = (cell: string): boolean => {
  if (cell !== cell.trim() || /^(?:$|[=+\-@'"[{\\])|[\r\t]/.test(cell) || cell === "NULL") return true;
  if (truthOf(cell.toUpperCase()) !== undefined) return true;
  return /\p{Nd}/u.test(cell) && (cell.match(/\p{L}+/gu) ?? []).every(isPartOfValue);
};

const isPartOfValue = (word: string): boolean =>
  /^(?:e|am|pm|eur|usd|gbp|chf|kr)$/i.test(word) || months().has(word.slice(0, 3).toLowerCase());

let knownMonths: ReadonlySet<string> | undefined;

/** The first three letters of every month in the languages of Europe. */
const months = (): ReadonlySet<string> => {
  knownMonths ??= new Set(
    "en de fr es it pt nl da nb sv fi et lv lt pl cs sk sl hr hu ro bg ru uk el tr".split(" ").flatMap((language) => {
      const format = new Intl.DateTimeFormat(language, { month: "long", timeZone: "UTC" });
      return Array.from({ length: 12 }, (_, month) => format.format(Date.UTC(2024, month)).slice(0, 3).toLowerCase());
    }),
  );
  return knownMonths;
};

/** The place that a column names: `address.town` is `town` in `address`. A backslash keeps the next character. */
export const readPath = (name: string, isAttribute: (name: string) => boolean): readonly string[] => {
  if (isAttribute(name)) return [name];
  const parts = name.match(/(?:\\.|[^.\\])+/gsu) ?? [name];
  const isPath = parts.join(".") === name && parts.every((part) => part === part.trim() || part.includes("\\"));
  return (isPath ? parts : [name]).map((part) => part.replace(/\\(.)/gsu, "$1"));
};

export const writePath = (path: readonly string[]): string => {
  const name = path.map((part) => part.replace(/[\\.]/g, "\\$&").replace(/^\s|\s$/g, "\\$&")).join(".");
  const isOrdinary = /^\p{L}/u.test(name) && !/^(?:uuid|attributes|createdat|modifiedat)\b/i.test(name);
  return isOrdinary || name.startsWith("\\") ? name : `\\${name}`;
};
