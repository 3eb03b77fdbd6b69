import { type Remedy, remedyText, type Way } from "@concordat/http-api/json";
import { printable } from "./printable.js";
import { wrapped } from "./table.js";

/**
 * Formats a remedy for `status` and `doctor`. Piped output is a single line. On a terminal, each alternative starts on
 * a new line, and an alternative that is too long for one line is printed with one step per line. Commands are never
 * wrapped, so that they can be copied.
 *
 * @param file the configuration file, if the printed commands need `-c`
 * @param width the width of the terminal, or `undefined` for a pipe
 */
export const remedyLines = (remedy: Remedy, file: string | undefined, width: number | undefined): string[] =>
  width === undefined
    ? [`${ARROW}${printable(remedyText(remedy, file))}`]
    : remedy.flatMap((way) => wayLines(way, file, width));

const ARROW = "  → ";
const INDENT = "    ";

const wayLines = (way: Way, file: string | undefined, width: number): string[] => {
  const line = `${ARROW}${printable(remedyText([way], file))}`;
  if (line.length <= width) return [line];
  const condition = way.when === undefined ? [] : wrapped(`${printable(way.when)}:`, width, ARROW, INDENT);
  const steps = way.steps.flatMap((step, index) => {
    const text = `${index === 0 ? "" : "then "}${printable(remedyText([{ steps: [step] }], file))}`;
    const prefix = index === 0 && way.when === undefined ? ARROW : INDENT;
    return step.act === "run" ? [`${prefix}${text}`] : wrapped(text, width, prefix, INDENT);
  });
  return [...condition, ...steps];
};
