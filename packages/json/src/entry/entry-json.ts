import type { Value } from "@concordat/crdt";
import type {
  AttributeChange,
  AttributeChanges,
  Attributes,
  Entry,
  EntryContent,
  UnreadAttribute,
} from "@concordat/replica";
import { REMOVE } from "@concordat/replica/portable";
import type * as v from "valibot";
import { isoMicros } from "../value/iso-micros.js";
import type { Json, JsonObject } from "../value/json.js";
import { pointerTo } from "../value/json-pointer.js";
import { mapMembers, valueFromJson, valueToJson } from "../value/value-json.js";
import type { entryShape, unreadShape } from "./entry-shape.js";

/** The JSON representation of an entry in the data API and in exports. */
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
  adjustments: true,
};

/**
 * The top-level properties of an entry. They are used to recognise an entry that a client has read and then sent back.
 */
export const ENTRY_MEMBERS: readonly string[] = Object.keys(MEMBERS);

/** The attributes whose merge types are not registered on this node, keyed by name. */
export type UnreadJson = v.InferOutput<typeof unreadShape>;

/** Converts an entry to its JSON representation. */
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

/**
 * Returns the `unread` property of an entry, or an empty object if this node can read all attributes.
 *
 * @internal
 */
export const unreadMember = (unread: EntryContent["unread"] = {}): { readonly unread?: UnreadJson } =>
  Object.keys(unread).length === 0
    ? {}
    : { unread: mapMembers<UnreadAttribute, UnreadJson[string]>(unread, unreadToJson) };

const unreadToJson = ({ merge, versions }: UnreadAttribute): UnreadJson[string] => ({
  merge,
  versions: versions.map(valueToJson),
});

/** Converts attributes to JSON, using tagged objects for values that JSON cannot represent. */
export const attributesToJson = (attributes: Attributes): JsonObject =>
  mapMembers<Value, Json>(attributes, valueToJson);

/** Converts JSON attributes to values. Throws `InvalidValue` with a JSON pointer that starts with `pointer`. */
export const attributesFromJson = (json: JsonObject, pointer: string): Attributes =>
  hasOnlyPlainValues(json)
    ? json
    : // Build a pointer only for objects, because building it costs more than reading a plain value.
      mapMembers<Json, Value>(json, (value, name) =>
        typeof value === "object" ? valueFromJson(value, pointerTo(pointer, name)) : value,
      );

/**
 * Returns whether all values are primitives that need no conversion, as in most entries.
 *
 * @internal
 */
export const hasOnlyPlainValues = (json: JsonObject): json is Readonly<Record<string, string | number | boolean>> => {
  for (const name in json) if (typeof json[name] === "object") return false;
  return true;
};

/**
 * Converts JSON to changes for `modify`. Null removes an attribute, and the merge type determines how an object is
 * interpreted.
 *
 * @throws InvalidValue with a JSON pointer that starts with `pointer`
 * @internal
 */
export const changesFromJson = (json: JsonObject, pointer: string): AttributeChanges =>
  mapMembers<Json, AttributeChange>(json, (change, name) =>
    change === null ? REMOVE : valueFromJson(change, pointerTo(pointer, name)),
  );
