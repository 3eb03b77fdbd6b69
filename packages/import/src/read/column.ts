import { type Cell, type CellRules, type CellType, quoted, readCell, truthOf } from "./cell.js";
import { UnclearFile } from "./import-options.js";
import { type DecimalSign, localNumber } from "./local-number.js";

/** The state of a column while its cells are being read. */
export interface Column extends CellRules {
  readonly name: string;
  /** Whether the attribute is a set. A cell then holds either one element or a JSON array. */
  readonly isSet: boolean;
  /** The column's type, which is the type of its first value. */
  type?: CellType | undefined;
}

export type CellFault = readonly [message: string, remedy: string];

/** Returns the reason why a cell does not fit its column, if there is one. The first value sets the column's type. */
export const cellFault = (column: Column, cell: string, { type }: Cell): CellFault | undefined => {
  const found = type === "text" || type === "number" || type === "boolean" ? type : undefined;
  column.type ??= found;
  if (type === "shortened")
    return [
      `has ${quoted(cell)}: a spreadsheet has shortened the number, and its last digits are lost`,
      `give the column the format "0" or "Text" there and save it again, or keep it as it is: ${asText(column)}`,
    ];
  if (column.isSet && found === "text" && /[;,|\n]/.test(cell))
    return [
      `has ${quoted(cell)}, and is a set`,
      `write several elements as a list in the cell, ["a","b"], and one with such a sign as ["${cell.slice(0, 20)}"]`,
    ];
  if (column.type === "text") return undefined;
  if (type === "ambiguous")
    return [
      `has ${quoted(cell)}, which countries read differently`,
      `add --decimal comma or --decimal point, or ${keep(column)}`,
    ];
  if (found === undefined || found === column.type) return undefined;
  const before = column.type === "boolean" ? "true or false" : "numbers";
  return [`has ${quoted(cell)}, where earlier lines have ${before}`, `mend it, or ${keep(column)}`];
};

const asText = ({ name }: Column): string => `--text ${JSON.stringify(name)}`;

const keep = (column: Column): string => `keep the column as it is written: ${asText(column)}`;

/**
 * Detects the decimal separator from numbers that can be read in only one way. Returns `undefined` if the cells are
 * inconclusive.
 */
export const decimalOf = (cells: readonly string[]): DecimalSign | undefined => {
  // Skip values such as 24.12, which may be dates.
  const numbers = cells.filter((cell) => /\d[.,]\d/.test(cell) && !/^[0-3]?\d\.(?:0[1-9]|1[0-2])$/.test(cell));
  const isShown = (sign: DecimalSign, other: DecimalSign): boolean =>
    numbers.some((cell) => localNumber(cell, sign) !== undefined && localNumber(cell, other) === undefined);
  const [comma, point] = [isShown("comma", "point"), isShown("point", "comma")];
  if (comma === point) return undefined;
  return comma ? "comma" : "point";
};

/**
 * Infers a column's type from its first value.
 *
 * @throws UnclearFile if another value does not fit that type, so that the user has to clarify
 */
export const typeOf = (column: Column, cells: readonly string[]): CellType | undefined => {
  const unclear = (message: string, remedy: string): UnclearFile =>
    new UnclearFile(`its column ${quoted(column.name)} ${message}`, remedy);
  const plain: Record<CellType, string[]> = { text: [], number: [], boolean: [] };
  for (const cell of cells) {
    const read = readCell(cell, column);
    const fault = cellFault(column, cell, read);
    if (fault) throw unclear(...fault);
    plain[read.type as CellType]?.push(cell);
  }
  const [odd] = plain.text;
  if (column.isText || odd === undefined) return column.type;
  if (plain.text.every((cell) => truthOf(cell) !== undefined))
    throw unclear(
      `has ${quoted(odd)} alone, which spreadsheets also write for true or false`,
      `${keep(column)}, or write TRUE and FALSE in it`,
    );
  const isMeantAsText = plain.text.some((cell) => /^[+0]\d/.test(cell));
  if (isMeantAsText || plain.number.length <= plain.text.length + plain.boolean.length) return column.type;
  const above = odd === cells[0] ? "take out the lines above, if that is the name of the column; or " : "";
  throw unclear(`has ${quoted(odd)} among numbers`, `${above}empty that cell, or ${keep(column)}`);
};

/** Returns warnings about a column whose values a spreadsheet may have reformatted. */
export const columnNotes = (name: string, type: CellType | undefined, cells: readonly string[]): readonly string[] => {
  const [first] = cells;
  if (first === undefined) return [];
  if (type === "text" && cells.every((cell) => /\p{Sc}/u.test(cell) && /^[^\p{L}]*\d[^\p{L}]*$/u.test(cell)))
    return [`${name} stays text, since its numbers have a sign, as in ${quoted(first)}`];
  const isDay = type === "number" && DAY.test(name) && cells.every((cell) => /^[2-5]\d{4}$/.test(cell));
  return isDay ? [`${name} has numbers such as ${first}: if they were dates, save the column as dates`] : [];
};

/** Matches column names that suggest dates, in several languages. */
const DAY = /dat|day|tag|birth|born|updated|created|since|until|start|end/i;

/** Returns a warning if the last row looks like a total of the rows above it. */
export const totalNotes = (sample: readonly (readonly string[])[]): readonly string[] => {
  const last = sample.at(-1) ?? [];
  const name = last.find((cell) => cell !== "") ?? "";
  const isTotal = /^(?:grand )?(?:total|sum|summe|gesamt|somme|suma|totale|totaal|summa|celkem|razem)\b/i.test(name);
  return isTotal && last.includes("")
    ? [`its last line begins with ${quoted(name)}: if that is no entry, take it out`]
    : [];
};
