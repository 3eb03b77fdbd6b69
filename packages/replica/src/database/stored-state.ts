import type { EntryState, LiveEntry, Uuid } from "@concordat/crdt";
import { readEntry, readPlainPart } from "@concordat/protocol";
import type { Snapshot } from "@concordat/storage";
import { ReplicaError } from "../api/replica-error.js";
import type { Database } from "./database.js";
import { entryKey } from "./key-space.js";
import { storedEntryOf } from "./rows.js";

/**
 * Decodes the row of an entry. Does not validate it again; `verify` does.
 *
 * @param names only these attributes, if the rest is plain. @throws ReplicaError `database_corrupt`.
 */
export const stateOf = (database: Database, value: Uint8Array, names?: ReadonlySet<string>): EntryState =>
  stateOfRecord(database, storedEntryOf(value).record, names);

export const stateOfRecord = ({ table }: Database, record: Uint8Array, names?: ReadonlySet<string>): EntryState =>
  reading(
    () => (names && readPlainPart(record, table.servers, (one) => names.has(one))) ?? readEntry(record, table.servers),
  );

/**
 * The part of a stored entry that a merge with `incoming` needs: its attributes, and those in constraints. `undefined`
 * if the rest is not plain.
 *
 * @throws ReplicaError as `stateOf`.
 */
export const partFor = (
  { table, index }: Database,
  record: Uint8Array,
  incoming: EntryState,
): LiveEntry | undefined => {
  const isNeeded = (name: string): boolean => incoming.attributes.has(name) || index.constraints.named.has(name);
  return incoming.kind === "live" ? reading(() => readPlainPart(record, table.servers, isNeeded)) : undefined;
};

/** @throws ReplicaError `database_corrupt`. */
export const reading = <T>(read: () => T): T => {
  try {
    return read();
  } catch (cause) {
    throw new ReplicaError(
      "database_corrupt",
      "A stored entry cannot be decoded. Run verify to find out which entry is damaged.",
      { cause },
    );
  }
};

/** The states of `uuids`, in their order, with one read. */
export const readStates = async (
  database: Database,
  uuids: readonly Uuid[],
  source: Pick<Snapshot, "getMany"> = database.store,
): Promise<(EntryState | undefined)[]> => {
  const values = uuids.length === 0 ? [] : await source.getMany(uuids.map(entryKey));
  return values.map((value) => value && stateOf(database, value));
};
