import { expectNoOtherText, expectNoYaml } from "./foreign-format.js";
import { type ImportOptions, type Schema, UnclearFile } from "./import-options.js";
import { type JsonPlan, planJson } from "./json-plan.js";
import { jsonRows } from "./json-rows.js";
import { type LdifPlan, ldifRows, planLdif } from "./ldif.js";
import type { Row } from "./row.js";
import { isSingleColumn } from "./table-layout.js";
import { planTable, type TablePlan } from "./table-plan.js";
import { tableRows } from "./table-rows.js";

/** Describes exactly how a file will be read. */
export type ImportPlan = JsonPlan | LdifPlan | TablePlan;

/**
 * Decides how to read a file. This function is pure: the same arguments always produce the same plan.
 *
 * @param head the beginning of the text
 * @param isWhole whether `head` is the entire text
 * @param storedTexts the CSV columns whose values in the database are strings
 * @throws UnclearFile if the format is unsupported or ambiguous
 */
export const planImport = (
  head: string,
  isWhole: boolean,
  options: ImportOptions,
  schema: Schema,
  storedTexts: readonly string[] = [],
): ImportPlan => {
  const isTable = options.separator !== undefined || options.columns !== undefined;
  if (options.rows !== undefined || (!isTable && /^\s*(?:\[\s*[[{\]]|\{|$)/.test(head)))
    return planJson(head, isWhole, options);
  // Fall back to JSON Lines, because the JSON Lines reader gives the most useful error for a malformed line.
  const lines: JsonPlan = { kind: "json", layout: "lines", isBare: options.bare ?? false, rows: [] };
  if (!isTable) {
    const ldif = planLdif(head, schema);
    if (ldif) return ldif;
    expectNoOtherText(head);
    if (/^\s*(?:\{\s*"|\[\s*\{)/m.test(head)) return lines;
  }
  // Drop the last line, which may be truncated.
  const wholeLines = isWhole ? head : head.slice(0, head.lastIndexOf("\n") + 1 || head.lastIndexOf("\r") + 1);
  const table = planTable(wholeLines, options, schema, storedTexts);
  if (table) return table;
  expectNoOtherText(head);
  expectNoYaml(head);
  if (!head.trimEnd().includes("\n")) return lines;
  const column =
    isSingleColumn(wholeLines, options) && planTable(wholeLines, { ...options, separator: "," }, schema, storedTexts);
  if (column) return column;
  throw new UnclearFile(
    "no columns separated by commas, semicolons, tabs or vertical bars were found",
    "Specify the separator, as in --separator ^. For a file with a single column, use --separator ,",
  );
};

/** Reads the rows of a file according to `plan`. Throws a `TextError` at the first row that cannot be read. */
export const rowsOf = (text: AsyncIterable<string>, plan: ImportPlan): AsyncIterable<Row> => {
  if (plan.kind === "table") return tableRows(text, plan);
  return plan.kind === "ldif" ? ldifRows(text, plan) : jsonRows(text, plan);
};
