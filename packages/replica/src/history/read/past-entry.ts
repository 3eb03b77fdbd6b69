import {
  causalChangesOf,
  DEFAULT_MICROS,
  elementBytes,
  newestChangeOfEntry,
  type Ruv,
  ruvSummary,
  type Uuid,
  type Value,
  type ValueBytes,
} from "@concordat/crdt";
import { readValue } from "@concordat/protocol";
import type { Attributes } from "../../api/entry.js";
import { withDates } from "../../api/given-value.js";
import type { PastLookup } from "../../api/history.js";
import { setOwn } from "../../merge-type/visible-value.js";
import type { AttributeType, Field, HeldContent } from "../record/fields.js";
import type { EntryRules } from "../record/record-rules.js";
import { microsOf } from "./counted-changes.js";
import { type EntryLog, readEntryLog, readHeldEntry } from "./entry-log.js";
import type { HistoryLog } from "./history-log.js";
import { lifetimesOf, wereCombined } from "./lifetimes.js";
import { type FieldTimeline, timelineOf } from "./timeline.js";

/** Reads an entry with all changes up to the time `micros` that this node has now. */
export const readPastEntry = async (log: HistoryLog, given: Uuid, micros: number): Promise<PastLookup> => {
  const entry = await readEntryLog(log, await readHeldEntry(log, given));
  const { uuid, content, creations } = entry;
  const lifetimes = lifetimesOf(creations, entry.changes);
  const isAmbiguous =
    wereCombined(lifetimes, entry.changes) && entry.changes.some((change) => microsOf(change) > micros);
  const isComplete = !isAmbiguous && isRecordedAfter(entry, micros, log.ruv);
  if (
    content === undefined ||
    !lifetimes.some(({ sinceMicros, untilMicros }) => sinceMicros <= micros && micros < untilMicros)
  )
    return { kind: "absent", isComplete };
  // A tombstone keeps its values for replication. Only the history makes them readable.
  if (content.visible.kind === "tombstone" && !isDeletionRecorded(entry)) return { kind: "absent", isComplete: false };
  return { kind: "live", entry: { uuid, attributes: valuesAt(entry, content, micros).attributes, isComplete } };
};

/** Returns whether a deleted entry has a recorded deletion that is later than each of its creations. */
const isDeletionRecorded = ({ changes, content }: EntryLog): boolean =>
  (content?.creations ?? []).every(({ createdAt }) =>
    changes.some((change) => change.action === "deleted" && microsOf(change) >= createdAt.ts),
  );

/** The values of an entry, with the merge type of each attribute. */
export interface TypedValues {
  readonly attributes: Attributes;
  readonly types: ReadonlyMap<string, AttributeType>;
}

/** Returns the values that an entry had at the time `micros`, whether or not it existed then. */
export const valuesAt = (entry: EntryLog, content: HeldContent, micros: number): TypedValues => {
  const { types, fields, counters } = timelineOf(entry, content, (change) => microsOf(change) > micros);
  // The creations that were live then started with all of their values, so nothing older counts.
  const live = lifetimesOf(entry.creations, entry.changes).filter(
    (one) => one.sinceMicros <= micros && micros <= one.untilMicros,
  );
  const floorMicros = live[0]?.sinceMicros ?? 0;
  const isPresent = micros >= Math.max(...entry.creations.map((one) => newestChangeOfEntry(one).ts));
  const valueThen = ({ current, values }: FieldTimeline<unknown>): ValueBytes | undefined => {
    if (isPresent) return current;
    const known = values.find((one) => one.micros <= micros);
    return known && (known.micros >= floorMicros || known.micros === DEFAULT_MICROS) ? known.value : undefined;
  };
  const chosen = fields.map((field) => [field, valueThen(field)] as const);
  const numbers = counters.flatMap(({ attribute, current, counts }) => {
    const later = counts.filter(({ changes: [first] }) => microsOf(first) > micros);
    if (current === undefined && later.length === 0) return [];
    return [[attribute, later.reduce((sum, { amount }) => sum - amount, current ?? 0)] as const];
  });
  return { attributes: attributesOf(chosen, numbers, entry.rules), types };
};

/** Assembles the values of fields and counters into attributes as reads return them. */
export const attributesOf = (
  fields: readonly (readonly [Field, ValueBytes | undefined])[],
  counters: Iterable<readonly [attribute: string, value: number]>,
  { merges }: EntryRules,
): Attributes => {
  const values = new Map<string, Value>(counters);
  const byPart = fields.toSorted(([left], [right]) => (left.part === right.part ? 0 : left.part < right.part ? -1 : 1));
  for (const [{ attribute, type, part }, bytes] of byPart) {
    if (bytes === undefined) continue;
    const whole = values.get(attribute) ?? (type === "set" ? [] : {});
    if (type === "set") (whole as Value[]).push(readValue(elementBytes(part)));
    if (type === "map") setOwn(whole as Record<string, Value>, part, readValue(bytes));
    values.set(attribute, type === "set" || type === "map" ? whole : readValue(bytes));
  }
  const attributes: Record<string, Value> = {};
  for (const [name, value] of values) setOwn(attributes, name, merges.dates?.has(name) ? withDates(value) : value);
  return attributes;
};

/** Returns whether every change to the entry after `micros` has a record, as far as this node can tell. */
const isRecordedAfter = ({ changes, creations, oldestMicros, rules }: EntryLog, micros: number, ruv: Ruv): boolean => {
  const recorded = new Set(changes.map(microsOf));
  const isUnrecorded = (ts: number): boolean => ts > micros && !recorded.has(ts);
  for (const creation of creations) {
    const attributes = new Map([...creation.attributes].filter(([name]) => rules.isRecorded(name)));
    for (const { changeId } of causalChangesOf({ ...creation, attributes }))
      if (isUnrecorded(changeId.ts)) return false;
  }
  if (changes.some(({ fields }) => fields.some(({ beforeMicros }) => isUnrecorded(beforeMicros)))) return false;
  if (changes[0]?.action === "created") return true;
  // The entry is older than its records. An increment leaves no trace in it, and neither does a purged removal.
  if (micros < oldestMicros - 1 && changes.some(({ counts }) => counts.length > 0)) return false;
  return ruvSummary(ruv).newestPurged <= micros;
};
