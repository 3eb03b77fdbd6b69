import type { Uuid } from "@concordat/replica";
import type { Json } from "../json/json.js";
import { type Cell, cellsOf, isWhole, nameOfCell, printOfCell, printsOf, withMember } from "./cells.js";
import type { EntryLife, EntryNote } from "./entry-life.js";
import type { ImportNotes } from "./import-notes.js";
import type { ImportRequest, ImportRow } from "./import-request.js";
import { isCounter } from "./places.js";
import { isEqual } from "./print.js";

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
  readonly prints: Record<string, string>;
  /** Whether nothing is equal but the key. */
  readonly isUnlike: boolean;
}

/** With fewer values, a row that differs in all of them may still be its entry. */
const UNLIKE_MIN = 3;

/**
 * Compares what a row came from (its base), what it says, and what its entry has. The base is in the prints beside an
 * exported row, in the time of an exported line, or in what the list said last.
 */
export const compareRow = (
  notes: ImportNotes,
  { key, replaces }: ImportRequest,
  row: ImportRow,
  { uuid, life, note }: { readonly uuid: Uuid; readonly life: EntryLife; readonly note: EntryNote },
): ComparedRow => {
  const { schema } = notes;
  const { isDerived = false, isAddition = false, since = Number.POSITIVE_INFINITY } = row;
  const lacking = isWhole(row) ? Object.keys(life.attributes).map((name) => [name, null]) : [];
  const attributes = { ...Object.fromEntries(lacking), ...row.attributes };
  const cells = cellsOf(schema, { ...row, attributes }, life.attributes);
  const differing = cells.filter(({ file, here }) => !isEqual(file, here));
  const isUnlike = isDerived && valuesIn(differing) >= UNLIKE_MIN && valuesIn(differing) === valuesIn(cells) - 1;
  const prints = isDerived ? printsOf(schema, uuid, row) : {};
  const compared: ComparedRow = { taken: [], kept: [], contested: [], writes: new Map(), prints, isUnlike };
  const exported = row.base === undefined || replaces ? undefined : new Set(row.base.split(" "));
  // Without a key, the entry has its uuid from this very row.
  const own = key === undefined && note.listed.length === 0 ? prints : undefined;
  for (const cell of differing) {
    const { place, path, file, here } = cell;
    const name = nameOfCell(cell);
    const listed = isDerived && !replaces ? (notes.lastPrints(note, cell.name) ?? own) : undefined;
    const base = listed ? new Set([listed[name]]) : exported;
    const isBase = base && ((json: Json) => base.has(printOfCell(uuid, name, json)));
    let verdict = verdictOf(cell, isBase, isDerived || isAddition);
    let value = withMember(compared.writes.has(place) ? compared.writes.get(place) : life.here.get(place), path, file);
    if (isCounter(schema, place)) {
      value = Number(file ?? 0) - Number((listed ? listed[name] : here) ?? 0);
      if (isDerived) verdict = value === 0 || attributes[place] === null ? "kept" : "taken";
    }
    if (!replaces && Number.parseInt(life.changeAt(place), 10) > since) verdict = "kept";
    compared[verdict].push(cell);
    if (verdict === "taken") compared.writes.set(place, value);
    // So that it is told again next time.
    if (verdict === "contested" && listed) prints[name] = listed[name] ?? "";
  }
  return compared;
};

const valuesIn = (cells: readonly Cell[]): number => cells.filter(({ here }) => here !== undefined).length;

/** @param keepsEmpty whether an empty cell says nothing, unless the base had a value there */
const verdictOf = (
  { file, here }: Cell,
  isBase: ((json: Json) => boolean) | undefined,
  keepsEmpty: boolean,
): "taken" | "kept" | "contested" => {
  if (isBase === undefined) return file === undefined && keepsEmpty ? "kept" : "taken";
  if (file !== undefined && (isBase(file) || isSpoilt(file, here))) return "kept";
  if (here === undefined || isBase(here)) return "taken";
  return file === undefined ? "kept" : "contested";
};

/** A cell of a spreadsheet holds no longer text. */
const CELL_CHARACTERS_MAX = 32_767;

/** Whether a spreadsheet has cut off a text, or another encoding has made question marks of its letters. */
const isSpoilt = (file: Json, here: Json | undefined): boolean =>
  typeof file === "string" &&
  typeof here === "string" &&
  ((file.length === CELL_CHARACTERS_MAX && here.startsWith(file)) ||
    (file.includes("?") && here.replace(/[^\0-\x7f]/g, "?") === file));
