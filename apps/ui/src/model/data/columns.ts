import type { AttributeRulesJson, EntryJson, Json, JsonObject, SchemaJson } from "@concordat/http-api/json";
import { ownValue, shownValue, UUID } from "./value.js";

export interface Column {
  readonly name: string;
  readonly rules: AttributeRulesJson | undefined;
}

/** The name of the attribute that holds an entry's kind. */
export const KIND = "kind";

export const kindIn = (attributes: JsonObject): string | undefined => {
  const kind = ownValue(attributes, KIND);
  return typeof kind === "string" ? kind : undefined;
};

/**
 * Returns the schema for entries of a kind. If `kind` is undefined, combines the schemas of all kinds, without
 * `ordered`, `required`, `initial` and `belongs`, which apply only within a kind.
 */
export const schemaFor = ({ attributes, kinds = {} }: SchemaJson, kind: string | undefined): SchemaJson => {
  if (kind !== undefined) return { attributes: { ...attributes, ...(Object.hasOwn(kinds, kind) && kinds[kind]) } };
  const ofKinds = Object.values(kinds).flatMap((own) =>
    Object.entries(own).map(
      ([name, { ordered: _, required: __, initial: ___, belongs: ____, ...rules }]) => [name, rules] as const,
    ),
  );
  return { attributes: { ...Object.fromEntries(ofKinds), ...attributes } };
};

/** Returns an attribute's rules, or `undefined` if the schema does not declare the attribute. */
export const rulesOf = ({ attributes }: SchemaJson, name: string): AttributeRulesJson | undefined =>
  Object.hasOwn(attributes, name) ? attributes[name] : undefined;

/**
 * Returns a column for each attribute that the entries have: declared attributes in schema order, then the rest by
 * name.
 */
export const columnsOf = (schema: SchemaJson, entries: readonly Pick<EntryJson, "attributes">[]): readonly Column[] => {
  const present = new Set(entries.flatMap(({ attributes }) => Object.keys(attributes)));
  const declared = Object.keys(schema.attributes).filter((name) => present.delete(name));
  return [...declared, ...[...present].sort()].map((name) => ({ name, rules: rulesOf(schema, name) }));
};

/** Returns the first value of an attribute among the entries, as a sample of its type. */
export const exampleIn = (entries: readonly Pick<EntryJson, "attributes">[], name: string): Json | undefined =>
  entries.map(({ attributes }) => ownValue(attributes, name)).find((value) => value !== undefined);

/** Orders the attributes of one entry for its page and its form: its name first, and its kind last. */
export const nameFirst = (columns: readonly Column[]): readonly Column[] => {
  const naming = NAMES.find((name) => columns.some((column) => column.name === name));
  const rank = ({ name }: Column): number => (name === naming ? -1 : name === KIND ? 1 : 0);
  return columns.toSorted((one, other) => rank(one) - rank(other));
};

const NAMES = ["name", "title", "label", "subject", "number", "key", "email", "id"];

/**
 * Returns a display name for an entry: its name, its title or another text attribute. Falls back to the start of its
 * UUID.
 */
export const labelOf = ({ uuid, attributes }: Pick<EntryJson, "uuid" | "attributes">, schema?: SchemaJson): string => {
  const name = labelNameOf(attributes, schema);
  return name === undefined ? shortUuid(uuid) : shortened(String(attributes[name]), 60);
};

export const shortUuid = (uuid: string): string => uuid.slice(0, 8);

/** Returns the name of the attribute that `labelOf` displays. */
export const labelNameOf = (attributes: JsonObject, schema?: SchemaJson): string | undefined => {
  const names = [...NAMES, ...Object.keys(schema?.attributes ?? {}), ...Object.keys(attributes)];
  return names.find((one) => one !== KIND && one !== "area" && isLabel(attributes, one));
};

const isLabel = (attributes: JsonObject, name: string): boolean => {
  const value = Object.hasOwn(attributes, name) ? attributes[name] : undefined;
  if (typeof value === "number") return NAMES.includes(name);
  return typeof value === "string" && value.trim() !== "" && shownValue(value).type === "text" && !UUID.test(value);
};

export const shortened = (text: string, length: number): string =>
  text.length <= length ? text : `${text.slice(0, length - 1).replace(/[\ud800-\udbff]$/, "")}…`;
