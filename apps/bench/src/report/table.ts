import { isAsGood, type Measurement, ratioOf } from "./measurement.js";

const COLUMNS = ["", "subject", "measurement", "result", "CPU time", "written", "ratio to reference", "goal"];

/** Formats a header row and the rows below it as a Markdown table. */
export const markdownTable = (header: readonly string[], rows: readonly (readonly string[])[]): string =>
  [header, header.map(() => "---"), ...rows].map(lineOf).join("\n");

export const tableHead = (): string => markdownTable(COLUMNS, []);

export const tableRow = (workload: string, one: Measurement): string => {
  const { subject = "concordat", what, value, unit, limit, goal, usage } = one;
  const ratio = ratioOf(one);
  return lineOf([
    workload,
    subject,
    what,
    formatted(value, unit),
    usage ? formatted(usage.processorMs, "ms") : "",
    usage
      ? `${formatted(usage.writtenBytes / 2 ** 20, "MiB")} in ${usage.writeCalls.toLocaleString("en-US")} calls`
      : "",
    ratio === undefined ? "" : `${ratio.toFixed(2)} × ${limit?.subject} (${formatted(limit?.value ?? 0, unit)})`,
    ratio === undefined || goal === undefined
      ? ""
      : `at ${unit === "/s" ? "least" : "most"} ${goal} ×: ${isAsGood(one, ratio, goal) ? "reached" : "missed"}`,
  ]);
};

const lineOf = (cells: readonly string[]): string => `| ${cells.join(" | ")} |`;

export const formatted = (value: number, unit: Measurement["unit"]): string => {
  const digits = value < 10 ? 2 : value < 100 ? 1 : 0;
  const number = value.toLocaleString("en-US", { maximumFractionDigits: digits });
  return unit === "/s" ? `${number}/s` : `${number} ${unit}`;
};
