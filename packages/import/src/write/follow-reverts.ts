import { actingAs, type Replica, type Uuid } from "@concordat/replica";
import { isRevertStep, isSubtracted, recordedWriteAt } from "@concordat/replica/internal";
import { forEachNote } from "./each-note.js";
import {
  type Before,
  changeNamed,
  type EntryLife,
  type EntryNote,
  importedWritesIn,
  isReverted,
  nameOfChange,
} from "./entry-life.js";
import { importActor, notesUndoActor } from "./import-actor.js";
import { type ImportNotes, withNotes } from "./import-notes.js";
import { noteSubtracted } from "./noted-counts.js";
import { isEqual } from "./print.js";
import type { RevertNote } from "./run-notes.js";
import { undoFromNotes } from "./undo-from-notes.js";

/** One transaction of an import whose notes are behind the history. */
interface Turn extends RevertNote {
  readonly run: Uuid;
  readonly micros: number;
  readonly change: string;
}

/** A reverted transaction whose entries may still have values from an undone import. */
interface IncompleteRevert extends Turn {
  /** The entries that the notes have to complete. */
  readonly rest: readonly Uuid[];
}

/** What the history says about the imports, where the notes do not reflect it yet. */
interface News {
  readonly turns: Turn[];
  /** The changes of all imports that are reverted. */
  readonly reverted: Set<string>;
  /** For each import that has been reverted or reapplied, whether nothing of it is in effect any more. */
  readonly runs: Map<Uuid, boolean>;
}

/** What all entries need to know about the history. */
interface Findings extends Pick<News, "reverted"> {
  readonly isRevertByChange: Map<string, boolean>;
}

/**
 * Reconciles the import notes with the history. The notes are local, but any node can revert an import's transactions,
 * or reapply them by reverting that revert. It is safe to rerun after an interruption.
 *
 * A revert knows only the history, so it treats an undone import without records as still in effect. This function
 * completes such a revert with the notes, and therefore may write to entries.
 */
export const followReverts = async (replica: Replica): Promise<void> => {
  if (!replica.status().history?.records) return;
  const { reverted, runs, turns } = await withNotes(replica, readNews);
  const findings: Findings = { reverted, isRevertByChange: new Map() };
  const incomplete: IncompleteRevert[] = [];
  for (const turn of turns) {
    const [open, rest]: [Uuid[], Uuid[]] = [[], []];
    await forEachNote(replica, turn.open, async (notes, uuid, note) => {
      const entry = new EntryTurn(notes, findings, turn, uuid, note);
      if (!(await entry.follow())) open.push(uuid);
      if (turn.isReverted && entry.hasUnrecordedUndo()) rest.push(uuid);
    });
    await withNotes(replica, async (notes) => {
      // An undo completes its own revert, so that it can count the entries.
      const isBeingUndone = await notes.isBeingUndone(turn.run);
      if (rest.length > 0 && !isBeingUndone) incomplete.push({ ...turn, open, rest });
      // The entries in `rest` stay open until they have been written, in case of an interruption.
      notes.noteRevert(turn.run, turn.micros, { isReverted: turn.isReverted, open: [...new Set([...open, ...rest])] });
      const [isUndone, summary] = [runs.get(turn.run), notes.runs.get(turn.run)];
      // The import's last turn completes the import, so that an interruption cannot leave the summary ahead or behind.
      if (isUndone === undefined || !summary || turn !== turns.findLast(({ run }) => run === turn.run)) return;
      // The marks of a revert are written with its first step, but an interrupted undo has to stay open.
      if (isUndone && !summary.undoneAt && !isBeingUndone) await notes.noteUndone(turn.run, true);
      else if (!isUndone && !turn.isReverted)
        notes.noteRun({ id: turn.run, undoneAt: undefined, isReverted: undefined });
    });
  }
  await completeReverts(replica, incomplete);
};

/** Handles all transactions of an import together, because their entries may refer to each other. */
const completeReverts = async (replica: Replica, all: readonly IncompleteRevert[]): Promise<void> => {
  for (const run of new Set(all.map((one) => one.run))) {
    const own = all.filter((one) => one.run === run);
    await undoFromNotes(actingAs(replica, notesUndoActor(run)), new Set(own.flatMap(({ rest }) => rest)));
    await withNotes(replica, (notes) => {
      for (const { micros, open } of own) notes.noteRevert(run, micros, { isReverted: true, open });
    });
  }
};

