import type { Json } from "@concordat/json";
import { parseUuid } from "@concordat/replica";
import { foreignKeysIn, type KeyedRow, keyText, targetKeyIn } from "./foreign-key.js";
import type { ImportRequest } from "./import-request.js";

/**
 * Returns a function that lists the rows of a file that a row may refer to. The function does not know the schema, so
 * it ignores the types of keys and the case of UUIDs, and may list too many rows.
 */
export const referredRows = <Row extends KeyedRow>(
  rows: readonly Row[],
  { kind, references = [], decimal }: Pick<ImportRequest, "kind" | "references" | "decimal">,
): ((row: Row) => Row[]) => {
  const finders = references.map((reference) => {
    const byKey = new Map<string, Row[]>();
    for (const row of rows) {
      const key = targetKeyIn(kind === undefined ? row.attributes : { ...row.attributes, kind }, reference);
      if (key !== undefined && !byKey.get(looseKey(key))?.push(row)) byKey.set(looseKey(key), [row]);
    }
    return (row: Row) => {
      const keys = foreignKeysIn(row, reference, decimal).flatMap(({ readings }) => readings.flat().map(looseKey));
      return [...new Set(keys)].flatMap((key) => byKey.get(key) ?? []);
    };
  });
  return (row) => finders.flatMap((find) => find(row));
};

const looseKey = (json: Json): string => parseUuid(keyText(json)) ?? keyText(json).normalize();
