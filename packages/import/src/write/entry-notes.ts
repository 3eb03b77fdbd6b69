import {
  hasChangeIn,
  notesIn,
  type Replica,
  type ReplicaStatus,
  readAhead,
  type Transaction,
  type Uuid,
} from "@concordat/replica";
import { assumeUnused, isUnused } from "@concordat/replica/internal";
import { firstLineOf } from "./column-hashes.js";
import { blankNote, changeNamed, type EntryNote, nameOfChange, type OfChange } from "./entry-life.js";
import { WITHIN } from "./places.js";
import { RunNotes } from "./run-notes.js";
import { expandedNote, formIdOf, formPrefixOf, isShort, type NoteForm, ShortNotes } from "./short-note.js";

const FORM = "form ";

interface LoadedNote {
  readonly text: string;
  note?: EntryNote;
  /** For a short note, the JSON of the note when it was read. The note stays short unless it changes. */
  unchanged?: string;
}

/**
 * Loads, caches and saves the local notes about single entries.
 *
 * - `form <id>` holds a `NoteForm`.
 * - Each entry's UUID holds an `EntryNote`, in full or as a short note.
 */
export class EntryNotes extends RunNotes {
  /** The name of the transaction's change. All rows share the string, because it is hashed when it is used as a key. */
  readonly change: string;
  readonly #entries = new Map<Uuid, LoadedNote>();
  readonly #forms = new Map<string, NoteForm | undefined>();
  /** The UUIDs whose entries have been prefetched. */
  readonly #loaded = new Set<Uuid>();
  #ruv: ReplicaStatus["ruv"] | undefined;

  constructor(
    private readonly replica: Replica,
    transaction: Transaction,
  ) {
    super(transaction);
    this.change = nameOfChange(transaction.changeId);
  }

  /** Whether the changes of this database can have arrived in another order than that of their times. */
  get hasSeveralWriters(): boolean {
    this.#ruv ??= this.replica.status().ruv;
    return this.#ruv.size > 1;
  }

  /** Returns the UUIDs that start with `prefix` and have a note. */
  async uuidsFrom(prefix: string): Promise<readonly Uuid[]> {
    const uuids: Uuid[] = [];
    for await (const [name] of notesIn(this.transaction).list(prefix)) uuids.push(name as Uuid);
    return uuids;
  }

