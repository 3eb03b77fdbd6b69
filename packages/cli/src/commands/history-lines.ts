import type { NodeStatus } from "@concordat/daemon";
import type {
  DeletedEntryJson,
  Json,
  RecordedChangeJson,
  RecordedTransactionJson,
  TransactionNameJson,
} from "@concordat/http-api/json";
import { formatBytes, formatCount, formatEntries } from "@concordat/system";
import type { EntryNames, EntryToName } from "../client/entry-names.js";
import { printable } from "../terminal/printable.js";
import { columnWidths, formatTable, type Rows, totalWidth, truncated } from "../terminal/table.js";
import { shortTimeText } from "../terminal/typed-time.js";
import { jsonText } from "./json-text.js";
import { uuidsIn, withNames, withShortUuids } from "./named-uuids.js";
import type { ServerNames } from "./server-names.js";

/** The context needed to format a transaction's time and node name. */
export interface HistoryView {
  readonly names: ServerNames;
  readonly now: Date;
}

const HISTORY_HEADER = ["ID", "WHEN", "BY", "ON", "WHAT"] as const;

/** One row of the history table. The `note` field is printed after the `what` field, and is never truncated. */
export interface HistoryRow {
  readonly author: readonly [id: string, when: string, by: string, on: string];
  readonly what: string;
  readonly note: string;
}

/** Returns the table row for a transaction. The `what` argument describes the transaction's changes. */
export const transactionRow = (transaction: RecordedTransactionJson, what: string, view: HistoryView): HistoryRow => {
  const notes = [
    ...(transaction.areas ? [`from a site in ${transaction.areas.join(", ")}`] : []),
    ...(transaction.isReverted ? ["reverted"] : []),
  ];
  return {
    author: authorCells(transaction, view),
    what: printable(`${purposeOf(transaction)}${what}`),
    note: printable(notes.length === 0 ? "" : ` (${notes.join("; ")})`),
  };
};

/** Returns the table row of a deleted entry, with the transaction that deleted it. */
export const deletedRow = (entry: DeletedEntryJson, entryNames: EntryNames, view: HistoryView): HistoryRow => ({
  author: authorCells(entry.deletion, view),
  what: printable(`deleted ${withNames(entry.uuid, entryNames)} ${valueText(entry.attributes)}`),
  note: "",
});

export const cellsOf = ({ author, what, note }: HistoryRow): string[] => [...author, `${what}${note}`];

/** Formats rows with all their details. On a terminal, a row may take several lines. */
export const detailedTable = (rows: readonly HistoryRow[], width?: number): string[] =>
  formatTable([HISTORY_HEADER, ...rows.map(cellsOf)], width);

/** The other columns are narrowed until the WHAT column has this width. */
const WHAT_WIDTH_MIN = 44;
const ACTOR_WIDTH = 15;
const NOTE_WIDTH_MAX = 24;

/** The strategies for narrowing the columns to the left of WHAT, ordered from least to most information lost. */
const NARROWINGS: readonly ((cells: readonly string[]) => readonly string[])[] = [
  (cells) => cells.slice(0, 3),
  ([id = "", when = "", by = ""]) => [
    id,
    when,
    truncated(by.replace(/^import \S+ (.*[/\\])?/, "import "), ACTOR_WIDTH),
  ],
  ([id = "", when = "", by = ""]) => [id, when.replace(/ .*/, ""), by],
];

/** Formats rows with one line each. On a terminal, the lines are shortened to fit. Piped output is not shortened. */
export const historyTable = (rows: readonly HistoryRow[], width: number | undefined): string[] => {
  if (width === undefined) return detailedTable(rows);
  const texts = [
    { what: "WHAT", note: "" },
    ...rows.map(({ what, note }) => ({
      what: withShortUuids(what.replace(/^changed (?=\S{36}\b)/, "")),
      note: note.length > NOTE_WIDTH_MAX ? note.replace(/ in .*?(?=; reverted\)$|\)$)/, "") : note,
    })),
  ];
  const [longest = 0] = columnWidths(texts.map(({ what, note }) => [`${what}${note}`]));
  let authors: Rows = [HISTORY_HEADER.slice(0, -1), ...rows.map(({ author }) => author)];
  const spare = (): number => width - totalWidth([...columnWidths(authors), 0]);
  for (const narrow of NARROWINGS) if (spare() < Math.min(longest, WHAT_WIDTH_MIN)) authors = authors.map(narrow);
  const whatWidth = spare();
  const cells = texts.map(({ what, note }) => `${truncated(what, Math.max(8, whatWidth - note.length))}${note}`);
  return formatTable(authors.map((author, at) => [...author, cells[at] ?? ""]));
};

const authorCells = (
  { shortId, at, by, server }: DeletedEntryJson["deletion"],
  { names, now }: HistoryView,
): HistoryRow["author"] => [
  shortId,
  shortTimeText(at, now),
  printable(by),
  printable(names.get(server)?.replace("repl://", "") ?? `server ${server.slice(0, 8)}`),
];

