import { notesIn, type Uuid } from "@concordat/replica";
import { KeyNotes } from "./key-notes.js";

/** The record of one import. */
export interface ImportSummary {
  readonly id: Uuid;
  /** The absolute path of the file, or `-` for stdin. */
  readonly file: string;
  readonly startedAt: string;
  /** When the import last wrote an entry. */
  readonly wroteAt?: string;
  /** The last line that was imported. */
  readonly line: number;
  readonly isComplete: boolean;
  readonly undoneAt?: string;
  /** Set if only a revert has undone the import. An undo is still accepted, and finishes that revert if necessary. */
  readonly isReverted?: true | undefined;
  /** A fingerprint of the imported rows. */
  readonly print?: string | undefined;
  /** The kind that the import gave to all of its rows. */
  readonly kind?: string | undefined;
  /** The following imports that wrote nothing, and so have no record of their own. The oldest comes first. */
  readonly unchanged?: readonly Pick<ImportSummary, "file" | "kind">[] | undefined;
}

/** The state of an import's transaction in the history, as the notes of its entries reflect it. */
export interface RevertNote {
  readonly isReverted: boolean;
  /** The entries that the revert has not reached. */
  readonly open: readonly Uuid[];
}

const RUN = "import ";
const UNDOING = "undoing ";

/**
 * The local notes about whole imports, including their keys.
 *
 * - `import <id>` summarises an import.
 * - `wrote <id> <time>` lists the UUIDs that one transaction wrote.
 * - `reverted <id> <time>` holds the `RevertNote` of that transaction.
 * - `undoing <id>` exists while an undo is unfinished.
 */
export class RunNotes extends KeyNotes {
  readonly runs = new Map<string, ImportSummary>();
  #hasAllRuns = false;

  /** Reads all imports. Listing notes is slow during an import, because the storage has to sort its recent writes. */
  async loadRuns(): Promise<void> {
    if (this.#hasAllRuns) return;
    this.#hasAllRuns = true;
    for await (const [name, text] of notesIn(this.transaction).list(RUN))
      this.runs.set(name.slice(RUN.length), JSON.parse(text));
  }

  async loadRun(id: Uuid): Promise<void> {
    const [text] = await notesIn(this.transaction).read([RUN + id]);
    if (text !== undefined) this.runs.set(id, JSON.parse(text));
  }

  get now(): string {
    return new Date(this.transaction.changeId.ts / 1_000).toISOString();
  }

  isUndone(run: string): boolean {
    return this.runs.get(run)?.undoneAt !== undefined;
  }

  /** Records an import, and the entries that this transaction wrote for it. */
  noteRun(
    run: Pick<ImportSummary, "id"> & { readonly [Field in keyof ImportSummary]?: ImportSummary[Field] | undefined },
    wrote: readonly Uuid[] = [],
    micros = this.transaction.changeId.ts,
  ): void {
    const summary = { file: "-", startedAt: this.now, line: 0, isComplete: false, ...this.runs.get(run.id), ...run };
    notesIn(this.transaction).write(RUN + run.id, JSON.stringify(summary));
    if (wrote.length > 0) notesIn(this.transaction).write(`wrote ${run.id} ${micros}`, wrote.join(" "));
  }

  async writtenBy(id: Uuid): Promise<ReadonlySet<Uuid>> {
    const uuids = new Set<Uuid>();
    for await (const one of this.transactionsOf(id)) for (const uuid of one.uuids()) uuids.add(uuid);
    return uuids;
  }

  /** Yields the time of each transaction of an import, and the entries that it wrote. */
  async *transactionsOf(id: Uuid): AsyncGenerator<{ readonly micros: number; uuids(): Uuid[] }> {
    const prefix = `wrote ${id} `;
    for await (const [name, text] of notesIn(this.transaction).list(prefix))
      yield { micros: Number(name.slice(prefix.length)), uuids: () => text.split(" ") as Uuid[] };
  }

  /** Returns the notes of an import's transactions that have ever been reverted, by their times. */
  async revertsOf(id: Uuid): Promise<ReadonlyMap<number, RevertNote>> {
    const [prefix, reverts] = [`reverted ${id} `, new Map<number, RevertNote>()];
    for await (const [name, text] of notesIn(this.transaction).list(prefix))
      reverts.set(Number(name.slice(prefix.length)), JSON.parse(text));
    return reverts;
  }

  noteRevert(id: Uuid, micros: number, note: RevertNote): void {
    notesIn(this.transaction).write(`reverted ${id} ${micros}`, JSON.stringify(note));
  }

  async isBeingUndone(id: Uuid): Promise<boolean> {
    return (await notesIn(this.transaction).read([UNDOING + id]))[0] !== undefined;
  }

  noteUndoing(id: Uuid): void {
    notesIn(this.transaction).write(UNDOING + id, this.now);
  }

  async noteUndone(id: Uuid, isReverted?: true): Promise<void> {
    await this.forgetKeyOf(id);
    notesIn(this.transaction).write(UNDOING + id, undefined);
    this.noteRun({ id, undoneAt: this.now, isReverted });
  }

  async forgetRun(id: Uuid): Promise<void> {
    const notes = notesIn(this.transaction);
    for (const prefix of [`wrote ${id} `, `reverted ${id} `, UNDOING + id])
      for await (const [name] of notes.list(prefix)) notes.write(name, undefined);
    notes.write(RUN + id, undefined);
  }
}