const readNews = async (notes: ImportNotes): Promise<News> => {
  const news: News = { turns: [], reverted: new Set(), runs: new Map() };
  for (const { id: run } of notes.runs.values()) {
    const known = await notes.revertsOf(run);
    const [steady, turned]: [Turn[], Turn[]] = [[], []];
    let isUndone = true;
    for await (const { micros, uuids } of notes.transactionsOf(run)) {
      const [record, noted] = [await recordedWriteAt(notes.transaction, micros, importActor(run)), known.get(micros)];
      if (record === undefined) {
        isUndone &&= noted?.isReverted === true;
        continue;
      }
      const { isReverted } = record;
      const turn = { run, micros, change: nameOfChange(record.changeId), isReverted };
      if (isReverted) news.reverted.add(turn.change);
      const covered = new Set(isReverted || noted ? record.entries() : []);
      const own = covered.size > 0 ? uuids() : [];
      isUndone &&= isReverted && own.every((uuid) => covered.has(uuid));
      if (isReverted !== (noted?.isReverted ?? false))
        turned.push({ ...turn, open: own.filter((one) => covered.has(one)) });
      else if (noted?.open.length) steady.push({ ...turn, open: noted.open });
    }
    news.turns.push(...steady, ...turned.sort((one, other) => Number(other.isReverted) - Number(one.isReverted)));
    if (turned.length > 0) news.runs.set(run, isUndone);
  }
  return news;
};

/** Updates the note of one entry after a transaction that wrote the entry has been reverted or reapplied. */
class EntryTurn {
  constructor(
    private readonly notes: ImportNotes,
    private readonly findings: Findings,
    private readonly turn: Turn,
    private readonly uuid: Uuid,
    private readonly note: EntryNote,
  ) {}

  /**
   * Returns whether the revert has reached the entry. If not, the entry is checked again next time, because the revert
   * may have been interrupted, or its later steps may still be on their way from another node.
   */
  async follow(): Promise<boolean> {
    const { note, notes, uuid } = this;
    const { change, isReverted } = this.turn;
    const others = (note.reverted ?? []).filter((one) => one !== change);
    note.reverted = isReverted ? [...others, change] : others;
    const life = await notes.lifeOf(uuid);
    if (life === undefined) return this.#followDeletion();
    note.isTakenBack = undefined;
    const areCountsDone = await this.#followCounts();
    if (!isReverted) return areCountsDone;
    return (await this.#followValues(life)) && areCountsDone && life.created !== change;
  }

  /** Returns whether an undone import has written the entry, and the history does not show that write as reverted. */
  hasUnrecordedUndo(): boolean {
    const { findings, note, notes } = this;
    return importedWritesIn(note).some(
      ({ run, change = "" }) => (notes.isUndone(run) || isReverted(note, change)) && !findings.reverted.has(change),
    );
  }

  /** An entry that a revert has deleted is imported again, unlike an entry that a user has deleted. */
  async #followDeletion(): Promise<boolean> {
    const found = await this.notes.transaction.lookup(this.uuid);
    if (found.kind !== "tombstone" || !(await this.#isRevert(nameOfChange(found.deletedAt)))) return true;
    if (!this.note.wasDeleted) Object.assign(this.note, { listed: [], isTakenBack: true });
    return this.turn.isReverted;
  }

  async #followCounts(): Promise<boolean> {
    const { note } = this;
    const { change, isReverted } = this.turn;
    let isDone = true;
    for (const count of note.counted.filter((one) => one.change === change)) {
      const isBack = await isSubtracted(this.notes.transaction, changeNamed(change), this.uuid, count.name);
      isDone &&= isBack === isReverted;
      noteSubtracted(note, count, isBack);
    }
    return isDone;
  }

  /** Records that a value from a revert only repeats an earlier value, so that the notes can still undo that value. */
  async #followValues(life: EntryLife): Promise<boolean> {
    const { reverted } = this.findings;
    let isDone = true;
    for (const [place, changes] of Object.entries(this.note.places)) {
      let before = changes[this.turn.change];
      const now = life.changeAt(place);
      isDone &&= now !== this.turn.change;
      if (before === undefined || now === "" || now in changes) continue;
      const isRestored = ({ value }: Before): boolean => isEqual(value, life.here.get(place));
      // A revert skips the values of reverted imports, and the values that earlier reverts wrote.
      while (!isRestored(before)) {
        const earlier: Before | undefined = changes[before.change];
        if (earlier === undefined || (earlier.run !== undefined && !reverted.has(before.change))) break;
        before = earlier;
      }
      if (isRestored(before) && (await this.#isRevert(now)))
        changes[now] = { value: before.value, change: before.change };
    }
    return isDone;
  }

  async #isRevert(change: string): Promise<boolean> {
    const { isRevertByChange } = this.findings;
    const isRevert = isRevertByChange.get(change) ?? (await isRevertStep(this.notes.transaction, changeNamed(change)));
    isRevertByChange.set(change, isRevert);
    return isRevert;
  }
}
