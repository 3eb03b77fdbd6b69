// A list adds to a counter what its cell has gained since the last import. Another node may have made that import, so
// the cell's last value is kept in a receipt, which replicates.
import type { EntryLife, EntryNote } from "./entry-life.js";
import type { ImportNotes } from "./import-notes.js";
import { isCounter } from "./places.js";
import { shortHashOf } from "./print.js";
import type { Receipt } from "./receipts.js";
import type { StoredRow } from "./stored-row.js";

const SOURCE = "list";

const keyOfCounter = (name: string): string => `#${shortHashOf(name)}`;

/** Returns the counters for which a row has a value. */
export const countersIn = ({ attributes }: StoredRow, { schema }: EntryLife): string[] =>
  Object.keys(attributes).filter((name) => typeof attributes[name] === "number" && isCounter(schema, name));

/** An entry with the records of its imports. */
export interface ImportedEntry {
  readonly life: EntryLife;
  readonly note: EntryNote;
  readonly receipts: readonly Receipt[];
}

/**
 * Returns the value that a list last had for a counter, if another node has imported that value. The node's own notes
 * are more precise, because they follow the undo of an earlier import.
 */
export const foreignCountIn = ({ life, note, receipts }: ImportedEntry, name: string): string | undefined => {
  const key = keyOfCounter(name);
  const last = receipts.findLast(({ source, cells }) => source === SOURCE && key in cells);
  if (last === undefined || note.listed.some(({ run }) => run === last.run)) return undefined;
  // A restored entry starts with new values.
  return Number.parseInt(last.change, 10) > Number.parseInt(life.created, 10) ? last.cells[key] : undefined;
};

/** Returns the receipt for the counters whose cells have changed since the last import, if there are any. */
export const listReceiptOf = (
  notes: ImportNotes,
  row: StoredRow,
  entry: ImportedEntry,
): Pick<Receipt, "source" | "cells"> | undefined => {
  const { life, note } = entry;
  const cells = countersIn(row, life).flatMap((name) => {
    const listed = foreignCountIn(entry, name) ?? notes.lastPrints(note, name)?.[name];
    const count = String(row.attributes[name]);
    return count === (listed || String(life.attributes[name] ?? 0)) ? [] : [[keyOfCounter(name), count]];
  });
  return cells.length > 0 ? { source: SOURCE, cells: Object.fromEntries(cells) } : undefined;
};
