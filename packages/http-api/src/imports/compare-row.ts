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
  type Verdict,
  withMember,
} from "./cells.js";
import { type CounterEdit, counterEdits } from "./counter-edit.js";
import { derivedUuid } from "./derived-uuid.js";
import { type EntryLife, type EntryNote, standingAt } from "./entry-life.js";
import { type LastWrite, showsEdit, verdictByTime } from "./exported-line.js";
import type { ImportNotes } from "./import-notes.js";
import type { ImportedRows, ImportRequest, ImportRow } from "./import-request.js";
import { isCounter, WITHIN } from "./places.js";
import { isEqual } from "./print.js";
import { otherReading, typedRow } from "./typed-row.js";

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
  /** Of an exported table: what to compare its counters with next time. */
  readonly edits: readonly CounterEdit[];
  /** Whether the entry is about something else. */
  readonly isUnlike: boolean;
  /** Whether an exported line has a value that was written after the export. */
  readonly isEdited: boolean;
}

interface NotedEntry {
  readonly uuid: Uuid;
  readonly life: EntryLife;
  readonly note: EntryNote;
}

/**
 * Compares what a row came from (its base), what it says, and what its entry has. The base is in the prints beside an
 * exported row, in the time of an exported line, or in what the list said last.
 */
export const compareRow = (
  notes: ImportNotes,
  request: ImportRequest & Pick<ImportedRows, "isKeyRemembered">,
  given: ImportRow,
  entry: NotedEntry,
): ComparedRow => {
  const [{ key, replaces, restarts }, { uuid, life, note }] = [request, entry];
  const { schema } = life;
  const row = withLacking(notes, typedRow(schema, given, life.attributes, request.texts), entry);
  const { isDerived = false, isAddition = false, since } = row;
  const cells = cellsOf(schema, row, life.attributes);
  const writeAt = ({ place }: Cell): LastWrite => lastWrite(notes, entry, place, request.file);
  const isEdited = since !== undefined && cells.some((cell) => showsEdit(since, cell, writeAt(cell)));
  const own = isDerived ? printsOf(schema, uuid, row) : undefined;
  const last = notes.lastPrints(note);
  // An entry that has its uuid from this very row began as the row is.
  const isOwn = (former: Uuid): boolean => former === uuid || derivedUuid(former, "deleted") === uuid;
  const isOwnBase = last ? restarts && key === undefined : uuid === row.uuid || row.former?.some(isOwn);
  const prints = isOwnBase && last ? undefined : own;
  const had = Object.keys(last ?? life.attributes);
  const isUnlike = isDerived && key !== undefined && isAboutOthers(cells, had, request.isKeyRemembered);
  const edits = counterEdits(schema, row);
  const compared: ComparedRow = {
    taken: [],
    kept: [],
    contested: [],
    writes: new Map(),
    prints,
    edits,
    isUnlike,
    isEdited,
  };
  const exported = replaces ? undefined : exportedBase(row);
  for (const cell of cells) {
    const { place, path, here } = cell;
    const name = nameOfCell(cell);
    if (isEqual(cell.file, here)) continue;
    const listed = !isDerived || replaces ? undefined : isOwnBase ? own : notes.lastPrints(note, cell.name);
    const base: Base | undefined = listed
      ? (one, json) => (json === undefined ? Boolean(listed[one]) : listed[one] === printOfCell(uuid, one, json))
      : exported;
    let verdict = verdictOf(cell, base, isDerived || isAddition);
    let { file } = cell;
    let value = withMember(compared.writes.has(place) ? compared.writes.get(place) : life.here.get(place), path, file);
    if (isCounter(schema, place)) {
      const edit = replaces ? undefined : edits.find((one) => one.name === name);
      const from = edit ? countedFrom(edit, here, notes.lastEdit(note, edit)) : listed?.[name] || (here ?? 0);
      value = Number(file ?? 0) - Number(from);
      file = Number(here ?? 0) + value;
      if (isDerived || edit) verdict = value === 0 || row.attributes[place] === null ? "kept" : "taken";
    }
    // Somebody corrects their own edit.
    if (verdict === "contested" && exported && writeAt(cell).isOfFile) verdict = "taken";
    if (since !== undefined && !replaces) verdict = verdictByTime(since, cell, writeAt(cell));
    if (verdict === "taken" && !replaces && (row.isPart || isDerived) && isSpoilt(cell)) verdict = "contested";
    compared[verdict].push(verdict === "taken" ? { ...cell, file } : cell);
    if (verdict === "taken") compared.writes.set(place, value);
    // So that it is told again next time.
    if (verdict === "contested" && prints) prints[name] = listed ? (listed[name] ?? "") : printOfCell(uuid, name, here);
  }
  // An empty cell says nothing of a counter.
  for (const name of Object.keys(prints ?? {}))
    if (prints && isCounter(schema, name)) prints[name] ||= notes.lastPrints(note, name)?.[name] ?? "";
  return compared;
};

