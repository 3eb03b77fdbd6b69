import { type ConflictJson, type ConflictSideJson, commandText, run } from "@concordat/http-api/json";
import { formatDuration } from "@concordat/system";
import type { EntryNames, EntryToName } from "../client/entry-names.js";
import { printable } from "../terminal/printable.js";
import { columnWidths, formatTable, truncated } from "../terminal/table.js";
import type { Style } from "../terminal/terminal.js";
import { jsonText } from "./json-text.js";
import { nameText, uuidsIn, withNames, withShortUuids } from "./named-uuids.js";
import type { ServerNames } from "./server-names.js";
import { unreadText } from "./unread-text.js";

/**
 * Formats the output of `concordat conflicts list`, with one line per cause. Terminal output has short IDs, the age of
 * the losing side and a summary that is truncated to fit. Piped output has complete IDs and exact times.
 */
export const conflictListLines = (
  causes: ReadonlyMap<string, readonly ConflictJson[]>,
  style: Style,
  nowMs: number,
  entryNames: EntryNames = new Map(),
): string[] => {
  const { width } = style;
  const groups = [...causes].flatMap(([cause, conflicts]) => {
    const [first] = conflicts;
    if (first === undefined) return [];
    const isSingle = conflicts.length === 1;
    const summary = `${isSingle ? "" : `${conflicts.length} conflicts, first `}${summaryOf(first, entryNames)}`;
    return { kind: first.kind, id: isSingle ? first.id : cause, summary, lostAt: first.losers[0]?.writtenAt };
  });
  if (width === undefined) {
    const rows = groups.map(({ kind, id, summary, lostAt = "" }) => [kind, lostAt, id, summary]);
    return formatTable([["KIND", "LOST AT", "ID", "WHAT"], ...rows]);
  }
  const shortIds = groups.map(({ id }) => withShortUuids(id));
  const rows = groups.map(({ id, summary, lostAt }, at) => {
    const short = shortIds[at] ?? id;
    const isClear = shortIds.indexOf(short) === shortIds.lastIndexOf(short);
    const age = lostAt ? formatDuration(nowMs - Date.parse(lostAt)) : "";
    return [age, printable(isClear ? short : id), withShortUuids(summary)] as const;
  });
  // Cap the width of the ID column, so that one long ID does not reduce the space for the summaries in all other rows.
  const [ageWidth = 0, idWidth = 0] = columnWidths([["AGE", "ID"], ...rows]);
  const lineOf = ([age, id, summary]: readonly [string, string, string]): string => {
    const start = `${age.padEnd(ageWidth)}  ${id.padEnd(Math.min(idWidth, ID_WIDTH_MAX))}  `;
    return `${start}${start.length < width ? truncated(summary, width - start.length) : ""}`.trimEnd();
  };
  return [style.bold(lineOf(["AGE", "ID", "WHAT"])), ...rows.map(lineOf)];
};

const ID_WIDTH_MAX = 30;
const SUMMARY_VALUE_WIDTH_MAX = 30;

/** Summarises a conflict, using the names of its entries and either its values or its message. */
const summaryOf = (conflict: ConflictJson, entryNames: EntryNames): string => {
  const { kind, uuid, attribute, message, winner, losers, target } = conflict;
  const nameOf = (one: string): string => nameText(one, entryNames) ?? one;
  const valueOfSide = (side: ConflictSideJson): string =>
    truncated(nameText(String(side.value), entryNames) ?? whatOf(side), SUMMARY_VALUE_WIDTH_MAX);
  const [loser] = losers;
  if (kind === "overwrite" && attribute !== undefined && winner)
    return `${nameOf(uuid)}: kept ${valueOfSide(winner)}, lost ${losers.map(valueOfSide).join(" and ")}`;
  if (kind === "unique" && winner && loser)
    return `${[winner, ...losers].map((side) => nameOf(side.uuid)).join(" and ")} have ${valueOfSide(loser)}`;
  if (kind === "deletion")
    return `${nameOf(uuid)}: ${loser?.deleted ? "created twice, and deleted once" : "edited and deleted"}`;
  if (kind === "reference" && target) return `${nameOf(uuid)}: refers to the deleted ${nameOf(target.uuid)}`;
  const reasons = conflict.violations?.map((one) => `${one.attribute} ${one.message}`).join(", ");
  return `${nameOf(uuid)}: ${printable(reasons ?? message)}`;
};

