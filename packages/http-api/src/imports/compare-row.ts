import type { Uuid } from "@concordat/replica";
import type { Json } from "../json/json.js";
import {
  type Base,
  type Cell,
  cellsOf,
  exportedBase,
  isWhole,
  nameOfCell,
  printOfCell,
  printsOf,
  withMember,
} from "./cells.js";
import { type EntryLife, type EntryNote, standingAt } from "./entry-life.js";
import type { ImportNotes } from "./import-notes.js";
import type { ImportRequest, ImportRow } from "./import-request.js";
import { isCounter } from "./places.js";
import { isEqual } from "./print.js";
import { typedRow } from "./typed-row.js";

/** The cells in which a row differs from its entry, by who has changed them. */
export interface ComparedRow {
  /** The file alone. */
  readonly taken: Cell[];
  /** Somebody here. */
  readonly kept: Cell[];
  /** Both. */
  readonly contested: Cell[];
  /** By place, what `taken` makes of it; of a counter, what it adds. */
  readonly writes: Map<string, Json | undefined>;
  /** Of a list: what to compare its next row with. */
  readonly prints: Record<string, string> | undefined;
  /** Whether the entry is about something else. */
  readonly isUnlike: boolean;
  /** Whether an exported line has a value that was written after the export. */
  readonly isEdited: boolean;
}

/**
 * Compares what a row came from (its base), what it says, and what its entry has. The base is in the prints beside an
 * exported row, in the time of an exported line, or in what the list said last.
 */
export const compareRow = (
  notes: ImportNotes,
  { key, replaces, restarts, texts }: ImportRequest,
  given: ImportRow,
  { uuid, life, note }: { readonly uuid: Uuid; readonly life: EntryLife; readonly note: EntryNote },
): ComparedRow => {
  const { schema } = life;
  const { isDerived = false, isAddition = false, since } = given;
  const typed = typedRow(schema, given, life.attributes, texts);
  const before = given.isComplete && notes.lastPrints(note, Object.keys(given.attributes)[0] ?? "");
  const lacking = Object.keys(life.attributes).filter((name) => isWhole(given) || (before && name in before));
  const row = {
    ...typed,
    attributes: { ...Object.fromEntries(lacking.map((name) => [name, null])), ...typed.attributes },
  };
  const cells = cellsOf(schema, row, life.attributes);
  const isLater = ({ place }: Cell): boolean =>
    since !== undefined &&
    Number.parseInt(standingAt(life, note, place, (run) => notes.isUndone(run)).change, 10) > since;
  const isEdited = cells.some((cell) => cell.file !== undefined && isEqual(cell.file, cell.here) && isLater(cell));
  const own = isDerived ? printsOf(schema, uuid, row) : undefined;
  // Without a key, the entry has its uuid from this very row.
  const isOwnBase = key === undefined && (restarts || note.listed.length === 0);
  const prints = isOwnBase && note.listed.length > 0 ? undefined : own;
  const isUnlike = isDerived && key !== undefined && isAboutOthers(cells);
  const compared: ComparedRow = { taken: [], kept: [], contested: [], writes: new Map(), prints, isUnlike, isEdited };
  const exported = replaces ? undefined : exportedBase(row);
  for (const cell of cells.filter(({ file, here }) => !isEqual(file, here))) {
    const { place, path, here } = cell;
    const name = nameOfCell(cell);
    const listed = !isDerived || replaces ? undefined : isOwnBase ? own : notes.lastPrints(note, cell.name);
    const base: Base | undefined = listed
      ? (one, json) => (json === undefined ? Boolean(listed[one]) : listed[one] === printOfCell(uuid, one, json))
      : exported;
    let verdict = verdictOf(cell, base, isDerived || isAddition);
    let { file } = cell;
    let value = withMember(compared.writes.has(place) ? compared.writes.get(place) : life.here.get(place), path, file);
    if (isCounter(schema, place)) {
      value = Number(file ?? 0) - Number((listed ? listed[name] : here) ?? 0);
      file = Number(here ?? 0) + value;
      if (isDerived) verdict = value === 0 || row.attributes[place] === null ? "kept" : "taken";
    }
    if (verdict === "taken" && !replaces && (row.isPart || isDerived) && isSpoilt(cell)) verdict = "contested";
    if (!replaces && isLater(cell)) verdict = "kept";
    compared[verdict].push(verdict === "taken" ? { ...cell, file } : cell);
    if (verdict === "taken") compared.writes.set(place, value);
    // So that it is told again next time.
    if (verdict === "contested" && prints) prints[name] = listed ? (listed[name] ?? "") : printOfCell(uuid, name, here);
  }
  return compared;
};

/** @param keepsEmpty whether an empty cell says nothing, unless the base had a value there */
const verdictOf = (cell: Cell, base: Base | undefined, keepsEmpty: boolean): "taken" | "kept" | "contested" => {
  const [{ file, here }, name] = [cell, nameOfCell(cell)];
  if (base === undefined) return file === undefined && keepsEmpty ? "kept" : "taken";
  if (file !== undefined && base(name, file)) return "kept";
  if (here !== undefined && base(name, here)) return "taken";
  if (base(name) || (file !== undefined && here !== undefined)) return "contested";
  return file === undefined ? "kept" : "taken";
};

/** Whether a row of an exported table has a cell that is not as it was, or has been added. */
export const isEditedRow = (row: ImportRow): boolean => {
  const base = exportedBase(row);
  if (base === undefined) return row.isPart === true;
  const cells = cellsOf({}, typedRow({}, row), {});
  return cells.some((cell) => base(nameOfCell(cell), cell.file) === (cell.file === undefined));
};

/** With fewer values, a row that differs in all of them may still be its entry. */
const UNLIKE_MIN = 3;

/** Nothing but the key is equal, and the row replaces many values, or a text while it brings other attributes. */
const isAboutOthers = (cells: readonly Cell[]): boolean => {
  const said = cells.filter(({ name, file }) => file !== undefined && name !== "kind");
  const replaced = said.filter(({ file, here }) => here !== undefined && !isEqual(file, here));
  const added = said.filter(({ here, name, place }) => here === undefined && name === place);
  if (said.filter(({ file, here }) => isEqual(file, here)).length > 1) return false;
  return replaced.length >= UNLIKE_MIN || (added.length > 0 && replaced.some(({ here }) => typeof here === "string"));
};

/** A cell of a spreadsheet holds no longer text. */
const CELL_CHARACTERS_MAX = 32_767;

/** Whether a spreadsheet has cut off a text, or another encoding has made question marks of some of its letters. */
export const isSpoilt = ({ file, here }: Cell): boolean => {
  if (typeof file !== "string" || typeof here !== "string") return false;
  if (file.length === CELL_CHARACTERS_MAX && here.startsWith(file)) return true;
  const isLost = (letter: string, own = ""): boolean => letter === own || (letter === "?" && own > "\x7f");
  // A letter beyond 16 bits becomes one mark, or two.
  const isLostOf = (own: readonly string[]): boolean =>
    own.length === file.length && own.every((letter, at) => isLost(file.charAt(at), letter));
  return file.includes("?") && (isLostOf([...here]) || isLostOf(here.split("")));
};
