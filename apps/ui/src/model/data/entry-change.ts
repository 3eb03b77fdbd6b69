import type { EntryJson, Json, JsonObject } from "@concordat/http-api/json";
import { changedKeys, ownValue } from "./value.js";

/**
 * An entry's content before and after a change. `before` or `after` is `undefined` if the entry does not exist at that
 * point.
 */
export interface EntryChange {
  readonly uuid: string;
  readonly before: EntryContent | undefined;
  readonly after: EntryContent | undefined;
}

export type EntryContent = Pick<EntryJson, "attributes" | "hiddenValues">;

/** The fields of an entry that are needed to build a change. */
export type ChangedEntry = EntryContent & Pick<EntryJson, "uuid">;

export const changedNames = ({ before, after }: EntryChange): readonly string[] =>
  changedKeys(before?.attributes, after?.attributes);

export const reversed = ({ uuid, before, after }: EntryChange): EntryChange => ({ uuid, before: after, after: before });

/**
 * Returns the transaction operation that applies a change. The node rejects the operation if someone else has replaced
 * one of the changed values, or if the entry does not have the values in `ifValues`.
 */
export const operationOf = (change: EntryChange, ifValues: JsonObject = {}): object => {
  const { uuid, before, after } = change;
  const condition = Object.keys(ifValues).length > 0 && { ifValues };
  if (after === undefined) return { op: "delete", uuid, ...condition };
  if (before === undefined) {
    const { attributes, hiddenValues } = after;
    return { op: "create", uuid, attributes, ...(hiddenValues && { hiddenValues }), again: true };
  }
  const names = changedNames(change);
  const seen = names.flatMap((name) => {
    const value = storedValue(before, name);
    return value === undefined ? [] : [[name, value] as const];
  });
  return {
    op: "modify",
    uuid,
    attributes: Object.fromEntries(names.map((name) => [name, storedValue(after, name) ?? null])),
    seen: Object.fromEntries(seen),
    ...condition,
  };
};

/** Returns the stored value of an attribute, even if it is hidden, such as a reference to a deleted entry. */
export const storedValue = ({ attributes, hiddenValues = {} }: EntryContent, name: string): Json | undefined =>
  ownValue(attributes, name) ?? ownValue(hiddenValues, name);

/** Applies a change to a copy of an entry that was read before the change. */
export const withChange = (entry: EntryJson, change: EntryChange): EntryJson => {
  const { uuid, after } = change;
  if (uuid !== entry.uuid || after === undefined) return entry;
  const attributes = changedNames(change).reduce(
    (all, name) => withValue(all, name, ownValue(after.attributes, name)),
    entry.attributes,
  );
  return { ...entry, attributes };
};

/** Returns a copy of `attributes` with one value replaced. Passing `undefined` removes the attribute. */
export const withValue = (attributes: JsonObject, name: string, value: Json | undefined): JsonObject =>
  Object.fromEntries([
    ...Object.entries(attributes).filter(([other]) => other !== name),
    ...(value === undefined ? [] : [[name, value] as const]),
  ]);
