import type { Command } from "@commander-js/extra-typings";
import { type EntryJson, parseSortKeys } from "@concordat/http-api/json";
import type { QueryPlan } from "@concordat/replica";
import { printable } from "../terminal/printable.js";
import { defineCommand } from "./command-context.js";
import { type EntryTable, entryTable } from "./entry-table.js";
import { jsonText } from "./json-text.js";
import { planLines } from "./plan-lines.js";
import { unreadText } from "./unread-text.js";

interface EntryPageJson {
  readonly entries: readonly EntryJson[];
  readonly next?: string;
  readonly total?: number;
  readonly isIncomplete?: boolean;
}

export const addList = (entry: Command): void => {
  const command = entry
    .command("list")
    .description(
      "List entries, in UUID order or sorted. Prints a table on a terminal, and one UUID with its JSON attributes per line to a pipe.",
    )
    .option("--kind <kind>", "List only the entries of this kind, and use its indexes.")
    .option("--filter <filter>", `List only matching entries, such as 'title sw "hel" and tags pr'.`)
    .option("--search <words>", "List only the entries that contain all of these words, with the best match first.")
    .option("--search-in <attributes>", "Search only these attributes, such as title,notes.")
    .option("--typos", "Also find words that are misspelled. Words with a digit must match exactly.")
    .option("--sort <attribute>", "Sort by one attribute. Prefix it with - for descending order.")
    .option("--order-by <keys>", "Sort by several attributes or by a time, such as shop,-cents,-@createdAt.")
    .option("--locale <language>", "Sort strings in the alphabetical order of this language, such as de or sv.")
    .addOption(
      entry
        .createOption(
          "--missing <place>",
          "Whether entries without a value for the first sort key are omitted or listed last. The default is last.",
        )
        .choices(["omit", "last"]),
    )
    .option("--total", "Also print the total number of entries across all pages.")
    .option("--explain", "Print which index the list would use, instead of the entries.")
    .option("--limit <count>", "The maximum number of entries to print.", "100")
    .option("--cursor <cursor>", "Continue from where the previous page ended.");
  const example = `concordat entry list --filter 'title eq "hello"' --limit 10\nconcordat entry list --kind order --filter 'customer[town eq "Bern"]' --order-by=-@createdAt`;
  defineCommand(command, example, async ({ terminal, withDaemon }, options) => {
    const {
      kind,
      filter,
      search,
      searchIn,
      typos,
      sort,
      orderBy,
      locale,
      missing,
      limit,
      cursor,
      total: hasTotal,
      explain,
    } = options;
    const path = `/v1/entries?${queryString({ kind, filter, search, searchIn, typos, sort, orderBy, locale, missing, limit, cursor, total: hasTotal, explain })}`;
    if (explain) {
      const { plan } = await withDaemon((daemon) => daemon.json<{ readonly plan: QueryPlan }>({ method: "GET", path }));
      return { json: [plan], lines: planLines(plan, kind) };
    }
    const { entries, isIncomplete, next, total } = await withDaemon((daemon) =>
      daemon.json<EntryPageJson>({ method: "GET", path }),
    );
    const line = ({ uuid, attributes, unread }: EntryJson): string =>
      `${uuid}  ${jsonText(attributes)}${unreadText(unread)}`;
    const sorted = sort?.replace(/^-/, "") ?? (orderBy && firstAttribute(orderBy));
    const notes = [
      ...(isIncomplete ? ["The list may be incomplete, because disk damage has made some entries unreadable."] : []),
      ...(total === undefined ? [] : [`Total: ${total}`]),
      ...(next === undefined ? [] : [`There are more entries. For the next page, add --cursor ${next}`]),
    ];
    const { width } = terminal.style;
    if (width === undefined) return { json: entries, lines: entries.map(line), notes };
    if (entries.length === 0) return { json: [], says: ["No entries found."], notes };
    const table = entryTable(entries, width, sorted);
    return { json: entries, lines: table.lines, says: shorteningNotes(table), notes };
  });
};

/**
 * Returns the attribute of the first sort key, or `undefined` if that key is a metadata field. The daemon has already
 * validated the keys.
 */
const firstAttribute = (orderBy: string): string | undefined => {
  const [first] = parseSortKeys(orderBy);
  return typeof first === "object" && "attribute" in first ? first.attribute : undefined;
};

const OMITTED_NAMES_MAX = 5;

const shorteningNotes = ({ omitted, isTruncated }: EntryTable): string[] => {
  if (omitted.length === 0 && !isTruncated) return [];
  const names = omitted.slice(0, OMITTED_NAMES_MAX).map(printable).join(", ");
  const more = omitted.length > OMITTED_NAMES_MAX ? ` and ${omitted.length - OMITTED_NAMES_MAX} more` : "";
  return [
    ...(omitted.length === 0 ? [] : [`Not shown: ${names}${more}.`]),
    "For the complete values, add --json or run: concordat entry get UUID",
  ];
};

/** Builds a query string from the options that have a value. An array becomes a repeated parameter. */
export const queryString = (
  parameters: Readonly<Record<string, string | true | readonly string[] | undefined>>,
): string => {
  const query = new URLSearchParams();
  for (const [name, given] of Object.entries(parameters))
    for (const value of [given ?? []].flat()) query.append(name, String(value));
  return query.toString();
};