const purposeOf = ({ revert, resolvesConflict }: RecordedTransactionJson): string => {
  if (revert === undefined) return resolvesConflict ? "resolved a conflict: " : "";
  const ids = (names: readonly TransactionNameJson[], count = names.length): string =>
    firstFew(
      names.map(({ shortId }) => shortId),
      count,
    );
  const parts = [
    ...(revert.undone.length > 0 ? [`reverted ${ids(revert.undone, revert.undoneCount)}`] : []),
    ...(revert.redone.length > 0 ? [`reapplied ${ids(revert.redone, revert.redoneCount)}`] : []),
  ];
  return `${parts.join(" and ") || `continued the revert ${revert.shortId}`}: `;
};

/**
 * Summarizes a transaction, as in `changed price of 500 entries`. If the transaction wrote a single entry, the summary
 * shows the entry's name and changed values.
 */
export const summaryText = ({ summary, entries }: RecordedTransactionJson, entryNames: EntryNames): string => {
  const { created, changed, deleted, attributes } = summary;
  const [only] = created + changed + deleted === 1 ? entries : [];
  if (only) {
    const values = only.action === "changed" ? `: ${changeText(only)}` : "";
    return withNames(`${only.action} ${only.uuid}${values}`, entryNames);
  }
  const names = attributes.length === 0 ? "" : `${firstFew(attributes)} of `;
  const parts = [
    ...(created > 0 ? [`created ${formatEntries(created)}`] : []),
    ...(changed > 0 ? [`changed ${names}${formatEntries(changed)}`] : []),
    ...(deleted > 0 ? [`deleted ${formatEntries(deleted)}`] : []),
  ];
  return parts.join(", ") || "changed no entry";
};

/**
 * Returns the entries that the changes write or refer to. Created and deleted entries are returned with all their
 * values.
 */
export const entriesIn = (changes: readonly RecordedChangeJson[]): readonly EntryToName[] =>
  changes.flatMap(({ uuid, action, before, after }) =>
    action === "changed"
      ? [uuid, ...uuidsIn(JSON.stringify([before, after]))].map((one) => ({ uuid: one }))
      : { uuid, attributes: { ...before, ...after } },
  );

/** Describes the change to one entry with its old and new values, as in `price 600 → 0, tags +"sale"`. */
export const changeText = ({ action, before, after, merges }: RecordedChangeJson): string => {
  if (action !== "changed") return `${action} ${valueText(action === "created" ? after : before)}`;
  const texts = pairsOf(before, after).flatMap(([name, from, to]) => {
    if (merges[name] === "set") return [[name, ...elementTexts("+", to), ...elementTexts("-", from)].join(" ")];
    if (merges[name] !== "map") return [replacementText(name, from, to)];
    return pairsOf(from, to).map(([key, ...values]) => replacementText(`${name}.${key}`, ...values));
  });
  return texts.join(", ") || "changed";
};

type Pair = readonly [name: string, from: Json | undefined, to: Json | undefined];

/** Pairs the properties of two objects by name. */
const pairsOf = (before: Json | undefined, after: Json | undefined): Pair[] => {
  const mapOf = (json: Json | undefined) => new Map<string, Json>(Object.entries(json ?? {}));
  const [from, to] = [mapOf(before), mapOf(after)];
  return [...new Set([...from.keys(), ...to.keys()])].sort().map((name) => [name, from.get(name), to.get(name)]);
};

const replacementText = (...[name, from, to]: Pair): string => `${name} ${valueText(from)} → ${valueText(to)}`;

const elementTexts = (sign: string, elements: Json | undefined): string[] =>
  elements === undefined ? [] : (Array.isArray(elements) ? elements : [elements]).map((one) => sign + valueText(one));

/** Longer values are truncated. `--json` prints them in full. */
const VALUE_CHARACTERS_MAX = 200;

const valueText = (value: Json | undefined): string =>
  value === undefined ? "(none)" : truncated(jsonText(value), VALUE_CHARACTERS_MAX);

const NAMES_MAX = 3;

const firstFew = (names: readonly string[], count = names.length): string => {
  const more = count - Math.min(names.length, NAMES_MAX);
  return `${names.slice(0, NAMES_MAX).join(", ")}${more > 0 ? ` and ${formatCount(more)} more` : ""}`;
};

/** Describes the cluster's history settings and the history records stored on this node. */
export const historyText = (history: NodeStatus["history"]): string => {
  if (history === undefined || (!history.enabled && history.records === 0)) return "history off";
  const { enabled, records, bytes, bytesMax, excludedKinds } = history;
  const size = `${formatCount(records)} ${records === 1 ? "record" : "records"}, ${formatBytes(bytes)} of at most ${formatBytes(bytesMax)}`;
  const excluded = enabled && excludedKinds.length > 0 ? ` · not recorded: ${excludedKinds.join(", ")}` : "";
  return `history ${enabled ? "on" : "off"} · ${size}${excluded}`;
};
