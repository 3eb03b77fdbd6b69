import { parseUuid } from "@concordat/crdt";
import { isDate, textOfDate } from "../api/date-value.js";
import type { Entry } from "../api/entry.js";
import { type EntryKind, KIND, kindNamed } from "../api/entry-kinds.js";
import { type AttributeSchema, rulesOf } from "../api/schema.js";
import type { Constraints } from "../database/constraint-index.js";
import { actualValue, kindView, ownOf, unreadValuesOf } from "../view/kind-view.js";
import { foldedForms } from "./folded-text.js";

/*
 * A search reads an entry as one line of folded text, and a text index is a list of such lines. A line consists of
 * fields, a field of values, and a value of words. Each field starts with a control character, its mark. The fields with
 * the mark `FIELD` are identified by their position. Any other mark is a hash of an attribute's name.
 */

/** Stored lines carry this number. Increase it whenever the same entry gets another line. */
export const TEXT_VERSION = 1;

export const FIELD = 0x1e;
/** The mark of the area, where that attribute has no position. */
export const AREA_FIELD = 0x1d;
/** Separates the values of a field. */
export const NEXT_VALUE = 0x1f;

/** Returns the mark for a name. The marks avoid the tab and the line break, which stores use. */
export const markOf = (name: string): number => {
  let hash = 0;
  for (let at = 0; at < name.length; at += 1) hash = (31 * hash + name.charCodeAt(at)) % 26;
  return hash + (hash < 8 ? 1 : 3);
};

/** What decides how an attribute is searched, other than the attribute's own declaration in a kind. */
export interface SearchScope {
  readonly constraints: Pick<Constraints, "declared" | "schema">;
  /** The stored name of the area, unless a kind declares its own. */
  readonly areaAttribute: string;
}

export const areaOf = (kind: EntryKind | undefined, { areaAttribute }: SearchScope): string =>
  kind?.fixedAttribute ?? areaAttribute;

/** Returns the kind of an untyped entry. */
export const kindOfEntry = ({ attributes }: Pick<Entry, "attributes">, { constraints }: SearchScope) =>
  kindNamed(constraints.declared, ownOf(attributes, KIND));

export type SearchedRules = Pick<AttributeSchema, "merge" | "type">;

/** Returns the field for a value. It has the keys of a map and the name of a file, but not the names of members. */
export const fieldOf = (value: unknown, rules: SearchedRules | undefined, mark = FIELD): string => {
  let searched = value;
  if (rules?.type === "file") searched = Object(value).name;
  else if (rules?.merge === "map" && typeof value === "object" && value !== null) searched = Object.entries(value);
  return String.fromCharCode(mark) + textOf(searched);
};

const SEPARATOR = /* @__PURE__ */ String.fromCharCode(NEXT_VALUE);

const textOf = (value: unknown): string => {
  if (typeof value === "string") return parseUuid(value) === undefined ? foldedForms(value).join(SEPARATOR) : "";
  if (typeof value === "number" || typeof value === "bigint") return textOf(String(value));
  if (typeof value !== "object" || value === null || ArrayBuffer.isView(value)) return "";
  return isDate(value) ? textOf(textOfDate(value)) : Object.values(value).map(textOf).filter(Boolean).join(SEPARATOR);
};

/**
 * Returns the line of an entry in the index of its kind. Each declared attribute has a position. If the entry has
 * values that only filters see, each attribute has a second position for a value of the wrong type, and the undeclared
 * attributes follow.
 *
 * @param view the entry as it is read through `kind`.
 */
export const lineInKind = (view: Entry, kind: EntryKind, scope: SearchScope): string => {
  let line = "";
  for (const { name, rules } of kind.attributes.values()) line += fieldOf(actualValue(view.attributes, name), rules);
  if (view.unread === undefined) return line;
  const unread = unreadValuesOf(view);
  for (const { rules, stored } of kind.attributes.values()) line += fieldOf(unread.get(stored), rules);
  for (const [name, value] of unread) {
    const mark = name === areaOf(kind, scope) ? AREA_FIELD : markOf(name);
    if (!kind.byStored.has(name)) line += fieldOf(value, rulesOf(scope.constraints.schema, name), mark);
  }
  return line;
};

/**
 * Returns the line of an untyped entry in the index of all entries. It has the stored values and the defaults, each
 * under the stored name and the declared name.
 */
export const lineAmongAll = (entry: Entry, scope: SearchScope): string => {
  const kind = kindOfEntry(entry, scope);
  const typed = (kind && kindView(entry, kind)?.attributes) ?? {};
  const fields = new Set<string>();
  for (const stored of new Set([...Object.keys(entry.attributes), ...(kind?.byStored.keys() ?? [])])) {
    if (stored === KIND) continue;
    const attribute = kind?.byStored.get(stored);
    const rules = attribute?.rules ?? rulesOf(scope.constraints.schema, stored);
    const marks = stored === areaOf(kind, scope) ? [AREA_FIELD] : [stored, attribute?.name ?? stored].map(markOf);
    for (const value of new Set([ownOf(entry.attributes, stored), attribute && actualValue(typed, attribute.name)]))
      if (value !== undefined) for (const mark of new Set(marks)) fields.add(fieldOf(value, rules, mark));
  }
  return [...fields].filter(({ length }) => length > 1).join("");
};
