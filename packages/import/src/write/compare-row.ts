import type { Json } from "@concordat/json";
import type { Uuid } from "@concordat/replica";
import { isSpoilt, type Verdict, verdictOf } from "./cell-verdict.js";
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
import { type CounterEdit, countedFrom, counterEdits } from "./counter-edit.js";
import { derivedUuid } from "./derived-uuid.js";
import { type EntryLife, type EntryNote, standingAt } from "./entry-life.js";
import { type LastWrite, showsEdit, verdictByTime } from "./exported-line.js";
import type { ImportNotes } from "./import-notes.js";
import type { ImportedRows, ImportRequest, ImportRow } from "./import-request.js";
import { isAboutOthers } from "./other-list.js";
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
  /** Of an exported table: what to compare its counters with next time. */
  readonly edits: readonly CounterEdit[];
  /** Whether the entry is about something else. */
  readonly isUnlike: boolean;
  /** Whether the row shows that its file is no export as it was written. */
  readonly isEdited: boolean;
}

interface NotedEntry {
  readonly uuid: Uuid;
  readonly life: EntryLife;
  readonly note: EntryNote;
}

type KeyedRequest = ImportRequest & Pick<ImportedRows, "isKeyRemembered">;

type Prints = Readonly<Record<string, string>>;

/**
 * Compares what a row came from (its base), what it says, and what its entry has. The base is in the prints beside an
 * exported row, in the time of an exported line, or in what the list said last.
 */
export const compareRow = (
  notes: ImportNotes,
  request: KeyedRequest,
  given: ImportRow,
  entry: NotedEntry,
): ComparedRow => {
  const { schema, attributes } = entry.life;
  const row = withLacking(notes, typedRow(schema, given, attributes, request.texts), entry);
  return new RowComparison(notes, request, row, entry).result();
};

class RowComparison {
  readonly #exported: Base | undefined;
  readonly #edits: readonly CounterEdit[];
  /** Of a list: this row, and the one that it had before. */
  readonly #own: Record<string, string> | undefined;
  readonly #last: Prints | undefined;
  /** An entry that has its uuid from this very row began as the row is. */
  readonly #isOwnBase: boolean;

  constructor(
    private readonly notes: ImportNotes,
    private readonly request: KeyedRequest,
    private readonly row: ImportRow,
    private readonly entry: NotedEntry,
  ) {
    const [{ key, replaces, restarts }, { uuid, life, note }] = [request, entry];
    this.#exported = replaces ? undefined : exportedBase(row);
    this.#edits = counterEdits(life.schema, row);
    this.#own = row.isDerived ? printsOf(life.schema, uuid, row) : undefined;
    this.#last = notes.lastPrints(note);
    this.#isOwnBase = this.#last ? restarts !== undefined && key === undefined : isUuidOf(row, uuid);
  }

