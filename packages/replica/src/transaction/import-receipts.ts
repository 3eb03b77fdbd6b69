// Gives the import access to the replicated state with which it applies each edit of an export only once.

import { ASSIGNED, IMPORTED, type Uuid, valuesIn } from "@concordat/crdt";
import { encodeValue, readValue } from "@concordat/protocol";
import type { ClientCount } from "../api/entry.js";
import type { Transaction } from "../api/transaction.js";
import { clientRowOf } from "../merge-type/client-counts.js";
import { editedTotalNote } from "../merge-type/counter-assignments.js";
import { writeNamed, writtenOver } from "../merge-type/merge-type-writes.js";
import { ownTransaction } from "./own-transaction.js";

/** Returns an entry's `IMPORTED` note. There are several versions if nodes have written the note concurrently. */
export const readImportNote = async (transaction: Transaction, uuid: Uuid): Promise<string[]> => {
  const state = await ownTransaction(transaction).stateOf(uuid);
  const versions = valuesIn(state?.attributes.get(IMPORTED)?.named?.get(IMPORTED)).map((bytes) => readValue(bytes));
  return versions.filter((version) => typeof version === "string");
};

/** Replaces the `IMPORTED` note of a live entry. A removal with the same change ID hides the attribute from readers. */
export const writeImportNote = async (transaction: Transaction, uuid: Uuid, text: string): Promise<void> => {
  const own = ownTransaction(transaction);
  const entry = await own.stateOf(uuid);
  if (entry?.kind !== "live") return;
  const [before, at] = [entry.attributes.get(IMPORTED) ?? {}, own.changeId];
  const note = { ...writeNamed(before, IMPORTED, encodeValue(text), at), register: writtenOver(before, undefined, at) };
  own.written.set(own.batch.nameOf(uuid), { ...entry, attributes: new Map(entry.attributes).set(IMPORTED, note) });
};

/** Records the running total of a sheet, so that a different total from a concurrent import is listed as a conflict. */
export const recordEditedTotal = async (
  transaction: Transaction,
  uuid: Uuid,
  attribute: string,
  count: ClientCount,
): Promise<void> => {
  const own = ownTransaction(transaction);
  const entry = await own.stateOf(uuid);
  const state = entry?.kind === "live" ? entry.attributes.get(attribute) : undefined;
  if (entry?.kind !== "live" || !state) return;
  const noted = writeNamed(state, ASSIGNED, editedTotalNote(state, count), own.changeId);
  own.written.set(own.batch.nameOf(uuid), { ...entry, attributes: new Map(entry.attributes).set(attribute, noted) });
};

/** Returns the running total that a counter has for the client `by`. */
export const runningTotalIn = async (
  transaction: Transaction,
  uuid: Uuid,
  attribute: string,
  by: string,
): Promise<number> => {
  const state = await ownTransaction(transaction).stateOf(uuid);
  return clientRowOf(state?.attributes.get(attribute) ?? {}, by)[1];
};
