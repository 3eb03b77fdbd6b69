import type { Examination } from "../doctor/examine.js";
import type { Finding } from "../doctor/finding.js";
import { printable } from "../terminal/printable.js";
import { remedyLines } from "../terminal/remedy-lines.js";
import { wrapped } from "../terminal/table.js";
import type { Style } from "../terminal/terminal.js";

/** Formats the output of `concordat doctor`. `file` is the configuration file, if the printed commands need `-c`. */
export const examinationLines = (
  { verdict, findings, notChecked }: Examination,
  style: Style,
  file: string | undefined,
): string[] => [
  ...headLines(verdict, findings, style),
  ...findings.flatMap((finding) => ["", ...linesOf(finding, style, file)]),
  ...(notChecked.length === 0
    ? []
    : ["", ...notChecked.flatMap((what) => wrapped(`Not checked: ${what}.`, style.width).map(style.dim))]),
];

const headLines = (verdict: string, findings: readonly Finding[], style: Style): string[] => {
  if (findings.length === 0) return [style.good("No problems found."), style.dim(printable(verdict))];
  const degrading = findings.filter(({ degrades }) => degrades).length;
  const head = findings.length === 1 ? "1 finding" : `${findings.length} findings`;
  if (degrading === 0) return [style.good(`${head}, but the node is not degraded:`)];
  return [style.bad(`${head}:`)];
};

const linesOf = (
  { code, about, message, meaning, remedy, remedies, command, page }: Finding,
  style: Style,
  file: string | undefined,
): string[] => [
  style.bold(`${code}  ${printable(about)}`),
  // Do not wrap a multi-line message, because its carets must line up with the quoted configuration line.
  ...message
    .split("\n")
    .flatMap((line) => wrapped(printable(line), message.includes("\n") ? undefined : style.width, "  ")),
  ...wrapped(meaning, style.width, "  "),
  // If the remedy is only a command, print it once, ready to copy.
  ...(remedies === undefined || remedy === command ? [] : remedyLines(remedies, file, style.width)),
  ...(command === undefined ? [] : [`  $ ${printable(command)}`]),
  style.dim(`  ${page}`),
];
