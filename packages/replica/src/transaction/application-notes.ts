import { type ChangeId, elementKey, newestChangeOf, type Uuid, type Value } from "@concordat/crdt";
import { encodeValue } from "@concordat/protocol";
import type { Snapshot } from "@concordat/storage";
import type { Transaction } from "../api/transaction.js";
import { localNotesFrom, nameOfLocalNoteKey } from "../database/key-space.js";
import { readLocalNotes } from "../database/local-notes.js";
import { pagesOf, withSnapshot } from "../database/snapshot-reads.js";
import { visibleState } from "../merge-type/visible-state.js";
import { ownTransaction } from "./own-transaction.js";

/**
 * Stores strings in this node's database, in the same commit as a transaction's writes. Notes are invisible to readers,
 * and are never replicated.
 */
export interface ProgramNotes {
  read(names: readonly string[]): Promise<readonly (string | undefined)[]>;
  /** Writes a note. `undefined` removes it. */
  write(name: string, text: string | undefined): void;
  /** Yields the notes whose names start with `prefix`, as they were before this transaction. */
  list(prefix: string): AsyncGenerator<readonly [name: string, text: string]>;
}

/** Returns the notes API for a transaction from `replica.transact`. */
export const notesIn = (transaction: Transaction): ProgramNotes => {
  const { batch, calls, localNotes: notes } = ownTransaction(transaction);
  const { store } = batch.database;
  // The write lock keeps the pages consistent, and a caller that abandons the list leaves no snapshot open.
  const scan: Snapshot["scan"] = (range, limits) =>
    calls.run(() => withSnapshot(store, (snapshot) => snapshot.scan(range, limits)));
  return {
    read: async (names) => {
      const missing = names.filter((name) => !notes.has(name) && !batch.localNotes.has(name));
      const stored = missing.length === 0 ? [] : await calls.run(() => readLocalNotes(store, missing));
      if (missing.length === names.length) return stored;
      const found = new Map(missing.map((name, at) => [name, stored[at]]));
      return names.map((name) => [notes, batch.localNotes, found].find((some) => some.has(name))?.get(name));
    },
    write: (name, text) => void notes.set(name, text),
    list: async function* (prefix) {
      const staged = [...batch.localNotes].filter(([name]) => name.startsWith(prefix));
      for await (const rows of pagesOf({ scan }, localNotesFrom(prefix)))
        for (const { key, value } of rows) {
          const name = nameOfLocalNoteKey(key);
          if (!batch.localNotes.has(name)) yield [name, new TextDecoder().decode(value)];
        }
      for (const [name, text] of staged) if (text !== undefined) yield [name, text];
    },
  };
};

/** The location of a value in an entry: an attribute, an element of a set, or a key of a map. */
export interface Place {
  readonly name: string;
  readonly element?: Value | undefined;
  readonly key?: string | undefined;
}

/** Returns a function that looks up which change last wrote or removed the value at a given location in an entry. */
export const lastChangesIn = async (
  transaction: Transaction,
  uuid: Uuid,
): Promise<(field: Place) => ChangeId | undefined> => {
  const { constraints } = ownTransaction(transaction);
  const state = await ownTransaction(transaction).stateOf(uuid);
  return ({ name, element, key }) => {
    const stored = state?.attributes.get(name);
    const visible = stored && visibleState(stored, constraints.merges.get(name));
    if (element !== undefined) return visible?.set?.elements.get(elementKey(encodeValue(element)))?.changeId;
    if (key !== undefined) return visible?.map?.keys.get(key)?.changeId;
    return visible && newestChangeOf(visible);
  };
};
