import type { Value } from "@concordat/crdt";
import { hiddenProperty } from "@concordat/storage/internal";
import { copyOf } from "../api/copy-of.js";
import { keepReadings } from "../api/counter-readings.js";
import type { Attributes, Entry, UnreadAttribute } from "../api/entry.js";
import { type EntryAttribute, type EntryKind, KIND } from "../api/entry-kinds.js";
import { storedValue } from "../api/given-value.js";
import { setOwn } from "../merge-type/visible-value.js";
import { SEVERAL_VALUES } from "./several-values.js";

/**
 * Returns an entry as it is read through a kind, or `undefined` if it is of another kind.
 *
 * If the newest value of an attribute does not match the kind's rules, the newest matching value is used, or else the
 * default or placeholder. Duplicate unique values are not hidden, and are listed as conflicts instead.
 */
export const kindView = (entry: Entry, kind: EntryKind): Entry | undefined => {
  if (!isOfKind(entry, kind)) return undefined;
  const values = valuesOf(entry);
  const newestMatching = SEVERAL_VALUES.get(entry);
  const attributes = keepReadings<Record<string, Value>>(entry.attributes, {});
  let known = Object.hasOwn(values, KIND) ? 1 : 0;
  for (const attribute of kind.attributes.values()) {
    const stored = ownOf(values, attribute.stored);
    const newest = visibleOf(stored, attribute);
    if (newest !== undefined) known += 1;
    else if (stored !== undefined) kind.onMistyped?.(entry.uuid, attribute);
    if (newest === undefined && isWithheld(entry, attribute)) kind.onMistyped?.(entry.uuid, attribute);
    else setVisible(attributes, attribute, visibleOf(newestMatching?.(attribute), attribute) ?? newest);
  }
  const isWhole = known === Object.keys(values).length;
  return { ...entry, attributes, unread: isWhole ? entry.unread : withOthers(entry, values, kind) };
};

/** The merge type in `unread` of a value that a client's server has, but has not sent. */
export const WITHHELD = "x.concordat/withheld";

/** Returns whether a client lacks a stored value. The default would be a wrong value, so reads return none. */
export const isWithheld = ({ unread }: Entry, { stored }: EntryAttribute): boolean =>
  unread[stored]?.merge === WITHHELD;

/**
 * Sets an attribute in a view. If there is no value, the default or placeholder is used. `null` is treated as a value.
 */
export const setVisible = (attributes: Record<string, Value>, attribute: EntryAttribute, value: Value | undefined) => {
  const { absent, name, visible } = attribute;
  const own = value === undefined && absent !== undefined ? visible(copyOf(absent)) : value;
  if (own === undefined) return;
  setOwn(attributes, name, own);
  if (value === undefined && attribute.default === undefined)
    PLACEHOLDERS.set(attributes, [...(PLACEHOLDERS.get(attributes) ?? []), name]);
};

/** Maps a view's `attributes` object to the names of the required attributes that have no readable value. */
const PLACEHOLDERS = hiddenProperty<Attributes, readonly string[]>("placeholders");

/**
 * Returns the written value of an attribute, or its declared default. Unlike `attributes[name]`, it never returns the
 * placeholder for a missing required value, which is only for display.
 */
export const actualValue = (attributes: Attributes, name: string): Value | undefined =>
  PLACEHOLDERS.get(attributes)?.includes(name) ? undefined : ownOf(attributes, name);

/** Returns the attributes of a view that have a written value or a declared default. */
export const withoutPlaceholders = (attributes: Attributes): Attributes => {
  const placeholders = PLACEHOLDERS.get(attributes);
  if (placeholders === undefined) return attributes;
  return Object.fromEntries(Object.entries(attributes).filter(([name]) => !placeholders.includes(name)));
};

/** Returns an entry as it appears in query results, or `undefined` if it is not of the queried kind. */
export const listedView = (entry: Entry | undefined, of: EntryKind | undefined): Entry | undefined => {
  const view = entry && of ? kindView(entry, of) : entry;
  return view && of ? Object.assign(view, { included: {} }) : view;
};

export const isOfKind = (entry: Entry, kind: EntryKind): boolean => isNamed(kind, ownOf(valuesOf(entry), KIND));

/** Returns whether an entry whose `kind` attribute has the value `named` belongs to this kind. */
export const isNamed = ({ isUnnamed, name }: EntryKind, named: Value | undefined): boolean =>
  named === undefined ? isUnnamed : named === name;

/** Returns the stored value of an attribute, or `undefined` if there is none that matches the attribute's rules. */
export const acceptedOf = (entry: Entry, attribute: EntryAttribute): Value | undefined =>
  visibleOf(SEVERAL_VALUES.get(entry)?.(attribute), attribute) ??
  visibleOf(ownOf(valuesOf(entry), attribute.stored), attribute);

/** Returns all values of an entry, including the hidden ones. */
const valuesOf = ({ attributes, hiddenValues }: Entry): Attributes => {
  if (hiddenValues === undefined) return attributes;
  const values: Record<string, Value> = { ...attributes };
  for (const [name, value] of Object.entries(hiddenValues)) {
    const others = ownOf(attributes, name);
    setOwn(values, name, Array.isArray(others) && Array.isArray(value) ? [...others, ...value] : value);
  }
  return values;
};

export const ownOf = (values: Attributes, name: string): Value | undefined =>
  Object.hasOwn(values, name) ? values[name] : undefined;

/** Converts a value for the application, or returns `undefined` if it does not match the attribute's type. */
export const visibleOf = (value: Value | undefined, { visible }: EntryAttribute): Value | undefined =>
  value === undefined ? undefined : visible(storedValue(value));

const PLAIN_VALUE = "x.concordat/value";

export const unreadValue = (value: Value): UnreadAttribute => ({ merge: PLAIN_VALUE, versions: [value] });

/** Returns the values that an untyped read returns and a view omits, by their stored names. */
export const unreadValuesOf = ({ unread = {} }: Entry): ReadonlyMap<string, Value | undefined> =>
  new Map(
    Object.entries(unread).flatMap(([name, { merge, versions }]) =>
      merge === PLAIN_VALUE ? [[name, versions[0]]] : [],
    ),
  );

/** Returns `unread`, extended with the attributes that the kind does not declare or whose values it rejects. */
const withOthers = ({ unread }: Entry, values: Attributes, kind: EntryKind): Entry["unread"] => {
  const all: Record<string, UnreadAttribute> = { ...unread };
  for (const [name, value] of Object.entries(values)) {
    const attribute = kind.byStored.get(name);
    if (name === KIND || (attribute && visibleOf(value, attribute) !== undefined)) continue;
    setOwn(all, name, unreadValue(value));
  }
  return all;
};
