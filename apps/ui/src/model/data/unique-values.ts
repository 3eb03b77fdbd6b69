import type { JsonObject, SchemaJson } from "@concordat/http-api/json";
import { kindIn, rulesOf, schemaFor } from "./columns.js";
import { listed } from "./decision.js";

/** Returns the unique attributes for which an entry has a value. */
export const listUniqueNames = (schema: SchemaJson, attributes: JsonObject): readonly string[] => {
  const own = schemaFor(schema, kindIn(attributes));
  return Object.keys(attributes).filter((name) => rulesOf(own, name)?.unique || rulesOf(own, name)?.uniqueWith);
};

/** Returns the sentences that say what becomes of an entry's unique values in a copy that has another `changed`. */
export const describeUniqueCopy = (schema: SchemaJson, attributes: JsonObject, changed: string): readonly string[] => {
  const own = schemaFor(schema, kindIn(attributes));
  const taken = listUniqueNames(schema, attributes).filter(
    (name) => name !== changed && !rulesOf(own, name)?.uniqueWith?.includes(changed),
  );
  const kept = taken.filter((name) => rulesOf(own, name)?.required);
  const dropped = taken.filter((name) => !kept.includes(name));
  return [
    ...(dropped.length > 0 ? [`The copy gets no ${listed(dropped)}, which must be unique.`] : []),
    ...(kept.length > 0 ? [`The copy repeats the unique ${listed(kept)}, which becomes a new conflict.`] : []),
  ];
};
