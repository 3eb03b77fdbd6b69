import type { NodeStatus } from "@concordat/daemon";
import type {
  DeletedEntryJson,
  Json,
  RecordedChangeJson,
  RecordedTransactionJson,
  TransactionNameJson,
} from "@concordat/http-api/json";
import { formatBytes, formatCount, formatEntries } from "@concordat/system";
import { printable } from "../terminal/printable.js";
import { truncated } from "../terminal/table.js";
import { shortTimeText } from "../terminal/typed-time.js";
import type { ServerNames } from "./server-names.js";

/** What is needed to format the time and the node of a transaction. */
export interface HistoryView {
  readonly names: ServerNames;
  readonly now: Date;
}

export const HISTORY_HEADER = ["ID", "WHEN", "BY", "ON", "WHAT"] as const;

/** Returns the table row of a transaction, in which `what` describes its changes. */
export const transactionRow = (transaction: RecordedTransactionJson, what: string, view: HistoryView): string[] => {
  const notes = [
    ...(transaction.areas ? [`from a site in ${transaction.areas.join(", ")}`] : []),
    ...(transaction.isReverted ? ["reverted"] : []),
  ];
  const text = `${purposeOf(transaction)}${what}${notes.length === 0 ? "" : ` (${notes.join("; ")})`}`;
  return [...authorCells(transaction, view), printable(text)];
};

/** Returns the table row of a deleted entry, with the transaction that deleted it. */
export const deletedRow = ({ uuid, attributes, deletion }: DeletedEntryJson, view: HistoryView): string[] => [
  ...authorCells(deletion, view),
  printable(`deleted ${uuid} ${valueText(attributes)}`),
];

const authorCells = ({ shortId, at, by, server }: DeletedEntryJson["deletion"], { names, now }: HistoryView) => [
  shortId,
  shortTimeText(at, now),
  printable(by),
  printable(names.get(server)?.replace("repl://", "") ?? `server ${server.slice(0, 8)}`),
];

const purposeOf = ({ revert, resolvesConflict }: RecordedTransactionJson): string => {
  if (revert === undefined) return resolvesConflict ? "resolved a conflict: " : "";
  const ids = (names: readonly TransactionNameJson[]): string => firstFew(names.map(({ shortId }) => shortId));
  const parts = [
    ...(revert.undone.length > 0 ? [`reverted ${ids(revert.undone)}`] : []),
    ...(revert.redone.length > 0 ? [`reapplied ${ids(revert.redone)}`] : []),
  ];
  return `${parts.join(" and ") || `continued the revert ${revert.shortId}`}: `;
};

/** Summarizes a transaction, as in `changed price of 500 entries`. */
export const summaryText = ({ summary, entries }: RecordedTransactionJson): string => {
  const { created, changed, deleted, attributes } = summary;
  const [only] = created + changed + deleted === 1 ? entries : [];
  const entriesText = (count: number): string => only?.uuid ?? formatEntries(count);
  const names = attributes.length === 0 ? "" : `${firstFew(attributes)} of `;
  const parts = [
    ...(created > 0 ? [`created ${entriesText(created)}`] : []),
    ...(changed > 0 ? [`changed ${names}${entriesText(changed)}`] : []),
    ...(deleted > 0 ? [`deleted ${entriesText(deleted)}`] : []),
  ];
  return parts.join(", ") || "changed no entry";
};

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

/** Longer values are truncated. `--json` prints them completely. */
const VALUE_CHARACTERS_MAX = 200;

const valueText = (value: Json | undefined): string =>
  value === undefined ? "(none)" : truncated(JSON.stringify(value), VALUE_CHARACTERS_MAX);

const NAMES_MAX = 3;

const firstFew = (names: readonly string[]): string => {
  const more = names.length - NAMES_MAX;
  return `${names.slice(0, NAMES_MAX).join(", ")}${more > 0 ? ` and ${formatCount(more)} more` : ""}`;
};

/** Describes the history settings of the cluster, and the records on this node. */
export const historyText = (history: NodeStatus["history"]): string => {
  if (history === undefined || (!history.enabled && history.records === 0)) return "history off";
  const { enabled, records, bytes, bytesMax, excludedKinds } = history;
  const size = `${formatCount(records)} ${records === 1 ? "record" : "records"}, ${formatBytes(bytes)} of at most ${formatBytes(bytesMax)}`;
  const excluded = enabled && excludedKinds.length > 0 ? ` · not recorded: ${excludedKinds.join(", ")}` : "";
  return `history ${enabled ? "on" : "off"} · ${size}${excluded}`;
};
