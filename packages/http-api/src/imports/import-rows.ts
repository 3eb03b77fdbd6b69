import { type Replica, recoverDiscarded, type Uuid } from "@concordat/replica";
import { attributesFromJson } from "../entry/entry-json.js";
import { problemOfError } from "../problem/problem-of-error.js";
import { type Cell, filledColumns, isAsRow, printsOf } from "./cells.js";
import { compareRow } from "./compare-row.js";
import { type EntryLife, nameOfChange, noteDifference } from "./entry-life.js";
import { type ImportNotes, withNotes } from "./import-notes.js";
import type { DifferentValue, ImportedRows, ImportRequest, ImportRow, RowOutcome } from "./import-request.js";
import { type KeyFinder, wasThere } from "./key-finder.js";
import { changesOf, isCounter } from "./places.js";

const EXAMPLES_MAX = 10;

/**
 * Compares the rows with what is there, and writes what the file has changed, in one transaction.
 *
 * @throws Problem with the index of the row in `operation`
 */
export const importRows = async (replica: Replica, request: ImportRequest, keys: KeyFinder): Promise<ImportedRows> => {
  const step = new ImportStep(request, keys);
  const { answer, recovered } = step;
  try {
    const unchanged = await unchangedAmong(replica, request, keys);
    await withNotes(replica, (notes) => step.write(notes, unchanged));
  } catch (error) {
    const at = answer.uuids.lastIndexOf(Object(error).entry);
    const operation = at < 0 ? answer.outcomes.length : at;
    throw operation < request.rows.length ? problemOfError(error).with({ operation }) : problemOfError(error);
  }
  if (recovered.size > 0) await withNotes(replica, (notes) => step.noteRecovered(notes));
  return answer;
};

class ImportStep {
  readonly answer: ImportedRows = { outcomes: [], uuids: [], contested: [], edits: [], unlike: 0 };
  /** What was there before a recovery, whose result shows after the commit. */
  readonly recovered = new Map<Uuid, EntryLife | undefined>();
  readonly #written: Uuid[] = [];

  constructor(
    private readonly request: ImportRequest,
    private readonly keys: KeyFinder,
  ) {}

  async write(notes: ImportNotes, unchanged: ReadonlyMap<ImportRow, Uuid>): Promise<void> {
    const { rows, key } = this.request;
    const open = rows.filter((row) => !unchanged.has(row));
    // A row with a uuid may change which entry has a key.
    const hasKeys = key !== undefined && open.every(({ isDerived }) => isDerived);
    const known = await this.keys.entriesOfAll(notes.transaction, hasKeys ? open : []);
    await notes.load(open.flatMap((row) => known.get(row)?.[0]?.uuid ?? this.keys.guessesOf(row)));
    for (const row of rows) {
      const uuid = unchanged.get(row) ?? (await this.keys.uuidOf(notes, row, known.get(row)));
      this.answer.uuids.push(uuid);
      this.answer.outcomes.push(unchanged.has(row) ? "same" : await this.#writeRow(notes, uuid, row));
    }
    this.#noteRun(notes);
  }

  async noteRecovered(notes: ImportNotes): Promise<void> {
    for (const [uuid, before] of this.recovered) await this.#noteChange(notes, uuid, before);
    this.#noteRun(notes);
  }

  async #writeRow(notes: ImportNotes, uuid: Uuid, row: ImportRow): Promise<RowOutcome> {
    const { id, replaces, isPlan } = this.request;
    const [life, note] = [await notes.lifeOf(uuid), await notes.of(uuid)];
    const hasBase = row.isDerived || row.base !== undefined || row.since !== undefined;
    if (life === undefined) {
      if (hasBase && !replaces && !note.isTakenBack && (await wasThere(notes, uuid))) return "deleted";
      return isPlan ? "created" : this.#put(notes, uuid, row, undefined);
    }
    const compared = compareRow(notes, this.request, row, { uuid, life, note });
    if (compared.isUnlike) this.answer.unlike += 1;
    this.#show(this.answer.edits, compared.taken);
    this.#show(this.answer.contested, compared.contested);
    if (row.isDerived && !isPlan) notes.notePrints(note, id, compared.prints);
    const isReplaced = !hasBase && !row.isPart && !row.isAddition;
    const hasMore = isReplaced && (row.state ?? row.hiddenValues) !== undefined;
    if (compared.writes.size === 0 && !hasMore)
      return compared.kept.length + compared.contested.length > 0 ? "kept" : "same";
    if (isPlan) return "changed";
    if (isReplaced) return this.#put(notes, uuid, row, life);
    await notes.transaction.modify(uuid, changesOf(notes.schema, compared.writes));
    return this.#noteChange(notes, uuid, life);
  }

  /** Writes the whole entry. */
  async #put(notes: ImportNotes, uuid: Uuid, row: ImportRow, before: EntryLife | undefined): Promise<RowOutcome> {
    const { transaction, schema } = notes;
    const { state, hiddenValues = {}, exported = false } = row;
    if (state !== undefined) {
      this.recovered.set(uuid, before);
      return (await recoverDiscarded(transaction, state)) === "unchanged" ? "same" : before ? "changed" : "created";
    }
    const attributes = row.isPart ? filledColumns(row.attributes) : row.attributes;
    const options = { hiddenValues: attributesFromJson(hiddenValues, "/hiddenValues"), exported, again: true };
    await transaction.put(uuid, attributesFromJson(attributes, "/attributes"), options);
    if (before) return this.#noteChange(notes, uuid, before);
    // As `noteDifference` does, without the time to read the new entry.
    const [note, run, life] = [await notes.of(uuid), this.request.id, nameOfChange(transaction.changeId)];
    note.makers[life] = run;
    for (const name of Object.keys(attributes))
      if (isCounter(schema, name)) note.counted.push({ run, name, by: Number(attributes[name]), life });
    if (row.isDerived) notes.notePrints(note, run, printsOf(schema, uuid, row));
    note.isTakenBack = undefined;
    this.#written.push(uuid);
    return "created";
  }

  async #noteChange(notes: ImportNotes, uuid: Uuid, before: EntryLife | undefined): Promise<RowOutcome> {
    const [after, note] = [await notes.lifeOf(uuid), await notes.of(uuid)];
    if (after === undefined || !noteDifference(notes.schema, this.request.id, note, before, after)) return "same";
    note.isTakenBack = undefined;
    this.#written.push(uuid);
    return "changed";
  }

  #noteRun(notes: ImportNotes): void {
    const { id, file, line, print } = this.request;
    if (this.#written.length > 0) notes.noteRun({ id, file, line, print }, this.#written.splice(0));
  }

  #show(examples: DifferentValue[], cells: readonly Cell[]): void {
    for (const { name, here = null, file = null } of cells.slice(0, EXAMPLES_MAX - examples.length))
      examples.push({ operation: this.answer.outcomes.length, name, here, file });
  }
}

/** The rows that are as their entries, with the uuids of those. Most are, and need neither notes nor the writer. */
const unchangedAmong = async (replica: Replica, { rows, key, isPlan }: ImportRequest, keys: KeyFinder) => {
  // In writing, an earlier row may change an entry that a row names, and what a row with a key says is noted.
  const settled = rows.filter(({ isDerived }) => (key === undefined ? isDerived || isPlan : isDerived && isPlan));
  const found = await keys.entriesOfAll(replica, settled);
  const unchanged = new Map<ImportRow, Uuid>();
  for (const [row, [entry, other]] of found)
    if (entry && !other && isAsRow(replica.schema, row, entry)) unchanged.set(row, entry.uuid);
  return unchanged;
};
