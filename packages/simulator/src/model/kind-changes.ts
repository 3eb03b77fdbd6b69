import {
  type AttributeChange,
  type AttributeChanges,
  type Entry,
  type Kinds,
  REMOVE,
  type Schema,
} from "@concordat/replica";

type Kind = Kinds[string];

/** The types whose values are stored exactly as they are given. */
const UNCONVERTED_TYPES: readonly unknown[] = [undefined, "string", "integer", "number", "boolean"];

/** Returns the merge type of each attribute of a kind, by its stored name. */
export const storedSchemaOf = (kind: Kind): Schema =>
  Object.fromEntries(Object.entries(kind).map(([name, { stored = name, merge }]) => [stored, merge ? { merge } : {}]));

/**
 * Returns the stored names of the attributes whose defaults lose to every other write, if an entry is created with
 * `given`. A unique default competes like a given value.
 */
export const defaultedNamesOf = (kind: Kind, given: AttributeChanges): string[] =>
  Object.entries(kind).flatMap(([name, { stored = name, default: absent, unique, uniqueWith }]) =>
    absent === undefined || given[name] !== undefined || unique || uniqueWith ? [] : stored,
  );

interface KindWrite {
  /** The entry with its stored names, or `undefined` if the write has created the entry. */
  readonly before: Entry | undefined;
  readonly after: Entry;
  readonly isPut?: boolean | undefined;
}

/**
 * Translates a write through a kind to the changes that the write should make to the stored attributes. The model uses
 * the given values. It reads a value from `after` only if the schema may convert that value or supplies it.
 */
export const storedChangesOf = (
  kind: Kind,
  given: AttributeChanges,
  { before, after, isPut }: KindWrite,
): AttributeChanges => {
  const changes: Record<string, AttributeChange> = before ? {} : { ...after.attributes };
  for (const [name, { stored = name, type, default: absent }] of Object.entries(kind)) {
    const isMissing = before !== undefined && !Object.hasOwn(before.attributes, stored);
    if (!Object.hasOwn(given, name)) {
      if (isPut && before && !isMissing) changes[stored] = REMOVE;
    } else if (!UNCONVERTED_TYPES.includes(type)) changes[stored] = after.attributes[stored] ?? REMOVE;
    // A put does not store a default in an attribute that has no value.
    else if (!(isPut && isMissing && JSON.stringify(given[name]) === JSON.stringify(absent)))
      changes[stored] = given[name] ?? REMOVE;
  }
  return changes;
};
