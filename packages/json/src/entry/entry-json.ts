import type { Value } from "@concordat/crdt";
import type {
  AttributeChange,
  AttributeChanges,
  Attributes,
  Entry,
  EntryContent,
  UnreadAttribute,
} from "@concordat/replica";
import type * as v from "valibot";
import { isoMicros } from "../value/iso-micros.js";
import type { Json, JsonObject } from "../value/json.js";
import { pointerTo } from "../value/json-pointer.js";
import { mapMembers, valueFromJson, valueToJson } from "../value/value-json.js";
import type { entryShape, unreadShape } from "./entry-shape.js";

export type EntryJson = v.InferOutput<typeof entryShape>;

const MEMBERS: Readonly<Record<keyof EntryJson, true>> = {
  uuid: true,
  attributes: true,
  createdAt: true,
  modifiedAt: true,
  conflictOf: true,
  hidden: true,
  hiddenValues: true,
  unread: true,
  written: true,
};

/** What an entry may have, to recognize one that was read and is sent back. */
export const ENTRY_MEMBERS: readonly string[] = Object.keys(MEMBERS);

/** Attributes of merge kinds that this node does not know, by name. */
export type UnreadJson = v.InferOutput<typeof unreadShape>;

export const entryToJson = (entry: Entry): EntryJson => ({
  uuid: entry.uuid,
  attributes: attributesToJson(entry.attributes),
  createdAt: isoMicros(entry.createdAt.ts),
  modifiedAt: isoMicros(entry.modifiedAt.ts),
  ...(entry.conflictOf !== undefined && { conflictOf: entry.conflictOf }),
  ...(entry.hidden.length > 0 && { hidden: entry.hidden }),
  ...(entry.hiddenValues && { hiddenValues: attributesToJson(entry.hiddenValues) }),
  ...unreadMember(entry.unread),
  ...(entry.written && { written: mapMembers(entry.written, ({ ts, server }) => ({ at: isoMicros(ts), server })) }),
});

/** The member `unread` of an entry, if this node cannot read some attributes. */
export const unreadMember = (unread: EntryContent["unread"] = {}): { readonly unread?: UnreadJson } =>
  Object.keys(unread).length === 0
    ? {}
    : { unread: mapMembers<UnreadAttribute, UnreadJson[string]>(unread, unreadToJson) };

const unreadToJson = ({ merge, versions }: UnreadAttribute): UnreadJson[string] => ({
  merge,
  versions: versions.map(valueToJson),
});

export const attributesToJson = (attributes: Attributes): JsonObject =>
  mapMembers<Value, Json>(attributes, valueToJson);

/** @throws InvalidValue with a pointer below `pointer` */
export const attributesFromJson = (json: JsonObject, pointer: string): Attributes =>
  hasOnlyPlainValues(json)
    ? json
    : // Only objects need their place, which takes longer to write than the value to read.
      mapMembers<Json, Value>(json, (value, name) =>
        typeof value === "object" ? valueFromJson(value, pointerTo(pointer, name)) : value,
      );

/** Whether the values are what they stand for, as in most entries. */
export const hasOnlyPlainValues = (json: JsonObject): json is Readonly<Record<string, string | number | boolean>> => {
  for (const name in json) if (typeof json[name] === "object") return false;
  return true;
};

/**
 * Changes for `modify`. Null removes an attribute. The merge kind decides what any object means.
 *
 * @throws InvalidValue with a pointer below `pointer`
 */
export const changesFromJson = (json: JsonObject, pointer: string): AttributeChanges =>
  mapMembers<Json, AttributeChange>(json, (change, name) =>
    change === null ? undefined : valueFromJson(change, pointerTo(pointer, name)),
  );
