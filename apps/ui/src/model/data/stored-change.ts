import type { Json, SchemaJson } from "@concordat/http-api/json";
import { isSameAs } from "./changed-since.js";
import { kindIn, rulesOf, schemaFor, shortened } from "./columns.js";
import { changedNames, type EntryChange, type EntryContent, storedValue, withValue } from "./entry-change.js";
import { changedKeys, comparisonKey, isEqual, isObject, ownValue, shownValue } from "./value.js";

/** A change that is sent to the node. */
export interface SentChange {
  readonly change: EntryChange;
  /** The entry just before the write. It can have other people's changes that `change.before` lacks. */
  readonly current: EntryContent | undefined;
}

/**
 * Returns a change with the values that the node has stored, which a validator may have transformed. Undo must reverse
 * that change, and not the request.
 *
 * @param stored the entry after the write
 * @param isOwn returns whether nobody else has written an attribute since
 */
export const withStoredValues = (
  { change, current }: SentChange,
  stored: EntryContent,
  schema: SchemaJson,
  isOwn: (name: string) => boolean = () => true,
): EntryChange => {
  const { before, after } = change;
  if (after === undefined) return change;
  const own = schemaFor(schema, kindIn(after.attributes));
  const names = before ? changedNames(change) : changedKeys(after.attributes, stored.attributes);
  let { attributes } = after;
  // An undo is based on the counters as this write has left them.
  const { adjustments } = stored;
  for (const name of names.filter(isOwn)) {
    const merge = rulesOf(own, name)?.merge;
    // A counter has no transform, and its value may include increments that arrived just before the write.
    if (merge === "counter" && before) continue;
    const [seen, from, to] = [before, current, stored].map((content) => content && storedValue(content, name));
    attributes = withValue(attributes, name, isEqual(seen, from) ? to : withDifference(seen, from, to, merge));
  }
  return { ...change, after: { ...after, attributes, ...(adjustments && { adjustments }) } };
};

/** Applies the difference between two values of a set or a map to a third value. */
const withDifference = (base?: Json, from?: Json, to?: Json, merge?: string): Json | undefined => {
  if (merge === "set") return [...without(base, without(from, to)), ...without(without(to, from), base)];
  if (merge !== "map") return to;
  return changedKeys(from, to).reduce(
    (map, key) => withValue(map, key, isObject(to) ? ownValue(to, key) : undefined),
    isObject(base) ? base : {},
  );
};

const without = (set: Json = [], removed: Json = []): readonly Json[] => {
  const keys = new Set(([removed].flat() as Json[]).map(comparisonKey));
  return ([set].flat() as Json[]).filter((element) => !keys.has(comparisonKey(element)));
};

/** Returns a sentence for each value that the node has stored differently from the request. */
export const describeConversions = (sent: EntryChange, stored: EntryChange, schema: SchemaJson): readonly string[] => {
  const own = schemaFor(schema, kindIn(sent.after?.attributes ?? {}));
  return changedNames(sent).flatMap((name) => {
    const rules = rulesOf(own, name);
    const [typed, value] = [sent, stored].map(({ after }) => ownValue(after?.attributes ?? {}, name));
    if (typed === undefined || isSameAs(rules?.merge, typed, value)) return [];
    const label = rules?.name ?? name;
    if (value !== undefined) return `The node stored ${label} as ${quote(value)} instead of ${quote(typed)}.`;
    return `The node did not store ${label} ${quote(typed)}.`;
  });
};

const VALUE_CHARACTERS = 80;

const quote = (value: Json): string => `“${shortened(shownValue(value).text, VALUE_CHARACTERS)}”`;
