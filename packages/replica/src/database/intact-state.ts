import { type EntryState, type ServerList, type ServerUuid, wellFormedEntry } from "@concordat/crdt";
import { decodeEntry, type EntryLimits, readEntry } from "@concordat/protocol";
import type { Store } from "@concordat/storage";
import { isProcessFault } from "../runtime/process-fault.js";

export const UNDECODABLE = "A stored entry cannot be decoded.";

/** The parts of a database that are needed to decode its records. */
export interface RecordSource {
  readonly store: Store;
  readonly table: ServerList;
  readonly limits: EntryLimits;
}

/**
 * Decodes a stored record, or returns `undefined` if the record is damaged or names an unknown server.
 *
 * A record with a checksum only has to be readable. If such a record breaks a rule of the data model, the disk is not
 * at fault, and a salvage must not drop the record.
 */
export const intactStateOf = ({ limits, store, table }: RecordSource, record: Uint8Array): EntryState | undefined => {
  const at = (index: number): ServerUuid => {
    const server = table.at(index);
    if (server === undefined) throw new RangeError(`The server table has no row ${index}.`);
    return server;
  };
  try {
    const state = readEntry(record, { length: table.length, at });
    // Version 0.6.0 stored some restored entries with an invalid causal context, which their next write corrects.
    return store.integrity || wellFormedEntry(state) !== state ? state : decodeEntry(record, table, limits);
  } catch (error) {
    if (isProcessFault(error)) throw error;
    return undefined;
  }
};
