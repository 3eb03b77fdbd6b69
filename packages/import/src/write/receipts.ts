import { parseUuid, type Transaction, type Uuid } from "@concordat/replica";
import { readImportNote, recordedWriteAt, writeImportNote } from "@concordat/replica/internal";
import { changeNamed, type EntryNote, isReverted } from "./entry-life.js";
import { importActor } from "./import-actor.js";
import type { ImportNotes } from "./import-notes.js";
import type { ImportRequest } from "./import-request.js";

/**
 * Records what one import has read from an exported row. Receipts are replicated with their entry, and have only
 * hashes and the values of counters.
 */
export interface Receipt {
  /**
   * A hash of the row's `exported` cell, or of the time of an NDJSON line. It is the same in every copy of the export.
   */
  readonly source: string;
  /** The request's `sheet`, or an empty string. */
  readonly sheet: string;
  /** The fingerprint of the whole file. */
  readonly print: string;
  readonly run: Uuid;
  readonly change: string;
  /** The cells that differed from the sheet's previous import, or from the export. */
  readonly cells: Readonly<Record<string, string>>;
}

/** Precedes what a receipt records for a cell, if the user has chosen to keep the database's value instead. */
export const DECLINED = "!";

export const isApplied = (said: string | undefined): said is string => said?.startsWith(DECLINED) === false;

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
      ({ sheet, print, run, change, cells }) =>
        typeof sheet === "string" &&
        typeof print === "string" &&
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

/**
 * Adds the fingerprints in an entry's receipts to `prints`. A file is continued if another one has its edited cells.
 */
export const collectPrints = (receipts: readonly Receipt[], prints: Record<string, boolean>): void => {
  for (const [at, { cells, print, source }] of receipts.entries()) {
    const continues = (later: Receipt): boolean =>
      later.source === source &&
      later.print !== print &&
      Object.keys(cells).some((key) => isApplied(cells[key]) && isApplied(later.cells[key]));
    prints[print] ||= receipts.slice(at + 1).some(continues);
  }
};

/** Adds a receipt to the `earlier` receipts of an entry. */
export const addReceipt = (
  { change, transaction }: ImportNotes,
  { id: run, print = "", sheet = "" }: ImportRequest,
  uuid: Uuid,
  earlier: readonly Receipt[],
  news: Pick<Receipt, "source" | "cells">,
): Promise<void> => writeReceipts(transaction, uuid, [...earlier, { ...news, sheet, print, run, change }]);

/** Replaces the receipts of an entry, and drops those that are no longer needed. */
export const writeReceipts = (transaction: Transaction, uuid: Uuid, all: readonly Receipt[]): Promise<void> => {
  const sources = [...new Set(all.map(({ source }) => source).reverse())].slice(0, SOURCES_MAX);
  const older = all.slice(0, -WHOLE_MAX).map((one, at, list) => {
    const later = list.slice(at + 1).filter(({ source, sheet }) => source === one.source && sheet === one.sheet);
    const cells = Object.entries(one.cells).filter(
      ([key, said]) => !later.some(({ cells }) => (isApplied(said) ? isApplied(cells[key]) : key in cells)),
    );
    return { ...one, cells: Object.fromEntries(cells) };
  });
  const isNeeded = ({ source, cells }: Receipt): boolean => sources.includes(source) && Object.keys(cells).length > 0;
  return writeImportNote(transaction, uuid, JSON.stringify([...older, ...all.slice(-WHOLE_MAX)].filter(isNeeded)));
};
