import { type ConflictJson, type ConflictSideJson, commandText, run } from "@concordat/http-api/json";
import { formatDuration } from "@concordat/system";
import { printable } from "../terminal/printable.js";
import { formatTable, indented, tableRows, truncated } from "../terminal/table.js";
import type { Style } from "../terminal/terminal.js";
import type { ServerNames } from "./server-names.js";
import { unreadText } from "./unread-text.js";

/**
 * Formats the output of `concordat conflicts list`, with one row per cause. On a terminal, each row shows how long ago
 * the losing side was written, and is followed by a summary. A pipe gets exactly one line per cause.
 */
export const conflictListLines = (
  causes: ReadonlyMap<string, readonly ConflictJson[]>,
  style: Style,
  nowMs: number,
): string[] => {
  const { width } = style;
  const groups = [...causes].flatMap(([cause, conflicts]) => {
    const [first] = conflicts;
    if (first === undefined) return [];
    const isSingle = conflicts.length === 1;
    const count = isSingle ? "" : `${conflicts.length} conflicts`;
    return { first, id: isSingle ? first.id : cause, count, lostAt: first.losers[0]?.writtenAt };
  });
  if (width === undefined) {
    const rows = groups.map(({ first, id, count, lostAt = "" }) => [first.kind, lostAt, id, count]);
    return formatTable([["KIND", "LOST AT", "ID"], ...rows]);
  }
  const ageOf = (time: string | undefined): string => (time ? formatDuration(nowMs - Date.parse(time)) : "");
  const cells = groups.map(({ first, id, lostAt }) => [first.kind, ageOf(lostAt), printable(id)]);
  const [header = [], ...rows] = tableRows([["KIND", "AGE", "ID"], ...cells], width);
  return [
    ...header.map(style.bold),
    ...groups.flatMap(({ first, count }, index) => [
      ...(rows[index] ?? []),
      ...indented(`${count && `${count}, starting with: `}${summaryOf(first)}`, width).map(style.dim),
    ]),
  ];
};

const SUMMARY_VALUE_WIDTH_MAX = 30;

/** Summarises an overwrite by its values, and any other conflict by its message. */
const summaryOf = ({ kind, attribute, key, message, winner, losers }: ConflictJson): string => {
  if (kind !== "overwrite" || attribute === undefined || winner === undefined) return printable(message);
  const valueOfSide = (side: ConflictSideJson): string => truncated(whatOf(side), SUMMARY_VALUE_WIDTH_MAX);
  const name = printable(key === undefined ? attribute : `${attribute}.${key}`);
  return `${name}: kept ${valueOfSide(winner)}, lost ${losers.map(valueOfSide).join(" and ")}`;
};

/**
 * Formats a conflict: which side won and why, where each side was written, and the commands that resolve it.
 *
 * @param file the configuration file, if the printed commands need `-c`
 * @param names the names of the known nodes, by server UUID
 */
export const conflictLines = (
  conflict: ConflictJson,
  style: Style,
  file?: string,
  names: ServerNames = new Map(),
): string[] => {
  const { id, kind, message, winner, losers, target } = conflict;
  const several = losers.length > 1;
  const sides = [
    ...(winner ? [[kind === "waiting" ? "current" : "won", ...sideCells(winner, names)]] : []),
    ...losers.map((loser, index) => [
      several ? `lost ${index}` : kind === "waiting" ? "waiting" : "lost",
      ...sideCells(loser, names),
    ]),
    ...(target ? [["deleted", ...sideCells(target, names)]] : []),
  ];
  return [
    style.bold(`${kind}  ${id}`),
    printable(message),
    "",
    ...formatTable([["", "WRITTEN AT", "ON", "ENTRY", "VALUE"], ...sides], style.width),
    ...resolutionLines("To resolve it:", { id, kind }, actionsOf(conflict), several, file, style),
  ];
};

/** Formats a group of conflicts that share a cause, with the commands that resolve all of them. */
export const causeLines = (
  cause: string,
  conflicts: readonly [ConflictJson, ...ConflictJson[]],
  style: Style,
  file?: string,
): string[] => {
  const [{ kind, message, target }] = conflicts;
  const resolutions = [...new Set(conflicts.flatMap(actionsOf))];
  const shown = conflicts.slice(0, SHOWN_MAX).map(({ id, losers: [loser] }) => [id, loser ? whatOf(loser) : ""]);
  const left = conflicts.length - shown.length;
  return [
    style.bold(`${kind}  ${cause}`),
    `${conflicts.length} conflicts have the same cause. The first: ${printable(message)}`,
    ...(target ? [`The deleted entry contained ${whatOf(target)}`] : []),
    "",
    ...formatTable([["ID", kind === "waiting" ? "WAITING" : "LOST"], ...shown], style.width),
    ...(left === 0 ? [] : [`and ${left} more`]),
    ...resolutionLines("To resolve them all:", { id: cause, kind }, resolutions, false, file, style),
  ];
};

const SHOWN_MAX = 20;

const actionsOf = ({ resolutions, target }: ConflictJson): readonly string[] =>
  target ? [...resolutions, "bring-back"] : resolutions;

const resolutionLines = (
  title: string,
  { id, kind }: Pick<ConflictJson, "id" | "kind">,
  resolutions: readonly string[],
  several: boolean,
  file: string | undefined,
  style: Style,
): string[] => {
  const commands = resolutions.map((action) => [
    `  ${commandText(run("conflicts", "resolve", id, ...(FLAGS[action] ?? []), ...(several && action !== "keep-winner" ? ["--loser", "0"] : [])), file)}`,
    `# ${(kind === "waiting" ? WAITING_MEANINGS : MEANINGS)[action] ?? ""}`,
  ]);
  if (commands.length === 0) return [];
  // A command with a conflict ID fills most of a terminal's line, so its explanation goes above it.
  const stacked = commands.flatMap(([command = "", meaning]) => [style.dim(`  ${meaning}`), command]);
  return ["", title, ...(style.width === undefined ? formatTable(commands) : stacked)];
};

const FLAGS: Readonly<Record<string, readonly string[]>> = {
  "keep-winner": ["--keep", "winner"],
  "keep-loser": ["--keep", "loser"],
  restore: ["--restore"],
  "bring-back": ["--bring-back"],
};

const MEANINGS: Readonly<Record<string, string>> = {
  "keep-winner": "Keep the winner.",
  "keep-loser": "Replace the winner with the loser (restores a deleted entry).",
  restore: "Keep the winner, and save the loser as a new entry.",
  "bring-back": "Restore the deleted entry with its last values.",
};

const WAITING_MEANINGS: Readonly<Record<string, string>> = {
  "keep-winner": "Reject the site's changes, on every node.",
  "keep-loser": "Accept the site's changes.",
};

const sideCells = (side: ConflictSideJson, names: ServerNames): string[] => [
  side.writtenAt,
  names.get(side.server) ?? side.server,
  side.uuid,
  whatOf(side),
];

const whatOf = ({ value, attributes, unread, removed, deleted }: ConflictSideJson): string => {
  if (deleted) return "deleted";
  if (removed) return "removed";
  return printable(JSON.stringify(value ?? attributes) + unreadText(unread));
};