  /**
   * Prefetches entries and their notes in one batch.
   *
   * @param names the names of the notes, if they differ from `uuids`
   */
  async load(uuids: readonly Uuid[], names = uuids): Promise<void> {
    await readAhead(this.transaction, uuids);
    for (const uuid of uuids) this.#loaded.add(uuid);
    const missing = [...new Set(names)].filter((uuid) => !this.#entries.has(uuid));
    const texts = await notesIn(this.transaction).read(missing);
    for (const [at, uuid] of missing.entries()) this.#entries.set(uuid, { text: texts[at] ?? "" });
  }

  /** Like `load`, for UUIDs that no committed entry or note has. */
  async loadUnused(uuids: readonly Uuid[], names: readonly Uuid[]): Promise<void> {
    if (!assumeUnused(this.transaction, uuids)) return this.load(uuids, names);
    for (const uuid of uuids) this.#loaded.add(uuid);
    for (const name of names) if (!this.#entries.has(name)) this.#entries.set(name, { text: "" });
  }

  /** Returns true if `load` has found neither an entry, a tombstone nor a note for `uuid`, and no entry has been added. */
  isBlank(uuid: Uuid): boolean {
    return this.#entries.get(uuid)?.text === "" && this.#loaded.has(uuid) && isUnused(this.transaction, uuid);
  }

  /**
   * Returns whether the entry is known to have existed. This includes a deleted entry, and a purged entry that once
   * matched a row without a UUID.
   */
  async wasThere(uuid: Uuid): Promise<boolean> {
    if (this.isBlank(uuid)) return false;
    const { kind } = await this.transaction.lookup(uuid);
    return kind !== "absent" || (this.#entries.get(uuid)?.text !== "" && (await this.listedAs(uuid)) !== undefined);
  }

  /**
   * Returns the entry that was last matched by the row or key value identified by `name`. In version 0.3.0, `name` was
   * the entry's own UUID.
   */
  async meantBy(name: Uuid): Promise<Uuid | undefined> {
    const isNoted = this.#entries.get(name)?.note !== undefined || this.#entries.get(name)?.text !== "";
    return isNoted ? ((await this.of(name)).means ?? name) : undefined;
  }

  /**
   * Returns the note for an entry. Changes that the caller makes to the note are saved.
   *
   * @param recovery the ID of an import that is recovering the entry after a restore. If the restore rolled back the
   * changes of any rows recorded in the note, those rows are reassigned to this import.
   */
  async of(uuid: Uuid, recovery?: string): Promise<EntryNote> {
    if (!this.#entries.has(uuid)) await this.load([uuid]);
    const known = this.#entries.get(uuid) as LoadedNote;
    known.note ??= known.text === "" ? blankNote() : await this.#noteIn(uuid, known, recovery);
    return known.note;
  }

  async #noteIn(uuid: Uuid, known: LoadedNote, recovery: string | undefined): Promise<EntryNote> {
    const [, json] = known.text.split("\n");
    if (json === undefined) return blankNote();
    await this.loadRuns();
    if (isShort(json)) {
      const form = await this.#formOf(formIdOf(json));
      // Damage may have destroyed the form, just as it may destroy a whole note.
      const expanded = form ? expandedNote(json, form) : blankNote();
      known.unchanged = jsonOf(expanded);
      return expanded;
    }
    const note: EntryNote = { ...blankNote(), ...JSON.parse(json) };
    const lost = new Set<string | undefined>();
    for (const { change } of [...note.listed, ...note.counted, ...(note.edits ?? [])])
      if (change !== undefined && (await this.#isLost(uuid, change))) lost.add(change);
    const held = <T extends OfChange>(all: readonly T[], heir?: string): T[] =>
      all.flatMap((one) => {
        if (!lost.has(one.change)) return one;
        return heir === undefined ? [] : { ...one, run: heir, change: undefined };
      });
    const edits = note.edits && held(note.edits, recovery);
    return { ...note, listed: held(note.listed, recovery), counted: held(note.counted), edits };
  }

  async #formOf(id: string): Promise<NoteForm | undefined> {
    if (!this.#forms.has(id)) {
      const [text] = await notesIn(this.transaction).read([FORM + id]);
      this.#forms.set(id, text === undefined ? undefined : JSON.parse(text));
    }
    return this.#forms.get(id);
  }

  /** Returns whether a restore or a repair has lost a change to an entry, and no partner has sent it again. */
  async #isLost(uuid: Uuid, change: string): Promise<boolean> {
    const { server, ts } = changeNamed(change);
    if (server === this.transaction.changeId.server) return false;
    this.#ruv ??= this.replica.status().ruv;
    // A restored version vector has no row for a writer UUID that the node started using after the backup was made.
    return ts > (this.#ruv.get(server)?.seen ?? 0) && !(await hasChangeIn(this.transaction, uuid, { server, ts }));
  }

  /**
   * Returns the hashed column names of the file from which an entry was imported, even if the entry has been purged.
   */
  async listedAs(uuid: Uuid): Promise<string | undefined> {
    if (!this.#entries.has(uuid)) await this.load([uuid]);
    return this.#entries.get(uuid)?.text.split("\n", 1)[0] || undefined;
  }

  /** Removes the undo data from the forms of an import, or removes the forms once no short note refers to them. */
  async forgetForms(id: Uuid, extent: "undo data" | "all"): Promise<void> {
    const notes = notesIn(this.transaction);
    for await (const { micros } of this.transactionsOf(id))
      for await (const [name, text] of notes.list(FORM + formPrefixOf(micros)))
        notes.write(name, extent === "all" ? undefined : JSON.stringify({ ...JSON.parse(text), life: undefined }));
  }

  save(): void {
    const notes = notesIn(this.transaction);
    const short = new ShortNotes(this.change, this.transaction.changeId.ts);
    let columns = "";
    let first = "";
    for (const [uuid, { note, text: before, unchanged }] of this.#entries) {
      if (note === undefined) continue;
      const json = short.shorten(note) ?? jsonOf(note);
      if (json === unchanged) continue;
      const names = Object.keys(note.listed.at(-1)?.prints ?? {}).filter((cell) => !cell.includes(WITHIN));
      // Most rows have the same columns as the previous row.
      if (names.join() !== columns) [columns, first] = [names.join(), names.length === 0 ? "" : firstLineOf(names)];
      const text = json === "{}" ? undefined : `${first}\n${json}`;
      if (text === undefined ? before.includes("\n") : text !== before) notes.write(uuid, text);
    }
    for (const [id, form] of short.forms) notes.write(FORM + id, JSON.stringify(form));
  }
}

/** Serialises a note without its empty properties. */
const jsonOf = (note: EntryNote): string => {
  const filled = <T extends object>(member: T): T | undefined => (Object.keys(member).length > 0 ? member : undefined);
  const { makers, made, places, counted, listed, edits, lines, copies, files } = note;
  const { reverted, isTakenBack, wasDeleted, means } = note;
  return JSON.stringify({
    makers: filled(makers),
    made: (filled(makers) && made) || undefined,
    places: filled(places),
    counted: filled(counted),
    listed: filled(listed),
    edits,
    lines: lines && filled(lines),
    copies,
    files,
    reverted: reverted && filled(reverted),
    isTakenBack,
    wasDeleted,
    means,
  } satisfies Record<keyof EntryNote, unknown>);
};