  result(): ComparedRow {
    const [{ row, request, notes }, { uuid, life, note }] = [this, this.entry];
    const { schema } = life;
    const cells = cellsOf(schema, row, life.attributes);
    const prints = this.#isOwnBase && this.#last ? undefined : this.#own;
    const byVerdict: Record<Verdict, Cell[]> = { taken: [], kept: [], contested: [] };
    const writes = new Map<string, Json | undefined>();
    for (const cell of cells.filter(({ file, here }) => !isEqual(file, here))) {
      const { place, path, file, here } = cell;
      const added = isCounter(schema, place) ? this.#addedBy(cell) : undefined;
      const verdict = this.#verdictOf(cell, added);
      const isCounted = verdict === "taken" && added !== undefined;
      byVerdict[verdict].push(isCounted ? { ...cell, file: Number(here ?? 0) + added } : cell);
      if (verdict === "taken")
        writes.set(place, added ?? withMember((writes.has(place) ? writes : life.here).get(place), path, file));
      if (verdict !== "contested" || prints === undefined) continue;
      // So that it is told again next time.
      const [name, listed] = [nameOfCell(cell), this.#listed(cell)];
      prints[name] = listed ? (listed[name] ?? "") : printOfCell(uuid, name, here);
    }
    // An empty cell says nothing of a counter.
    for (const name of Object.keys(prints ?? {}))
      if (prints && isCounter(schema, name)) prints[name] ||= notes.lastPrints(note, name)?.[name] ?? "";
    const { since, isDerived = false } = row;
    const had = Object.keys(this.#last ?? life.attributes);
    const isUnlike = isDerived && request.key !== undefined && isAboutOthers(cells, had, request.isKeyRemembered);
    const isEdited =
      since === undefined ? writes.size > 0 : cells.some((cell) => showsEdit(since, cell, this.#lastWrite(cell)));
    return { ...byVerdict, writes, prints, edits: this.#edits, isUnlike, isEdited };
  }

  /** @param added what the cell adds, if it is a counter */
  #verdictOf(cell: Cell, added: number | undefined): Verdict {
    const { since, isPart, isDerived = false, isAddition = false, attributes } = this.row;
    if (added !== undefined && (isDerived || this.#editOf(cell)))
      return added === 0 || attributes[cell.place] === null ? "kept" : "taken";
    if (this.request.replaces) return verdictOf(cell, undefined, isDerived || isAddition);
    if (since !== undefined) return verdictByTime(since, cell, this.#lastWrite(cell));
    const verdict = verdictOf(cell, this.#baseOf(cell), isDerived || isAddition);
    // Somebody corrects their own edit.
    const isTaken =
      verdict === "taken" || (verdict === "contested" && this.#exported && this.#lastWrite(cell).isOfFile);
    if (!isTaken) return verdict;
    return (isPart || isDerived) && isSpoilt(cell) ? "contested" : "taken";
  }

  #addedBy(cell: Cell): number {
    const [file, here, edit] = [Number(cell.file ?? 0), Number(cell.here ?? 0), this.#editOf(cell)];
    if (edit) return file - countedFrom(edit, here, this.notes.lastEdit(this.entry.note, edit));
    // From before the attribute became a counter, a list has a print, and no number.
    if (this.#baseOf(cell)?.(cell.name, file) && this.row.isDerived) return 0;
    const listed = this.#listed(cell)?.[cell.name] ?? "";
    return file - (/^-?\d+$/.test(listed) ? Number(listed) : here);
  }

  #editOf({ name }: Cell): CounterEdit | undefined {
    return this.request.replaces ? undefined : this.#edits.find((one) => one.name === name);
  }

  /** The row of the list that is the base of a cell. */
  #listed({ name }: Cell): Prints | undefined {
    if (!this.row.isDerived || this.request.replaces) return undefined;
    return this.#isOwnBase ? this.#own : this.notes.lastPrints(this.entry.note, name);
  }

  #baseOf(cell: Cell): Base | undefined {
    const [listed, { uuid }] = [this.#listed(cell), this.entry];
    if (listed === undefined) return this.#exported;
    return (name, json) =>
      json === undefined ? Boolean(listed[name]) : listed[name] === printOfCell(uuid, name, json);
  }

  /** As if the imports that were taken back had never been. */
  #lastWrite({ place }: Cell): LastWrite {
    const [{ notes }, { file }, { life, note }] = [this, this.request, this.entry];
    const { change } = standingAt(life, note, place, (run) => notes.isUndone(run));
    const before = note.places[place]?.[change];
    const run = before?.run ?? note.makers[change] ?? note.counted.find((one) => one.change === change)?.run ?? "";
    const [micros, isOfFile] = [Number.parseInt(change, 10), file !== "-" && notes.runs.get(run)?.file === file];
    return { micros, isCreation: change === life.created, isOfFile, line: note.lines?.[run], replaced: before?.value };
  }
}

/** Whether any version has given this uuid to this very row. */
const isUuidOf = ({ uuid: own, former = [] }: ImportRow, uuid: Uuid): boolean =>
  uuid === own || former.some((one) => one === uuid || derivedUuid(one, "deleted") === uuid);

/** With an empty cell for each attribute that a row removes by lacking it. */
const withLacking = (notes: ImportNotes, row: ImportRow, { life, note }: NotedEntry): ImportRow => {
  const had = isWhole(row) ? life.attributes : row.isComplete && notes.lastPrints(note, Object.keys(row.attributes)[0]);
  const lacking = had ? Object.keys(life.attributes).filter((name) => Object.hasOwn(had, name)) : [];
  return { ...row, attributes: { ...Object.fromEntries(lacking.map((name) => [name, null])), ...row.attributes } };
};

/** Whether a row of an exported table has a cell that is not as it was, or has been added. */
export const isEditedRow = (row: ImportRow): boolean => {
  const base = exportedBase(row);
  if (base === undefined) return row.isPart === true;
  const cells = cellsOf({}, typedRow({}, row), {});
  return cells.some((cell) => base(nameOfCell(cell), cell.file) === (cell.file === undefined));
};
