import type { EntryJson, Json, JsonObject, SchemaJson } from "@concordat/http-api/json";
import { formatCount, formatEntries } from "../quantity.js";
import { kindIn, labelOf, rulesOf, schemaFor } from "./columns.js";
import { listed } from "./decision.js";
import { changedNames, type EntryChange, type EntryContent, isReassigned, storedValue } from "./entry-change.js";
import { changedKeys, comparisonKey, isEqual, isObject, ownValue } from "./value.js";

/**
 * Returns the attributes in which a change would overwrite a value that the user has not seen. `now` is the entry's
 * current content. Counter increments, set elements and changes to different map keys are merged, so they overwrite
 * nothing. A deletion overwrites every attribute.
 */
export const overwrittenBy = (change: EntryChange, now: EntryContent, schema: SchemaJson): readonly string[] => {
  const { before, after } = change;
  if (before === undefined) return [];
  const own = schemaFor(schema, kindIn(now.attributes));
  return changedNames(after === undefined ? { ...change, after: now } : change).filter((name) => {
    const merge = rulesOf(own, name)?.merge;
    const [seen, current, written] = [before, now, after].map((content) => content && storedValue(content, name));
    if (written === undefined) return !isSameAs(merge, seen, current);
    if (merge === "counter") return !isEqual(seen, current) && isReassigned(before, now, name);
    if (merge === "set") return false;
    if (merge !== "map" || !isObject(written)) return !isEqual(seen, current);
    const theirs = changedKeys(seen, current);
    return changedKeys(seen, written).some((key) => theirs.includes(key));
  });
};

/**
 * Compares two values according to their merge type. The node may reorder a set's elements, and does not store an empty
 * set, map or counter.
 */
export const isSameAs = (merge: string | undefined, one: Json | undefined, other: Json | undefined): boolean => {
  if (merge === "counter") return isEqual(one ?? 0, other ?? 0);
  if (merge === "map") return isEqual(one ?? {}, other ?? {});
  if (merge !== "set") return isEqual(one, other);
  const elementsOf = (set: Json = []): Json => (Array.isArray(set) ? set.map(comparisonKey).sort() : set);
  return isEqual(elementsOf(one), elementsOf(other));
};

/**
 * Returns the values in `now` that must not change between this read and the write. Last-writer-wins attributes that
 * the change replaces are not included, because the node checks those attributes itself.
 *
 * @param filtered the attributes that determine whether the entry matches the list from which it was selected
 * @param isRepeated whether an earlier attempt may still arrive, and add to the same counters
 */
export const guardedValues = (
  change: EntryChange,
  now: Pick<EntryJson, "attributes" | "hidden">,
  schema: SchemaJson,
  filtered: readonly string[],
  isRepeated = false,
): JsonObject => {
  const own = schemaFor(schema, kindIn(now.attributes));
  const mergeOf = (name: string): string | undefined => rulesOf(own, name)?.merge;
  const guardedTypes = ["map", "set", ...(isRepeated ? ["counter"] : [])];
  const names =
    change.after === undefined
      ? [...Object.keys(now.attributes), ...Object.keys(own.attributes), ...filtered]
      : [
          ...changedNames(change).filter((name) => guardedTypes.includes(mergeOf(name) ?? "")),
          // Exclude counters, because a frequently incremented counter would make every attempt fail.
          ...filtered.filter((name) => mergeOf(name) !== "counter"),
        ];
  // Exclude attributes with hidden values. A transaction sees those values but a read does not, so the comparison would
  // always fail.
  const comparable = names.filter((name) => !now.hidden?.includes(name));
  return Object.fromEntries(comparable.map((name) => [name, ownValue(now.attributes, name) ?? null]));
};

/** A change that was not written, because the entry has changed since the user saw it. */
export interface SkippedChange {
  readonly change: EntryChange;
  readonly reason: "changed" | "deleted" | "unmatched" | "unanswered";
}

const REASONS = {
  deleted: "deleted",
  unmatched: "no longer in this list",
  unanswered: "possibly by your earlier attempt",
} as const;
const ENTRIES_NAMED = 3;

/** Describes which entries an action skipped, and why. */
export const skippedText = (skipped: readonly SkippedChange[], schema: SchemaJson): string => {
  const names = skipped.slice(0, ENTRIES_NAMED).map(({ change: { uuid, before }, reason }) => {
    const label = labelOf({ attributes: {}, ...before, uuid }, schema);
    return reason === "changed" ? label : `${label} (${REASONS[reason]})`;
  });
  const more = skipped.length > names.length ? [`${formatCount(skipped.length - names.length)} more`] : [];
  const [were, them] = skipped.length === 1 ? ["was", "it"] : ["were", "them"];
  return `${formatEntries(skipped.length)} ${were} left alone, because someone else has changed ${them} in the meantime: ${listed([...names, ...more])}.`;
};
