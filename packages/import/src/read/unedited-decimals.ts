import { quoted } from "../cell/cell.js";
import type { DecimalSign } from "../cell/local-number.js";
import { dependsOnSign } from "./decimal-evidence.js";
import { UnclearFile } from "./import-options.js";
import { findExportedDecimal, isPadded } from "./write-table.js";

/** The first rows of an export, with the path of each column and the positions of `exported` and `uuid`. */
interface ExportSample {
  readonly records: readonly (readonly string[])[];
  readonly paths: readonly (readonly string[])[];
  readonly markIndex: number;
  readonly uuidIndex: number;
}

const REMEDY = "Use one decimal separator in all cells, or pass --decimal point or --decimal comma.";

/**
 * Returns the decimal separator with which a spreadsheet has saved the unedited numbers of an export.
 *
 * @param chosen the user's choice, which decides only if the cells seem to have both separators.
 * @throws UnclearFile
 */
export const findSavedDecimal = (sample: ExportSample, chosen: DecimalSign | undefined): DecimalSign | undefined => {
  const { markIndex, paths, records, uuidIndex } = sample;
  const cellsBySign = new Map<DecimalSign, string>();
  for (const [index, path] of paths.entries())
    for (const { [index]: cell = "", [markIndex]: mark = "", [uuidIndex]: uuid = "" } of records) {
      const sign = !isPadded(cell) && findExportedDecimal(mark, uuid, path, cell);
      if (!sign) continue;
      if (!dependsOnSign(cell)) return sign;
      cellsBySign.set(sign, cell);
    }
  if (cellsBySign.size < 2) return [...cellsBySign.keys()][0];
  if (chosen) return chosen;
  const cells = [...cellsBySign.values()].map((cell) => quoted(cell));
  throw new UnclearFile(`the numbers ${cells.join(" and ")} are ambiguous`, REMEDY);
};

/** Throws `UnclearFile` for an ambiguous number. Call it if the edited and the unedited decimals disagree. */
export const expectUnambiguous = (column: string, cells: readonly string[]): void => {
  const cell = cells.find(dependsOnSign);
  if (cell !== undefined)
    throw new UnclearFile(`column ${quoted(column)} has the ambiguous number ${quoted(cell)}`, REMEDY);
};
