import type { AttributeRulesJson, EntryJson, Json, JsonObject, SchemaJson } from "@concordat/http-api/json";
import { NAME_ATTRIBUTES, nameAttributeOf, shortUuid } from "@concordat/http-api/names";
import { ownValue } from "./value.js";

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
 * `ordered`, `required`, `initial`, `default`, `belongs` and `fixed`, which apply only within a kind.
 */
export const schemaFor = ({ attributes, kinds = {} }: SchemaJson, kind: string | undefined): SchemaJson => {
  const ofKind = kind !== undefined && Object.hasOwn(kinds, kind) ? kinds[kind] : {};
  // The kind's own attributes come first, and their settings take precedence.
  if (kind !== undefined) return { attributes: { ...ofKind, ...attributes, ...ofKind } };
  const ofKinds = Object.values(kinds).flatMap((own) =>
    Object.entries(own).map(([name, all]) => {
      const {
        ordered: _ordered,
        required: _required,
        initial: _initial,
        default: _default,
        belongs: _belongs,
        fixed: _fixed,
        ...rules
      } = all;
      return [name, rules] as const;
    }),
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

/**
 * Returns the columns for a kind: every attribute that the schema declares for the kind, even if no entry has a value,
 * plus any other attributes that the entries have.
 */
export const columnsFor = (
  schema: SchemaJson,
  kind: string | undefined,
  entries: readonly Pick<EntryJson, "attributes">[],
): readonly Column[] => {
  const own = schemaFor(schema, kind);
  const declared = Object.keys((kind === undefined ? schema : own).attributes);
  const columns = columnsOf(own, [...entries, { attributes: Object.fromEntries(declared.map((name) => [name, ""])) }]);
  if (kind === undefined) return columns;
  // An attribute that is declared for all kinds is often meant for only some of them, so its column comes last until an
  // entry uses it.
  const ofKind = schemaFor({ ...schema, attributes: {} }, kind);
  const isUnused = ({ name }: Column): boolean => !rulesOf(ofKind, name) && exampleIn(entries, name) === undefined;
  return columns.toSorted((one, other) => Number(isUnused(one)) - Number(isUnused(other)));
};

/** Returns the first value of an attribute among the entries, as a sample of its type. */
export const exampleIn = (entries: readonly Pick<EntryJson, "attributes">[], name: string): Json | undefined =>
  entries.map(({ attributes }) => ownValue(attributes, name)).find((value) => value !== undefined);

/**
 * Sorts an entry's attributes for its page and its form. The attributes keep their declared order, with the kind last.
 * If the attribute that contains the entry's name is not declared, that attribute comes first.
 */
export const nameFirst = (columns: readonly Column[]): readonly Column[] => {
  const naming = NAME_ATTRIBUTES.find((name) => columns.some((column) => column.name === name));
  const rank = ({ name, rules }: Column): number => (name === naming && !rules ? -1 : name === KIND ? 1 : 0);
  return columns.toSorted((one, other) => rank(one) - rank(other));
};

/**
 * Returns a display name for an entry: its name, its title or another text attribute. Falls back to the start of its
 * UUID. A hidden value can still serve as the label.
 */
export const labelOf = (
  { uuid, attributes, hiddenValues }: Pick<EntryJson, "uuid" | "attributes" | "hiddenValues">,
  schema?: SchemaJson,
): string => {
  const values = { ...hiddenValues, ...attributes };
  const name = labelNameOf(values, schema);
  return name === undefined ? shortUuid(uuid) : shortened(String(values[name]), 60);
};

/** Returns the name of the attribute that `labelOf` displays. */
export const labelNameOf = (attributes: JsonObject, schema?: SchemaJson): string | undefined =>
  nameAttributeOf(attributes, schema && schemaFor(schema, kindIn(attributes)).attributes);

/** Returns the attribute that provides the label for a kind's entries, based on the kind's schema alone. */
export const declaredNameOf = ({ attributes }: SchemaJson): string | undefined => {
  const samples = Object.entries(attributes).flatMap<readonly [string, Json]>(
    ([name, { merge, type, format, reference }]) => {
      if (merge !== "register" || reference || format !== undefined) return [];
      if (type === "integer" || type === "number") return [[name, 1] as const];
      return type === "string" || (type === undefined && NAME_ATTRIBUTES.includes(name)) ? [[name, name] as const] : [];
    },
  );
  return nameAttributeOf(Object.fromEntries(samples), attributes);
};

export const shortened = (text: string, length: number): string =>
  text.length <= length ? text : `${text.slice(0, length - 1).replace(/[\ud800-\udbff]$/, "")}…`;
