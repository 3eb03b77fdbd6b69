import type { Value } from "@concordat/crdt";
import type { Attributes, Entry } from "../api/entry.js";
import type { EntryAttribute, EntryKind } from "../api/entry-kinds.js";
import { isRecord } from "../api/is-record.js";
import { elementsOf } from "../constraint/indexed-values.js";
import type { Constraints } from "../database/constraint-index.js";
import { setOwn } from "../merge-type/visible-value.js";
import { actualValue, isOfKind, kindView, ownOf } from "../view/kind-view.js";

/** Looks up a kind's attribute by its declared name, and falls back to its stored name. */
export const attributeNamed = (kind: EntryKind | undefined, name: string): EntryAttribute | undefined =>
  kind?.attributes.get(name) ?? kind?.byStored.get(name);

/** Returns the underlying untyped entry of a view that a `FilteredQuery` has read. */
export const untypedEntry = (view: Entry & { readonly untyped?: Entry }): Entry => view.untyped ?? view;

export const kindsOf = ({ declared }: Constraints): readonly EntryKind[] => [...declared.byName.values()];

export const kindOfView = (entry: Entry, kinds: readonly EntryKind[]): EntryKind | undefined =>
  kinds.find((kind) => isOfKind(entry, kind));

/**
 * Returns the values of an untyped entry as filters see them. Each attribute that the entry's kind declares appears
 * under both its declared name and its stored name. The attribute has the value that a typed read would return, which
 * may be a default. All other stored values stay visible.
 *
 * @param typed the typed view of the entry, if the caller already has it.
 */
export const filterView = (entry: Entry, kind: EntryKind | undefined, typed?: Entry): Attributes => {
  if (kind === undefined) return entry.attributes;
  const { attributes } = typed ?? (kindView(entry, kind) as Entry);
  const values: Record<string, Value> = { ...entry.attributes };
  for (const { name, stored } of kind.attributes.values()) {
    const read = actualValue(attributes, name);
    const value = read === undefined ? ownOf(entry.attributes, stored) : read;
    if (value !== undefined) setOwn(values, name, value);
    else if (name !== stored) delete values[name];
    if (value !== undefined && !kind.attributes.has(stored)) setOwn(values, stored, value);
  }
  return values;
};

/**
 * Returns the value that a name refers to in filters, sort orders and totals. A dotted name is a path into maps and
 * objects, unless an attribute or a key has that exact name. If the path matches several values, they are returned as
 * an array.
 */
export const valueNamed = (container: Attributes, name: string): Value | undefined => {
  if (Object.hasOwn(container, name)) return container[name];
  const found: Value[] = [];
  for (let dot = name.indexOf("."); dot >= 0; dot = name.indexOf(".", dot + 1)) {
    const outer = ownOf(container, name.slice(0, dot));
    for (const element of outer === undefined ? [] : elementsOf(outer)) {
      const value = isRecord(element) ? valueNamed(element as Attributes, name.slice(dot + 1)) : undefined;
      if (value !== undefined) found.push(value);
    }
  }
  return found.length > 1 ? found.flat() : found[0];
};

/**
 * Returns the attributes that a dotted name could refer to. Each dot is either part of an attribute's name or a path
 * separator.
 */
export const attributesOfName = (name: string): string[] =>
  name.split(".").map((_, at, parts) => parts.slice(0, at + 1).join("."));

/**
 * Returns the query attribute that corresponds to the filter name `name`. Both have the same values, except in entries
 * that violate the schema. Returns `undefined` if there is no such attribute, in which case no index can be used for
 * the name.
 *
 * @param of the kind that is queried. Without a kind, a query reads the stored values and applies no defaults.
 */
export const queriedAttribute = (
  constraints: Constraints,
  of: EntryKind | undefined,
  name: string,
): string | undefined => {
  if (name.includes(".")) return undefined;
  if (of) return attributeNamed(of, name)?.name;
  const mayBeHidden = constraints.hiding.includes(name);
  const isAsStored = (kind: EntryKind): boolean => {
    const attribute = attributeNamed(kind, name);
    return attribute === undefined || (attribute.stored === name && attribute.default === undefined && !mayBeHidden);
  };
  return kindsOf(constraints).every(isAsStored) ? name : undefined;
};

/** Whether a name holds instants (`date`), calendar days (`day`), or neither. */
export type TimeType = "date" | "day" | undefined;

/** Returns the time type that the entries of `kind` declare for `name`, or for the map that contains it. */
export const timeTypeOf = ({ schema }: Constraints, kind: EntryKind | undefined, name: string): TimeType => {
  for (const own of attributesOfName(name)) {
    const rules = attributeNamed(kind, own)?.rules;
    if (rules?.format) return rules.format;
    if ((rules?.type ?? schema[own]?.type) === "date") return "date";
  }
  return undefined;
};
