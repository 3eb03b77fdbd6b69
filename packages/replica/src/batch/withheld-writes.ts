import {
  asWithholding,
  type ChangeId,
  type EntryState,
  type Field,
  type FieldState,
  findLateWrites,
  findTrace,
  type LateWrite,
  type ReadFields,
  sameCreation,
  TRACES,
  withoutLateWrites,
} from "@concordat/crdt";
import type { Database } from "../database/database.js";
import { newServerUuid } from "../database/site-state.js";
import { hasOtherTypes, storableState } from "../merge-type/visible-state.js";
import type { WriteBatch } from "./write-batch.js";

/** Withholds the values that `batch` has just merged, and whose removal this node may have purged. */
export const withholdLateArrivals = (batch: WriteBatch): void => {
  for (const { after, before } of batch.writesWith(TRACES)) {
    if (!before || !sameCreation(before, after)) continue;
    const left = withholdTraced(batch, after, before);
    if (left !== after) batch.stage(left);
  }
};

/**
 * Withholds the values of `entry` that match a trace in `purger`, which is a complete state of the same creation. A
 * site leaves that to its hub, which accepts no change from a temporary server of a site.
 */
export const withholdTraced = (batch: WriteBatch, entry: EntryState, purger: EntryState): EntryState => {
  if (batch.database.site || !purger.attributes.has(TRACES)) return entry;
  const heldBy = fieldReaderOf(purger);
  return withhold(
    batch,
    entry,
    findLateWrites(entry, readFields, (field) => (heldBy(field) ? undefined : findTrace(purger, field))),
  );
};

/** The last withholding removal of each open database. */
const LAST_WITHHOLDING = new WeakMap<Database, ChangeId>();

/** Removes late writes, and lists them as conflicts. One temporary server makes all such removals of a process. */
export const withhold = (
  { builder, database }: WriteBatch,
  entry: EntryState,
  late: readonly LateWrite[],
): EntryState =>
  withoutLateWrites(entry, late, (removal) => {
    const last = LAST_WITHHOLDING.get(database);
    const server = last?.server ?? asWithholding(newServerUuid(database.random));
    const changeId = { server, ts: Math.max(last?.ts ?? 0, removal.ts) + 1 };
    LAST_WITHHOLDING.set(database, changeId);
    builder.addChange(server, changeId.ts);
    return changeId;
  });

/** A plain value counts as elements or keys if the attribute has ever been a set or a map. */
export const readFields: ReadFields = (state, type) => {
  if (type === "register")
    return state.register && !hasOtherTypes(state, type) ? new Map([["", state.register]]) : undefined;
  const converted = state[type] && storableState(state, type);
  return converted?.set?.elements ?? converted?.map?.keys;
};

/** Returns a function that looks up the fields of `entry`. It converts each attribute only once. */
export const fieldReaderOf = ({ attributes }: EntryState): ((field: Field) => FieldState | undefined) => {
  const read = new Map<string, ReturnType<ReadFields>>();
  return ({ attribute, key, type }) => {
    const name = `${type} ${attribute}`;
    if (!read.has(name)) read.set(name, readFields(attributes.get(attribute) ?? {}, type));
    return read.get(name)?.get(key);
  };
};
