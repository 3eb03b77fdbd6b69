import {
  emptyRuvOver,
  newPackedRow,
  PACKED_ROW_BYTES,
  type PartedRuv,
  RuvLoader,
  readPackedRow,
  ServerTable,
} from "@concordat/crdt";
import type { Snapshot } from "@concordat/storage";
import { ReplicaError } from "../api/replica-error.js";
import { behind, NUMBER_BYTES, numberOfKey, SPACES } from "./key-space.js";
import { firstRowOf, visitPage } from "./snapshot-reads.js";

/** A database's server table and its version vector, which has a row for each server in the stored table. */
export interface StoredRuv {
  readonly table: ServerTable;
  readonly ruv: PartedRuv;
}

export const emptyStoredRuv = (): StoredRuv => {
  const table = new ServerTable();
  return { table, ruv: emptyRuvOver(table) };
};

const ROWS_READ_TOGETHER = 16_384;
/** Memory is preallocated for at most this many rows, in case the last key is damaged. */
const ROWS_RESERVED_MAX = 10_000_000;
/** The table is allocated with this fraction of free space, so that adding a few writers does not force it to grow. */
const SPARE_FRACTION = 1 / 128;

/**
 * Reads the server table and the version vector, without creating an object or a string for each row.
 *
 * @throws ReplicaError `database_corrupt`.
 */
export const readStoredRuv = async (snapshot: Snapshot): Promise<StoredRuv> => {
  const loader = new RuvLoader();
  const { table } = loader;
  const lastRow = await firstRowOf(snapshot, { ...SPACES.ruv, reverse: true });
  const count = lastRow?.key.length === KEY_BYTES ? Math.min(numberOfKey(lastRow.key) + 1, ROWS_RESERVED_MAX) : 0;
  table.reserve(Math.ceil(count * (1 + SPARE_FRACTION)));
  const row = newPackedRow();
  const add = (key: Uint8Array, value: Uint8Array): true => {
    // Records refer to servers by index, so a missing row would shift the indexes of all later servers.
    const isIntact =
      numberOfKey(key) === table.length && value.length === PACKED_ROW_BYTES && readPackedRow(value, 0, row);
    if (!isIntact) throw damaged(`Row ${table.length} of the version vector is missing or damaged.`);
    if (!loader.add(row)) throw damaged("The server table lists a server twice.");
    return true;
  };
  let last: Uint8Array | undefined;
  do last = await visitPage(snapshot, behind(SPACES.ruv, last), ROWS_READ_TOGETHER, add);
  while (last !== undefined);
  return { table, ruv: loader.finish() };
};

const KEY_BYTES = 1 + NUMBER_BYTES;

const damaged = (problem: string): ReplicaError =>
  new ReplicaError("database_corrupt", `${problem} Restore a backup, or refresh from a partner.`);
