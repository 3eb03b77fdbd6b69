import { type EntryJson, entryToJson } from "@concordat/json";
import type { Attributes, Entry } from "@concordat/replica";
import { COUNTER_READINGS, stampOfAssignments } from "@concordat/replica/portable/internal";

export type Adjustments = NonNullable<EntryJson["adjustments"]>;

/** Converts an entry that a client may edit. Unlike an export, it has the adjustments of its counters. */
export const editableToJson = (entry: Entry): EntryJson => {
  const readings = COUNTER_READINGS.get(entry.attributes);
  if (readings === undefined) return entryToJson(entry);
  const adjustments = Object.fromEntries([...readings].map(([name, reading]) => [name, stampOfAssignments(reading)]));
  return { ...entryToJson(entry), adjustments };
};

/** Returns a copy of the values that a client has seen, with the adjustments that came with those values. */
export const withAdjustments = (seen: Attributes, adjustments: Adjustments = {}): Attributes => {
  const readings = Object.entries(adjustments).map(([name, adjustment]) => {
    const value = seen[name];
    return [name, { value: typeof value === "number" ? value : 0, adjustment }] as const;
  });
  const copy = { ...seen };
  COUNTER_READINGS.set(copy, new Map(readings));
  return copy;
};