/** As if the imports that were taken back had never been. */
const lastWrite = (notes: ImportNotes, { life, note }: NotedEntry, place: string, file: string): LastWrite => {
  const { change } = standingAt(life, note, place, (run) => notes.isUndone(run));
  const { run = note.makers[change] ?? "", value } = note.places[place]?.[change] ?? {};
  const [micros, isOfFile] = [Number.parseInt(change, 10), file !== "-" && notes.runs.get(run)?.file === file];
  return { micros, isCreation: change === life.created, isOfFile, line: note.lines?.[run], replaced: value };
};

/** An edit adds once: then the number that it had is the base, unless the counter is as it was exported. */
const countedFrom = ({ from, to }: CounterEdit, here: Json | undefined, last = from): number =>
  from === to || from === (here ?? 0) ? from : last;

/** With an empty cell for each attribute that a row removes by lacking it. */
const withLacking = (notes: ImportNotes, row: ImportRow, { life, note }: NotedEntry): ImportRow => {
  const had = isWhole(row) ? life.attributes : row.isComplete && notes.lastPrints(note, Object.keys(row.attributes)[0]);
  const lacking = had ? Object.keys(life.attributes).filter((name) => Object.hasOwn(had, name)) : [];
  return { ...row, attributes: { ...Object.fromEntries(lacking.map((name) => [name, null])), ...row.attributes } };
};

/** @param keepsEmpty whether an empty cell says nothing, unless the base had a value there */
const verdictOf = (cell: Cell, base: Base | undefined, keepsEmpty: boolean): Verdict => {
  const [{ file, here }, name] = [cell, nameOfCell(cell)];
  if (base === undefined) return file === undefined && keepsEmpty ? "kept" : "taken";
  if (file !== undefined && base(name, file)) return "kept";
  if (here !== undefined && base(name, here)) return "taken";
  if (file !== undefined && otherForms(file).some((json) => base(name, json))) return "kept";
  if (base(name) || (file !== undefined && here !== undefined)) return "contested";
  return file === undefined ? "kept" : "taken";
};

/** A cell takes the type of what is there, and LDIF has a value as a list once another entry has several. */
const otherForms = (json: Json): readonly Json[] =>
  Array.isArray(json) ? json.slice(0, json.length === 1 ? 1 : 0) : [otherReading(json) ?? json, [json]];

/** Whether a row of an exported table has a cell that is not as it was, or has been added. */
export const isEditedRow = (row: ImportRow): boolean => {
  const base = exportedBase(row);
  if (base === undefined) return row.isPart === true;
  const cells = cellsOf({}, typedRow({}, row), {});
  return cells.some((cell) => base(nameOfCell(cell), cell.file) === (cell.file === undefined));
};

/**
 * Nothing but the key is equal, and the row replaces several words, or one while it has other columns in place of some.
 * Numbers and dates may all change at once.
 *
 * @param had the columns of the last list, or else the attributes of the entry
 * @param isGuess whether nobody has named the key for this list: then one word beside another value is enough
 */
const isAboutOthers = (cells: readonly Cell[], had: readonly string[], isGuess = false): boolean => {
  const said = cells.filter(({ name, file }) => file !== undefined && name !== "kind");
  if (said.filter(({ file, here }) => isEqual(file, here)).length > 1) return false;
  const replaced = said.filter(({ file, here }) => here !== undefined && !isEqual(file, here));
  const words = replaced.filter(({ here }) => typeof here === "string" && /\p{L}{2}/u.test(here)).length;
  const names = new Set(["kind", ...cells.map(({ name }) => name)]);
  const isOtherColumns =
    said.some(({ name }) => !had.includes(name)) && had.some((name) => !names.has(name) && !name.includes(WITHIN));
  return words > (isOtherColumns || (isGuess && replaced.length > 1) ? 0 : 1);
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
