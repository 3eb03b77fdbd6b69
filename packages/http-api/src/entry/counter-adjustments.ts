import { type EntryJson, entryToJson } from "@concordat/json";
import type { Entry } from "@concordat/replica";

export type Adjustments = NonNullable<EntryJson["adjustments"]>;

/** Converts an entry that a client may edit. Unlike an export, it has the adjustments of its counters. */
export const editableToJson = (entry: Entry): EntryJson =>
  entry.adjustments ? { ...entryToJson(entry), adjustments: entry.adjustments } : entryToJson(entry);
