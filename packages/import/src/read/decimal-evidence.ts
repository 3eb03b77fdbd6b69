import { isAddress, quoted } from "../cell/cell.js";
import { type DecimalSign, localNumber } from "../cell/local-number.js";
import { option } from "./printed-option.js";

/** A cell that is a number only with one of the two decimal separators. */
export interface DecimalEvidence {
  readonly sign: DecimalSign;
  readonly column: string;
  readonly cell: string;
}

/** Returns a column's first evidence for each decimal separator. A column with lists such as 2,2,4 has no evidence. */
export const findEvidence = (column: string, cells: readonly string[]): readonly DecimalEvidence[] => {
  const numbers = cells.filter((cell) => /\d[.,] ?\d/.test(cell) && !DAY_AND_MONTH.test(cell) && !isAddress(cell));
  if (numbers.some(isList)) return [];
  return (["comma", "point"] as const).flatMap((sign) => {
    const cell = numbers.find((one) => needsSign(one, sign));
    return cell === undefined ? [] : { sign, column, cell };
  });
};

/** Returns the decimal separator on which all evidence agrees, if there is one. */
export const decimalOf = ([first, ...others]: readonly DecimalEvidence[]): DecimalSign | undefined =>
  others.every(({ sign }) => sign === first?.sign) ? first?.sign : undefined;

/** Returns whether a cell is a number with this decimal separator, but not with the other separator. */
export const needsSign = (cell: string, sign: DecimalSign): boolean =>
  localNumber(cell, sign) !== undefined && localNumber(cell, sign === "comma" ? "point" : "comma") === undefined;

/** Returns whether each decimal separator makes another number of a cell, as with 1.250. */
export const dependsOnSign = (cell: string): boolean => {
  if (!/[.,]/.test(cell)) return false;
  const [comma, point] = [localNumber(cell, "comma"), localNumber(cell, "point")];
  return comma !== undefined && point !== undefined && comma !== point;
};

/** Describes a cell whose value would be decided by `evidence` from another column, and advises the flags. */
export const borrowedDecimalFault = (cell: string, evidence: DecimalEvidence): readonly [string, string] => [
  `has the ambiguous number ${quoted(cell)}, and only ${quoted(evidence.cell)} in column ` +
    `${quoted(evidence.column)} suggests a decimal comma, but that cell could be a list`,
  [
    "To read the file with decimal commas:  --decimal comma",
    `To keep the lists as strings:  --decimal point ${option("--text", evidence.column)}`,
  ].join("\n"),
];

/** Returns the note for a comma-separated file whose decimal comma was detected. */
export const listNote = ({ cell, column }: DecimalEvidence): string =>
  `${quoted(cell)} in column ${column} is read as a number with a decimal comma. ` +
  `If it is a list, add ${option("--text", column)}`;

/** Matches values such as 24.12, which may be dates. */
const DAY_AND_MONTH = /^[0-3]?\d\.(?:0[1-9]|1[0-2])$/;

const isList = (cell: string): boolean =>
  /^-?[\d.]+(?:, ?-?[\d.]+)+$/.test(cell) && (localNumber(cell, "comma") ?? localNumber(cell, "point")) === undefined;
