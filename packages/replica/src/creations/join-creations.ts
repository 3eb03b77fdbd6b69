import {
  type ChangeId,
  compareChangeIds,
  DEFAULT_MICROS,
  type EntryState,
  type Field,
  findLateWrites,
  findTrace,
  hasFieldValue,
  isUnseen,
  isWithholding,
  type LateWrite,
  laterChangeId,
  liveCreations,
  type Seen,
  type Uuid,
  withoutLateWrites,
} from "@concordat/crdt";
import { placingAttributesOf } from "../areas/twins.js";
import { areIndependent } from "../batch/missed-creations.js";
import { isMoved } from "../batch/moved-note.js";
import { fieldReaderOf, readFields, withhold } from "../batch/withheld-writes.js";
import type { WriteBatch } from "../batch/write-batch.js";
import { placementOf } from "../database/area.js";
import { newServerUuid } from "../database/site-state.js";

/**
 * Makes the creations that several nodes have made of one UUID, as with `save`, behave like one entry. A removal in one
 * creation withholds the earlier values of the others in the same area. See packages/crdt/src/README.md.
 */
export const joinCreations = (batch: WriteBatch, uuid: Uuid, area: string | undefined, supplierSeen: Seen): void => {
  const creations = batch.creationsOf(uuid);
  if (!areIndependent(creations)) return;
  const live = liveCreations(creations);
  const areaOf = (one: EntryState): string | undefined => area && placementOf(one, area).area;
  for (const creation of live) {
    const others = live.filter((other) => other !== creation && areaOf(other) === areaOf(creation));
    const placing = placingAttributesOf(creation, { database: batch.database, attribute: area });
    const removals = others.map(removalsIn);
    const finders = [...removals, ...others.map((other) => tracesIn(batch, other, creation, supplierSeen))];
    const late = findLateWrites(creation, readFields, (field) => {
      const found = placing.includes(field.attribute) ? [] : finders.flatMap((find) => find(field) ?? []);
      return found.length > 0 ? found.reduce(laterChangeId) : undefined;
    });
    // A trace may belong to another element, so a default that only matches a trace is listed like any other value.
    const isRemovedDefault = (one: LateWrite): boolean => isDefault(one) && removals.some((find) => find(one));
    const joined = withhold(
      batch,
      withoutDefaults(batch, creation, late.filter(isRemovedDefault)),
      late.filter((one) => !isRemovedDefault(one)),
    );
    if (joined !== creation) batch.stage(joined);
  }
};

type FindRemoval = (field: Field) => ChangeId | undefined;

/** Finds the removals that an application has made in `other`. */
const removalsIn = (other: EntryState): FindRemoval => {
  const read = fieldReaderOf(other);
  return (field) => {
    const state = read(field);
    if (state === undefined || hasFieldValue(state)) return undefined;
    return isWithholding(state.changeId) || isMoved(other, state.changeId) ? undefined : state.changeId;
  };
};

/**
 * Finds the traces in `other` that the values of `creation` still have to be compared with. A trace may belong to
 * another element, so it does not count against a value that this node or the supplier has already stored next to it.
 */
const tracesIn = (batch: WriteBatch, other: EntryState, creation: EntryState, supplierSeen: Seen): FindRemoval => {
  const otherBefore = batch.before(other);
  const before = otherBefore && batch.before(creation);
  const [read, readBefore] = [fieldReaderOf(other), before && fieldReaderOf(before)];
  return (field) => {
    const trace = read(field) ? undefined : findTrace(other, field);
    const stored = trace && readBefore?.(field);
    if (!trace || !otherBefore || !stored || !hasFieldValue(stored)) return trace;
    // A trace that is new here stands for a removal that was purged before it could reach this node.
    const known = findTrace(otherBefore, field);
    const isNew = !known || compareChangeIds(trace, known) > 0;
    const isUnknownToSupplier = isUnseen(stored.changeId, supplierSeen) || isUnseen(creation.createdAt, supplierSeen);
    return isNew && isUnknownToSupplier && !isMoved(other, trace) ? trace : undefined;
  };
};

const isDefault = ({ written }: LateWrite): boolean => written.changeId.ts === DEFAULT_MICROS;

/**
 * Removes the default elements and keys that another creation has removed, so that the purge erases them too. A default
 * loses to every write without a conflict. The removal of a register is never purged, and so need not be repeated.
 */
const withoutDefaults = (
  { builder, database }: WriteBatch,
  creation: EntryState,
  late: readonly LateWrite[],
): EntryState => {
  let last: ChangeId | undefined;
  const changeAfter = ({ ts }: ChangeId): ChangeId => {
    last = { server: last?.server ?? newServerUuid(database.random), ts: Math.max(last?.ts ?? 0, ts) + 1 };
    builder.addChange(last.server, last.ts);
    return last;
  };
  return withoutLateWrites(
    creation,
    late.filter(({ type }) => type !== "register"),
    changeAfter,
    true,
  );
};