/** Returns the entries that a conflict mentions, with their attribute values if the conflict includes them. */
export const entriesOfConflict = ({ uuid, winner, losers, target }: ConflictJson): readonly EntryToName[] => {
  const sides = [winner, ...losers, target].filter((side) => side !== undefined);
  const referred = sides.flatMap(({ value }) => (typeof value === "string" ? uuidsIn(value) : []));
  return [...[uuid, ...referred].map((one) => ({ uuid: one })), ...sides];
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
  entryNames: EntryNames = new Map(),
): string[] => {
  const { id, kind, message, winner, losers, target } = conflict;
  const several = losers.length > 1;
  const sides = [
    ...(winner ? [[kind === "waiting" ? "current" : "won", ...sideCells(winner, names, entryNames)]] : []),
    ...losers.map((loser, index) => [
      several ? `lost ${index}` : kind === "waiting" ? "waiting" : "lost",
      ...sideCells(loser, names, entryNames),
    ]),
    ...(target ? [["deleted", ...sideCells(target, names, entryNames)]] : []),
  ];
  return [
    style.bold(`${kind}  ${id}`),
    printable(withNames(message, entryNames)),
    "",
    ...formatTable([["", "WRITTEN AT", "ON", "ENTRY", "VALUE"], ...sides], style.width),
    ...resolutionLines("To resolve it:", { id, kind }, conflict.resolutions, several, file, style),
  ];
};

/** Formats a group of conflicts that share a cause, with the commands that resolve all of them. */
export const causeLines = (
  cause: string,
  conflicts: readonly [ConflictJson, ...ConflictJson[]],
  style: Style,
  file?: string,
  entryNames: EntryNames = new Map(),
): string[] => {
  const [{ kind, message, target }] = conflicts;
  const resolutions = [...new Set(conflicts.flatMap((one) => one.resolutions))];
  const shown = conflicts
    .slice(0, SHOWN_MAX)
    .map(({ id, uuid, losers: [loser] }) => [id, nameText(uuid, entryNames) ?? "", loser ? whatOf(loser) : ""]);
  const left = conflicts.length - shown.length;
  return [
    style.bold(`${kind}  ${cause}`),
    `${conflicts.length} conflicts have the same cause. The first: ${printable(withNames(message, entryNames))}`,
    ...(target ? [`The deleted entry contained ${whatOf(target)}`] : []),
    "",
    ...formatTable([["ID", "ENTRY", kind === "waiting" ? "WAITING" : "LOST"], ...shown], style.width),
    ...(left === 0 ? [] : [`and ${left} more`]),
    ...resolutionLines("To resolve them all:", { id: cause, kind }, resolutions, false, file, style),
  ];
};

const SHOWN_MAX = 20;

const resolutionLines = (
  title: string,
  { id, kind }: Pick<ConflictJson, "id" | "kind">,
  resolutions: readonly string[],
  several: boolean,
  file: string | undefined,
  style: Style,
): string[] => {
  const choices = resolutions.flatMap((action) => (action === "merge" ? [action, "merge-into-loser"] : action));
  const namesLoser = (choice: string): boolean =>
    choice === "merge-into-loser" || (several && choice !== "keep-winner" && choice !== "merge");
  // The explanation has a line of its own, so that the command can be pasted into any shell.
  const lines = choices.flatMap((choice) => [
    style.dim(`  ${(kind === "waiting" ? WAITING_MEANINGS : MEANINGS)[choice] ?? ""}`),
    `    ${commandText(run("conflicts", "resolve", id, ...(FLAGS[choice] ?? []), ...(namesLoser(choice) ? ["--loser", "0"] : [])), file)}`,
  ]);
  return lines.length === 0 ? [] : ["", title, ...lines];
};

const FLAGS: Readonly<Record<string, readonly string[]>> = {
  "keep-winner": ["--keep", "winner"],
  "keep-loser": ["--keep", "loser"],
  restore: ["--restore"],
  "bring-back": ["--bring-back"],
  delete: ["--delete"],
  discard: ["--discard"],
  merge: ["--merge"],
  "merge-into-loser": ["--merge"],
};

const MEANINGS: Readonly<Record<string, string>> = {
  "keep-winner": "Keep the winner.",
  "keep-loser": "Replace the winner with the loser (restores a deleted entry).",
  restore: "Keep the winner, and save the loser as a new entry.",
  "bring-back": "Restore the deleted entry with its last values.",
  delete: "Delete the entry and its descendants.",
  merge: "Merge the entries, in the winner's area.",
  "merge-into-loser": "Merge the entries, in the loser's area.",
};

const WAITING_MEANINGS: Readonly<Record<string, string>> = {
  "keep-winner": "Reject the site's changes, on every node.",
  "keep-loser": "Accept the site's changes.",
  discard: "Drop the site's changes, without storing their change IDs.",
};

const sideCells = (side: ConflictSideJson, names: ServerNames, entryNames: EntryNames): string[] => [
  side.writtenAt,
  names.get(side.server) ?? side.server,
  withNames(side.uuid, entryNames),
  withNames(whatOf(side), entryNames),
];

const whatOf = ({ value, attributes, unread, removed, deleted }: ConflictSideJson): string => {
  if (deleted) return "deleted";
  if (removed) return "removed";
  return printable(jsonText(value ?? attributes) + unreadText(unread));
};
