import type { Command } from "@commander-js/extra-typings";
import type { Json, JsonObject } from "@concordat/http-api/json";
import { printable } from "../terminal/printable.js";
import { formatTable } from "../terminal/table.js";
import { defineCommand } from "./command-context.js";
import { queryString } from "./entry-list.js";

interface TotalJson {
  readonly group?: JsonObject;
  readonly count: number;
  readonly sum?: number;
  readonly min?: Json;
  readonly max?: Json;
}

export const addTotals = (entry: Command): void => {
  const command = entry
    .command("totals")
    .description("Count entries and sum an attribute, optionally grouped by attributes and calendar periods.")
    .option("--kind <kind>", "Include only the entries of this kind, and use its indexes.")
    .option("--filter <filter>", "Include only matching entries. The syntax is the same as for `concordat entry list`.")
    .option("--of <attribute>", "Print the sum, minimum and maximum of this attribute.")
    .option("--by <attribute...>", "The attributes to group by, separated by spaces.")
    .option("--per <period>", "Group the last --by attribute by hour, day, week, month, quarter or year.")
    .option("--time-zone <zone>", "The IANA time zone of the periods, such as Europe/Zurich. The default is UTC.");
  const example = "concordat entry totals --kind order --of cents --by shop placedAt --per month";
  defineCommand(command, example, async ({ terminal, withDaemon }, { kind, filter, of, by = [], per, timeZone }) => {
    const query = queryString({ kind, filter, of, by: by[0], thenBy: by.slice(1), per, timeZone });
    const { totals } = await withDaemon((daemon) =>
      daemon.json<{ readonly totals: readonly TotalJson[] }>({ method: "GET", path: `/v1/totals?${query}` }),
    );
    if (totals.length === 0) return { json: [], says: ["No entries found."] };
    const figures = of === undefined ? (["count"] as const) : (["count", "sum", "min", "max"] as const);
    const rows = totals.map(({ group = {}, ...total }) => [
      ...by.map((name) => cellOf(Object.hasOwn(group, name) ? group[name] : undefined)),
      ...figures.map((figure) => cellOf(figure === "sum" ? printedSum(total.sum) : total[figure])),
    ]);
    const header = [...by.map(printable), ...figures.map((figure) => figure.toUpperCase())];
    return {
      json: totals,
      lines: formatTable([header, ...rows], terminal.style.width),
      says: missingAttributeLines(totals, by, of),
    };
  });
};

/** Warns about each attribute that has no value in any group, because its name is probably misspelt. */
const missingAttributeLines = (totals: readonly TotalJson[], by: readonly string[], of?: string): string[] => {
  const missing = by.filter((name) => totals.every(({ group = {} }) => !Object.hasOwn(group, name)));
  if (of !== undefined && totals.every(({ min }) => min === undefined)) missing.push(of);
  return missing.map((name) => {
    const remedy = name.includes(",") ? "Separate the attributes of --by with spaces." : "Check the attribute's name.";
    return `No matching entry has a value for ${printable(JSON.stringify(name))}. ${remedy}`;
  });
};

/** Only 15 digits of a fraction are reliable. Any further digits come from its binary representation. */
const printedSum = (sum: number | undefined): number | undefined =>
  typeof sum !== "number" || Number.isSafeInteger(sum) ? sum : Number(sum.toPrecision(15));

const cellOf = (value: Json | undefined): string =>
  value === undefined ? "-" : printable(typeof value === "string" ? value : JSON.stringify(value));
