import type { Uuid, ValueBytes } from "@concordat/crdt";
import { encodeValue } from "@concordat/protocol";
import { ReplicaError } from "../../api/replica-error.js";
import type { HistoryRecord } from "../../database/history-record.js";
import { NOTHING } from "../../database/key-space.js";
import { REPLICA_LIMITS } from "../../runtime/replica-limits.js";
import type { FieldChange } from "../record/entry-diff.js";
import { type HeldContent, typeOf } from "../record/fields.js";
import { type EntryLog, type HeldEntry, readEntryLog, recordedPart } from "./entry-log.js";
import type { HistoryLog, TimeSpan } from "./history-log.js";
import type { LoggedChange } from "./logged-change.js";

/*
 * The history records of one entry can be far larger than a node's memory, but a read returns only one value for each
 * field. The functions in this file therefore keep only the data that the timeline needs to choose that value.
 */

/** The log of an entry, in which each large value is replaced with a short placeholder. */
export interface LeanLog extends EntryLog {
  /** Maps each placeholder to the location of its value. */
  readonly locations: ReadonlyMap<ValueBytes, ValueLocation>;
}

interface ValueLocation {
  readonly record: Uuid;
  /** The index into the change's `fields`. */
  readonly field: number;
  readonly side: "before" | "after";
}

/**
 * Values up to this size are kept in memory. The limit is large enough for any area name, because `counted-changes.ts`
 * compares area names.
 */
const KEPT_VALUE_BYTES_MAX = 256;

/**
 * The approximate memory usage of one change or one of its rows, including the data that the timeline derives from it.
 */
const ROW_BYTES = 1_024;

/**
 * Reads the records of an entry, by default all of them, without keeping their large values.
 *
 * @throws ReplicaError `entry_too_large` if the result would still exceed `entryLogBytesMax`.
 */
export const readLeanLog = async (log: HistoryLog, entry: HeldEntry, span?: TimeSpan): Promise<LeanLog> => {
  const lean = await readKeeping(new Set(), log, entry, span);
  const split = entry.content ? splitAttributes(lean, entry.content) : new Set<string>();
  return split.size === 0 ? lean : readKeeping(split, log, entry, span);
};

/** Returns `values` after substituting the real value for each placeholder. */
export const readRealValues = async (
  log: HistoryLog,
  { locations, rules, uuid }: LeanLog,
  values: readonly (ValueBytes | undefined)[],
): Promise<(ValueBytes | undefined)[]> => {
  const real = [...values];
  const wanted = values.flatMap((value, at) => {
    const location = value && locations.get(value);
    return location ? [{ ...location, at }] : [];
  });
  wanted.sort((left, right) => (left.record === right.record ? 0 : left.record < right.record ? -1 : 1));
  let current: { readonly record: Uuid; readonly fields: readonly FieldChange[] } | undefined;
  for (const { record, field, side, at } of wanted) {
    if (current?.record !== record) {
      const [stored] = await log.recordsAt([record]);
      const change = stored && (await log.changeIn(stored, uuid));
      current = { record, fields: change ? recordedPart(change, rules).fields : [] };
    }
    real[at] = current.fields[field]?.[side];
  }
  return real;
};

/** Reads the recorded changes that apply to an entry, with their actions. Their values are left out. */
export const readActions = async (log: HistoryLog, entry: HeldEntry): Promise<readonly LoggedChange[]> => {
  // A later move can prove that a site's record is valid, so the writes to the area attribute are needed.
  const areaAttributes = new Set<string>();
  const reduce = (change: LoggedChange): LoggedChange => {
    if (change.record.area) areaAttributes.add(change.record.area.attribute);
    const fields = change.fields.filter(({ attribute }) => areaAttributes.has(attribute));
    return { ...change, fields, counts: [], record: withoutContent(change.record) };
  };
  return (await readEntryLog(log, entry, { reduce })).changes;
};

/** @param split the attributes whose plain values are kept, however large they are. */
const readKeeping = async (
  split: ReadonlySet<string>,
  log: HistoryLog,
  entry: HeldEntry,
  span: TimeSpan | undefined,
): Promise<LeanLog> => {
  const locations = new Map<ValueBytes, ValueLocation>();
  const shortened = (value: ValueBytes | undefined, location: ValueLocation): ValueBytes | undefined => {
    if (value === undefined || value.length <= KEPT_VALUE_BYTES_MAX) return value;
    const placeholder = encodeValue(`placeholder ${locations.size}`);
    locations.set(placeholder, location);
    return placeholder;
  };
  let keptBytes = 0;
  const reduce = (change: LoggedChange): LoggedChange => {
    const record = change.record.uuid;
    const fields = change.fields.map((row, field): FieldChange => {
      if (row.type === "register" && split.has(row.attribute)) return row;
      const before = shortened(row.before, { record, field, side: "before" });
      const after = shortened(row.after, { record, field, side: "after" });
      return { ...row, before, after, beforeByCreation: undefined };
    });
    keptBytes += fields.reduce((sum, row) => sum + bytesOf(row), ROW_BYTES * (1 + change.counts.length));
    if (keptBytes > REPLICA_LIMITS.entryLogBytesMax) throw tooLarge(entry.uuid);
    return { ...change, fields, record: withoutContent(change.record) };
  };
  return { ...(await readEntryLog(log, entry, { span, reduce })), locations };
};

/**
 * Returns the sets and maps that were also written as plain values. The timeline splits such a value into its elements
 * or keys, so the value cannot be replaced with a placeholder.
 */
const splitAttributes = ({ changes, rules }: EntryLog, { attributes }: HeldContent): Set<string> => {
  const [plain, parted] = [new Set<string>(), new Set<string>()];
  for (const { fields } of changes)
    for (const { attribute, type } of fields) (type === "register" ? plain : parted).add(attribute);
  const isParted = (name: string): boolean =>
    parted.has(name) || ["set", "map"].includes(typeOf(rules.mergeOf(name), [attributes.get(name)]));
  return new Set([...plain].filter(isParted));
};

const bytesOf = ({ part, before, after, beforeByCreation = [] }: FieldChange): number =>
  [before, after, ...beforeByCreation.map(({ value }) => value)].reduce(
    (sum, value) => sum + (value?.length ?? 0),
    ROW_BYTES + part.length,
  );

const withoutContent = (record: HistoryRecord): HistoryRecord => ({
  ...record,
  marks: [],
  created: NOTHING,
  written: NOTHING,
  details: NOTHING,
});

const tooLarge = (uuid: Uuid): ReplicaError =>
  new ReplicaError(
    "entry_too_large",
    `Cannot read entry ${uuid} as of an earlier time, because its recorded changes need more than ${REPLICA_LIMITS.entryLogBytesMax / 2 ** 20} MiB of memory. Page through the entry's history instead.`,
  );
