import type { Json } from "@concordat/http-api/json";
import type { ColumnPlan, PlannedBytes, TablePlan } from "@concordat/import";
import { EXAMPLES_MAX, quoted, type SentRows, shortened } from "@concordat/import";
import { formatCount, formatEntries } from "@concordat/system";
import { formatTable } from "../terminal/table.js";

/** Describes an import plan in at most one screen of text. */
export const planLines = (file: string, { plan, encoding }: PlannedBytes): readonly string[] => {
  const [name, code] = [file === "-" ? "stdin" : file, encoding.toUpperCase()];
  if (plan.kind === "table") return tableLines(`${name}: a table in ${code}`, plan);
  const format = plan.kind === "ldif" ? "LDIF" : plan.layout === "lines" ? "JSON, one entry a line" : "JSON";
  const [list, member] = plan.kind === "json" ? plan.rows : [];
  const where = list === undefined ? "" : `, the list in ${list}${member === undefined ? "" : `, of each ${member}`}`;
  return [`${name}: ${format}, in ${code}${where}; an entry with a uuid replaces the one that has it`];
};

const COLUMNS_MAX = 12;
const SEPARATORS: Readonly<Record<string, string>> = { ";": "semicolons", ",": "commas", "\t": "tabs", "|": "bars" };

const tableLines = (subject: string, { separator, columns, decimal, linesAbove, hasUuids, notes }: TablePlan) => {
  const above = linesAbove > 1 ? `, the first row in line ${formatCount(linesAbove + 1)}` : "";
  const sign = decimal === undefined ? "" : `, with a decimal ${decimal}`;
  return [
    `${subject}, ${columns.length} columns between ${SEPARATORS[separator] ?? JSON.stringify(separator)}${sign}${above}:`,
    ...formatTable(columns.slice(0, COLUMNS_MAX).map((one) => ["", one.name, typeWords(one), quoted(one.sample)])),
    ...(columns.length > COLUMNS_MAX ? [`  and ${formatCount(columns.length - COLUMNS_MAX)} more`] : []),
    hasUuids
      ? "each row changes only these attributes of its entry, or creates it; an empty cell removes the value"
      : "each row is an entry; an empty cell gives no attribute",
    ...notes.map((note) => `concordat: ${note}`),
  ];
};

const typeWords = ({ use, type, isSet, path }: ColumnPlan): string => {
  if (use !== "attribute") return { uuid: "the entry", mark: "what the row had", nothing: "left out" }[use];
  const [attribute, ...members] = path;
  const place = members.length === 0 ? "" : `, ${members.join(".")} in ${attribute}`;
  return `${isSet ? "a set" : type === "boolean" ? "true or false" : (type ?? "as written")}${place}`;
};

/** Summarises what an import did, or what it would do if `isPlan` is set, with one line per topic. */
export const reportLines = (sent: SentRows, isPlan = false): readonly string[] => {
  const { counts, examples, imported, doubled, withUnread, badRow, key = "uuid" } = sent;
  const { created, changed, same, kept, deleted } = counts;
  const were = (count: number): string => `${formatEntries(count)} ${count === 1 ? "was" : "were"}`;
  const some = Object.entries({ new: created, changed, equal: same }).flatMap(([what, count]) =>
    count > 0 ? `${formatCount(count)} ${what}` : [],
  );
  return [
    sent.key !== undefined && created < imported && `a row is the entry with its ${key}`,
    same === imported && same > 0 && `${were(same)} there already, and nothing changed`,
    same < imported && (created < imported || isPlan) && some.join(", "),
    ...(isPlan ? examples.edits : []).map(
      ({ operation, name, here, file }) => `line ${formatCount(operation)}: ${name} ${shown(here)} → ${shown(file)}`,
    ),
    sent.lines.givenAgain.length > 0 &&
      `another entry had the ${key} before (${linesOf(sent.lines.givenAgain)}): such a row is a new one`,
    kept > 0 &&
      `${were(kept)} changed here since: that stays${sent.rows.exported > 0 ? ", unless with --replace" : ""}`,
    deleted > 0 &&
      `${were(deleted)} deleted here since (${linesOf(sent.lines.deleted)}): --replace brings back what the file has`,
    ...examples.contested.map(
      ({ operation, name, here, file, isSpoilt }) =>
        `line ${formatCount(operation)}: ${name} stays ${named(here)}, as ${isSpoilt ? "a program seems to have damaged the file's" : "it was changed here, too; the file has"} ${named(file)}`,
    ),
    examples.contested.length > 0 && "--replace takes all that the file has, also where only others have changed it",
    isPlan && badRow?.line && `line ${formatCount(badRow.line)} ${badRow.message}: the import would stop there`,
    withUnread > 0 &&
      `${formatEntries(withUnread)} had attributes of merge kinds that are not known here ("unread"): these were not imported, and stay where an entry has them already`,
    doubled.count > 0 &&
      `${formatCount(doubled.count)} ${doubled.count === 1 ? "line has" : "lines have"} the ${key} of an earlier line, and replaced its entry; the first is line ${formatCount(doubled.firstLine)}: give each entry a ${key} of its own, or none`,
  ].filter((line): line is string => Boolean(line));
};

const linesOf = (lines: readonly number[]): string =>
  `line${lines.length > 1 ? "s" : ""} ${lines.map((line, at) => (at < EXAMPLES_MAX ? formatCount(line) : "…")).join(", ")}`;

const named = (json: Json): string => (typeof json === "string" ? quoted(json) : shown(json));

const shown = (json: Json): string =>
  shortened(typeof json === "string" ? json : json === null ? "empty" : JSON.stringify(json));
