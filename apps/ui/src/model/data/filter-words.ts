import type { EntryJson, Json, SchemaJson } from "@concordat/http-api/json";
import { columnsOf, exampleIn, kindIn, labelNameOf, rulesOf, schemaFor } from "./columns.js";
import type { FilterWords } from "./filter-completion.js";
import type { DisplayOf } from "./meant-filter.js";
import { ownValue, shownValue } from "./value.js";

/** The entries that a table has loaded. */
export interface Loaded {
  readonly rows: readonly EntryJson[];
  /** The entries that the rows refer to, by UUID. */
  readonly targets: ReadonlyMap<string, EntryJson | undefined>;
}

const valuesIn = (rows: Loaded["rows"], name: string): readonly Json[] =>
  rows.flatMap(({ attributes }) => [ownValue(attributes, name) ?? []].flat() as Json[]);

const targetsOf = ({ rows, targets }: Loaded, name: string): Loaded["rows"] =>
  valuesIn(rows, name).flatMap((uuid) => targets.get(String(uuid)) ?? []);

/** Infers each attribute's display format from the loaded entries. */
export const observedDisplay =
  (schema: SchemaJson, kind: string | undefined, loaded: Loaded): DisplayOf =>
  (path) => {
    const [example] = [exampleIn(loaded.rows, path) ?? []].flat() as Json[];
    const shown = example === undefined ? undefined : shownValue(example, rulesOf(schemaFor(schema, kind), path));
    if (shown?.type === "time") return { as: "time" };
    const [target] = shown?.type === "reference" ? targetsOf(loaded, path) : [];
    const attribute = target && labelNameOf(target.attributes, schema);
    if (target === undefined || attribute === undefined) return undefined;
    return { as: "name", attribute, isNumber: typeof target.attributes[attribute] === "number" };
  };

/**
 * Returns the autocomplete suggestions for a filter on a kind: the declared attributes, the attributes of the loaded
 * entries, and sample values.
 */
export const filterWords = (schema: SchemaJson, kind: string | undefined, loaded: Loaded): FilterWords => {
  const own = schemaFor(schema, kind);
  const { rows } = loaded;
  const declared = Object.fromEntries(Object.keys(own.attributes).map((name) => [name, ""]));
  return {
    attributes: columnsOf(own, [{ attributes: declared }, ...rows]).map(({ name }) => name),
    valuesOf: (name) => {
      if (name === "@uuid") return rows.map(({ uuid }) => uuid);
      if (name === "@createdAt") return rows.map(({ createdAt }) => createdAt);
      if (name === "@modifiedAt") return rows.map(({ modifiedAt }) => modifiedAt);
      const display = observedDisplay(schema, kind, loaded)(name);
      if (display?.as === "name") return valuesIn(targetsOf(loaded, name), display.attribute);
      // For a timestamp, the date is a more useful suggestion than the exact instant.
      return valuesIn(rows, name).map((value) => (display ? shownValue(value).text.slice(0, 10) : value));
    },
    referredBy: (name) => {
      const rules = rulesOf(own, name);
      if (!rules?.reference) return undefined;
      const referred = targetsOf(loaded, name);
      return filterWords(schema, rules.target ?? kindIn(referred[0]?.attributes ?? {}), { ...loaded, rows: referred });
    },
  };
};
