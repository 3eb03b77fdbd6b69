import { quoted } from "../cell/cell.js";
import type { ColumnReference } from "../write/import-request.js";
import { UnclearFile } from "./import-options.js";

/**
 * Parses the `--reference` options. Throws `UnclearFile` if an option is malformed.
 *
 * @param nameOf returns the exact name of a column that the user has named
 */
export const parseReferences = (
  options: readonly string[] | undefined,
  nameOf: (column: string) => string,
): readonly ColumnReference[] => {
  const references = (options ?? []).map((option) => {
    const [, column, kind, attribute] = /^(.+)=([^.]+)\.(.+)$/.exec(option) ?? [];
    if (column && kind && attribute) return { column: nameOf(column), kind, attribute };
    throw new UnclearFile(
      `the option --reference ${quoted(option)} is not of the form COLUMN=KIND.ATTRIBUTE`,
      "Name the kind and the attribute that the column refers to, as in --reference buyer=customer.number.",
    );
  });
  const twice = references.find(({ column }, at) => references.findIndex((one) => one.column === column) < at);
  if (twice)
    throw new UnclearFile(`--reference names the column ${quoted(twice.column)} twice`, "Remove one of the options.");
  return references;
};
