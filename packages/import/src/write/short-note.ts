// The notes of the entries that one transaction creates differ only in the hashes of their cells. Everything else is
// stored once, as a form, and each entry gets a short note that refers to it.

import { blankNote, type EntryNote } from "./entry-life.js";
import { WITHIN } from "./places.js";

/** What several short notes have in common. It contains names of attributes, but no values. */
export interface NoteForm {
  readonly run: string;
  /** The change that created the entries. It is removed when the import can no longer be undone. */
  readonly life?: string | undefined;
  readonly made: string | undefined;
  /** The columns of the imported rows. They are absent if the rows had UUIDs. */
  readonly columns: readonly string[] | undefined;
  readonly counters: readonly string[];
  readonly files: readonly string[] | undefined;
}

/** Starts a short note. A full note is a JSON object. */
const SHORT = "=";

export const isShort = (text: string): boolean => text.startsWith(SHORT);

export const formIdOf = (text: string): string => text.slice(SHORT.length, text.indexOf(" "));

/** Returns the start of the IDs of the forms that the transaction at this time has written. */
export const formPrefixOf = (micros: number): string => `${micros.toString(36)}.`;

/** Limits the forms of one transaction. The remaining rows of a file with many different layouts get full notes. */
const FORMS_MAX = 32;

/** Builds the short notes of one transaction. */
export class ShortNotes {
  readonly forms = new Map<string, NoteForm>();

  /** @param life the name of the transaction's change */
  constructor(
    private readonly life: string,
    private readonly micros: number,
  ) {}

  /** Returns the short form of a note, or `undefined` unless the note records only a creation by this transaction. */
  shorten(note: EntryNote): string | undefined {
    const { counted, files, listed, made, makers } = note;
    const { life } = this;
    const [run, row] = [makers[life], listed[0]];
    const isOwn = (one: { readonly run: string; readonly change?: string | undefined }): boolean =>
      one.run === run && one.change === undefined;
    const hasMore =
      note.edits ?? note.lines ?? note.copies ?? note.reverted ?? note.isTakenBack ?? note.wasDeleted ?? note.means;
    if (run === undefined || hasMore || Object.keys(makers).length > 1 || Object.keys(note.places).length > 0)
      return undefined;
    if (
      listed.length > 1 ||
      (row && !isOwn(row)) ||
      !counted.every((one) => isOwn(one) && one.life === life && !one.isBack)
    )
      return undefined;

    const prints = row?.prints ?? {};
    const columns: string[] = [];
    // The name of a nested cell may contain a set element or a map key, which must be purged with its entry.
    const nested: [string, string][] = [];
    let values = "";
    for (const cell of Object.keys(prints)) {
      const print = prints[cell] as string;
      if (cell.includes(WITHIN)) nested.push([cell, print]);
      else if (print.includes(" ")) return undefined;
      else {
        columns.push(cell);
        values += `${print} `;
      }
    }
    for (const { by } of counted) values += `${by} `;
    const id = this.#idOf({
      run,
      life,
      made,
      columns: row && columns,
      counters: counted.map(({ name }) => name),
      files,
    });
    return id && `${SHORT}${id} ${values}${nested.length > 0 ? JSON.stringify(nested) : ""}`;
  }

  #idOf(form: NoteForm): string | undefined {
    for (const [id, known] of this.forms) {
      const hasSameLists = isSame(known.columns, form.columns) && isSame(known.counters, form.counters);
      if (hasSameLists && known.run === form.run && known.made === form.made && isSame(known.files, form.files))
        return id;
    }
    if (this.forms.size >= FORMS_MAX) return undefined;
    const id = formPrefixOf(this.micros) + this.forms.size.toString(36);
    this.forms.set(id, form);
    return id;
  }
}

const isSame = (one: readonly string[] | undefined, other: readonly string[] | undefined): boolean =>
  one?.length === other?.length && (one ?? []).every((name, at) => name === other?.[at]);

/** Restores a note from its short form. */
export const expandedNote = (text: string, { columns, counters, files, life, made, run }: NoteForm): EntryNote => {
  const values = text.split(" ").slice(1);
  const hashes = values.splice(0, columns?.length ?? 0);
  const counts = values.splice(0, counters.length);
  const nested: [string, string][] = JSON.parse(values.join(" ") || "[]");
  const prints = columns && Object.fromEntries([...columns.map((cell, at) => [cell, hashes[at]]), ...nested]);
  return {
    ...blankNote(),
    listed: prints ? [{ run, prints }] : [],
    ...(files && { files: [...files] }),
    ...(life !== undefined && {
      makers: { [life]: run },
      made,
      counted: counters.map((name, at) => ({ run, name, by: Number(counts[at]), life })),
    }),
  };
};
