import { parseUuid, type Transaction, type Uuid } from "@concordat/replica";
import { readImportNote, recordedWriteAt, writeImportNote } from "@concordat/replica/internal";
import { changeNamed, type EntryNote, isReverted } from "./entry-life.js";
import { importActor } from "./import-actor.js";
import type { ImportNotes } from "./import-notes.js";

/**
 * Records what one import has read from an exported CSV row. Receipts are replicated with their entry, and have only
 * hashes and the values of counters.
 */
export interface Receipt {
  /** A hash of the row's `exported` cell, which is the same in every copy of the export. */
  readonly source: string;
  /** Hashes of the file's name, of its path and of the importing node. The name is empty for stdin. */
  readonly file: readonly [name: string, path: string, node: string];
  readonly run: Uuid;
  readonly change: string;
  /** The cells that differed from the sheet's previous import, or from the export. */
  readonly cells: Readonly<Record<string, string>>;
}

/** The number of exports whose receipts an entry keeps. */
const SOURCES_MAX = 8;
/** The number of the latest receipts that keep their superseded cells, in case an import is undone. */
const WHOLE_MAX = 4;

/** Returns the receipts of an entry, oldest first. */
export const readReceipts = async (transaction: Transaction, uuid: Uuid): Promise<Receipt[]> => {
  const all = (await readImportNote(transaction, uuid)).flatMap(parseReceipts);
  const byChange = new Map(all.map((one) => [`${one.change} ${one.source}`, one]));
  return [...byChange.values()].sort((one, other) => changeNamed(one.change).ts - changeNamed(other.change).ts);
};

/** A partner can send any string as the note. */
const parseReceipts = (text: string): Receipt[] => {
  try {
    return (JSON.parse(text) as Receipt[]).filter(
      ({ file, run, change, cells }) =>
        Array.isArray(file) &&
        parseUuid(run) &&
        Number.isSafeInteger(changeNamed(change).ts) &&
        Object.values(cells).every((said) => typeof said === "string"),
    );
  } catch {
    return [];
  }
};

/** Returns the receipts of an entry without those of undone imports. */
export const readStandingReceipts = async (notes: ImportNotes, uuid: Uuid, note: EntryNote): Promise<Receipt[]> => {
  const standing: Receipt[] = [];
  for (const one of await readReceipts(notes.transaction, uuid)) {
    const { change, run } = one;
    if (notes.isUndone(run) || isReverted(note, change)) continue;
    if (!notes.revertedChanges.has(change)) {
      const record = await recordedWriteAt(notes.transaction, changeNamed(change).ts, importActor(run));
      notes.revertedChanges.set(change, record?.isReverted === true);
    }
    if (!notes.revertedChanges.get(change)) standing.push(one);
  }
  return standing;
};

/** Returns whether the exports that were imported after `micros` may have displaced the receipts of another export. */
export const mayHaveDropped = (receipts: readonly Receipt[], micros: number): boolean =>
  new Set(receipts.filter(({ change }) => changeNamed(change).ts > micros).map(({ source }) => source)).size >=
  SOURCES_MAX;

/** Replaces the receipts of an entry, and drops those that are no longer needed. */
export const writeReceipts = (transaction: Transaction, uuid: Uuid, all: readonly Receipt[]): Promise<void> => {
  const sources = [...new Set(all.map(({ source }) => source).reverse())].slice(0, SOURCES_MAX);
  const older = all.slice(0, -WHOLE_MAX).map((one, at, list) => {
    const later = list.slice(at + 1).filter(({ source, file }) => source === one.source && `${file}` === `${one.file}`);
    const cells = Object.entries(one.cells).filter(([key]) => !later.some((other) => key in other.cells));
    return { ...one, cells: Object.fromEntries(cells) };
  });
  const isNeeded = ({ source, cells }: Receipt): boolean => sources.includes(source) && Object.keys(cells).length > 0;
  return writeImportNote(transaction, uuid, JSON.stringify([...older, ...all.slice(-WHOLE_MAX)].filter(isNeeded)));
};
