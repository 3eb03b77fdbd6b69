import { Problem } from "@concordat/json";
import { compositeKeysOf, type EntryRules } from "./entry-rules.js";
import { type ImportRequest, type ImportRow, keyColumnsOf } from "./import-request.js";
import type { RowKey } from "./row-key.js";

/**
 * Returns the columns of a file's key. The key is `--key`, or else the only unique attribute among the columns, or else
 * the `dn` of an LDIF file. It never depends on the entries.
 *
 * @param rows the first rows of the file
 * @throws Problem `invalid_body` if several columns are unique
 */
export const chooseKey = (rules: EntryRules, request: ImportRequest, rows: readonly ImportRow[]): readonly string[] => {
  if (request.key !== undefined || request.restarts) return keyColumnsOf(request);
  const listed = rows.filter(({ isDerived }) => isDerived);
  const uniqueIn = (row: ImportRow): string[] => {
    const { attributes } = row;
    const schema = rules.ofRow({
      ...row,
      attributes: request.kind ? { ...attributes, kind: request.kind } : attributes,
    });
    const isScalar = (name: string): boolean => attributes[name] === null || typeof attributes[name] !== "object";
    return Object.keys(attributes).filter((name) => schema[name]?.unique && isScalar(name));
  };
  const unique = [...new Set(listed.flatMap(uniqueIn))];
  if (unique.length > 1)
    throw new Problem("invalid_body", `The columns ${unique.join(" and ")} are unique, so each could be the key.`, {
      members: { operation: listed[0]?.line ?? 1 },
    });
  return keyColumnsOf({ key: unique[0] ?? findDnName(rows) });
};

/** Returns the name under which the rows of an LDIF file have their `dn`, unless those rows have UUIDs. */
export const findDnName = (rows: readonly ImportRow[]): string | undefined =>
  Object.keys(rows.find(({ isComplete }) => isComplete)?.attributes ?? {}).find((name) => name.toLowerCase() === "dn");

/** Returns the columns of a composite key that the schema declares for a row without a key. */
export const suggestKey = (
  rules: EntryRules,
  key: RowKey,
  row: ImportRow | undefined,
): readonly string[] | undefined =>
  row?.isDerived && key.column === undefined
    ? compositeKeysOf(rules.of(row.attributes))
        .map((parts) => parts.filter((name) => !(key.hasAreas && name === key.areaAttribute)))
        .find((parts) => parts.every((name) => Object.hasOwn(row.attributes, name)))
    : undefined;
