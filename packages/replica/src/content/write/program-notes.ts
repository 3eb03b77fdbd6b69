import { type ChangeId, elementKey, newestChangeOf, type Uuid, type Value } from "@concordat/crdt";
import { encodeValue } from "@concordat/protocol";
import type { Transaction } from "../../api/transaction.js";
import { nameOfNoteKey, notesFrom } from "../../database/key-space.js";
import { readNotes } from "../../database/notes.js";
import { pagesIn } from "../../database/snapshot-reads.js";
import { shownState } from "../../schema/kind/shown-state.js";
import { ownTransaction } from "./entry-transaction.js";

/**
 * Texts that a program keeps in the database of this node, in the same commit as what it writes. No reader sees them,
 * and no partner gets them. One whose name is the uuid of an entry goes when that is purged, but for its first line.
 */
export interface ProgramNotes {
  read(names: readonly string[]): Promise<readonly (string | undefined)[]>;
  /** `undefined` removes it. */
  write(name: string, text: string | undefined): void;
  /** Those whose names begin with `prefix`, in their order, as they were before this transaction. */
  list(prefix: string): AsyncGenerator<readonly [name: string, text: string]>;
}

/** @param transaction from `replica.transact` */
export const notesIn = (transaction: Transaction): ProgramNotes => {
  const { batch, notes } = ownTransaction(transaction);
  return {
    read: async (names) => {
      const missing = names.filter((name) => !notes.has(name) && !batch.notes.has(name));
      const stored = missing.length === 0 ? [] : await readNotes(batch.database.store, missing);
      const found = new Map(missing.map((name, at) => [name, stored[at]]));
      return names.map((name) => [notes, batch.notes, found].find((some) => some.has(name))?.get(name));
    },
    write: (name, text) => void notes.set(name, text),
    list: async function* (prefix) {
      const staged = [...batch.notes].filter(([name]) => name.startsWith(prefix));
      for await (const rows of pagesIn(batch.database.store, notesFrom(prefix)))
        for (const { key, value } of rows) {
          const name = nameOfNoteKey(key);
          if (!batch.notes.has(name)) yield [name, new TextDecoder().decode(value)];
        }
      for (const [name, text] of staged) if (text !== undefined) yield [name, text];
    },
  };
};

/** Where an entry has a value: an attribute, an element of a set, or a key of a map. */
export interface Place {
  readonly name: string;
  readonly element?: Value | undefined;
  readonly key?: string | undefined;
}

/** Says of each place of an entry which change wrote or removed what is there. */
export const lastChangesIn = async (
  transaction: Transaction,
  uuid: Uuid,
): Promise<(place: Place) => ChangeId | undefined> => {
  const { constraints } = ownTransaction(transaction);
  const state = await ownTransaction(transaction).stateOf(uuid);
  return ({ name, element, key }) => {
    const stored = state?.attributes.get(name);
    const shown = stored && shownState(stored, constraints.merges.get(name));
    if (element !== undefined) return shown?.set?.elements.get(elementKey(encodeValue(element)))?.changeId;
    if (key !== undefined) return shown?.map?.keys.get(key)?.changeId;
    return shown && newestChangeOf(shown);
  };
};
