import { type ConflictJson, type ConflictSideJson, commandText, run } from "@concordat/http-api/json";
import { printable } from "../terminal/printable.js";
import { formatTable } from "../terminal/table.js";
import type { Style } from "../terminal/terminal.js";
import type { ServerNames } from "./server-names.js";
import { unreadText } from "./unread-text.js";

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
    ...(winner ? [["won", ...sideCells(winner, names)]] : []),
    ...losers.map((loser, index) => [several ? `lost ${index}` : "lost", ...sideCells(loser, names)]),
    ...(target ? [["deleted", ...sideCells(target, names)]] : []),
  ];
  return [
    style.bold(`${kind}  ${id}`),
    printable(message),
    "",
    ...formatTable([["", "WRITTEN AT", "ON", "ENTRY", "WHAT"], ...sides]),
    ...settlingLines("To settle it:", id, actionsOf(conflict), several, file),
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
    `${conflicts.length} conflicts have one cause. The first: ${printable(message)}`,
    ...(target ? [`The deleted entry held ${whatOf(target)}`] : []),
    "",
    ...formatTable([["ID", "LOST"], ...shown]),
    ...(left === 0 ? [] : [`and ${left} more`]),
    ...settlingLines("To settle them all:", cause, resolutions, false, file),
  ];
};

const SHOWN_MAX = 20;

const actionsOf = ({ resolutions, target }: ConflictJson): readonly string[] =>
  target ? [...resolutions, "bring-back"] : resolutions;

const settlingLines = (
  title: string,
  id: string,
  resolutions: readonly string[],
  several: boolean,
  file: string | undefined,
): string[] => {
  const commands = resolutions.map((action) => [
    `  ${commandText(run("conflicts", "resolve", id, ...(FLAGS[action] ?? []), ...(several && action !== "keep-winner" ? ["--loser", "0"] : [])), file)}`,
    MEANINGS[action] ?? "",
  ]);
  return commands.length === 0 ? [] : ["", title, ...formatTable(commands)];
};

const FLAGS: Readonly<Record<string, readonly string[]>> = {
  "keep-winner": ["--keep", "winner"],
  "keep-loser": ["--keep", "loser"],
  restore: ["--restore"],
  "bring-back": ["--bring-back"],
};

const MEANINGS: Readonly<Record<string, string>> = {
  "keep-winner": "the winner stays",
  "keep-loser": "the loser takes its place (a deleted entry comes back)",
  restore: "the winner stays, and the loser becomes a new entry",
  "bring-back": "the deleted entry comes back with what it held",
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
