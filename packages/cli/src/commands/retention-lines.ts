import type { RetentionAnswer } from "@concordat/daemon";
import type { RetentionReport, RetentionStatus } from "@concordat/replica";
import { formatCount, formatEntries } from "@concordat/system";
import { formatTable } from "../terminal/table.js";
import { untypedLines } from "./untyped-lines.js";

const HOLDS: readonly (readonly [keyof RetentionReport["held"], string])[] = [
  ["recent", "created, imported or restored recently (see `concordat retention run --include-recent`)"],
  ["referenced", "referenced by other entries"],
  ["conflict", "with an open conflict (see `concordat conflicts`)"],
  ["oversized", "with too many children or references, or in a cycle that is too large"],
  ["unsynced", "possibly renewed on another node"],
];

export const retentionLines = ({ nowMs, rules, untyped = [] }: RetentionAnswer): string[] => [
  `Time on the node: ${timeText(nowMs)}`,
  ...rules.flatMap((rule) => ["", rule.kind, ...formatTable(ruleRows(rule)).map((line) => `  ${line}`)]),
  ...(untyped.length > 0
    ? ["", ...untypedLines(untyped), "Files that are already in the archive keep their encoding."]
    : []),
];

export const passLines = ({ kind, lastPass, message, waitsFor }: RetentionStatus): string[] => [
  `${kind}: deleted ${formatEntries(lastPass?.deleted ?? 0)}.`,
  ...(message === undefined ? [] : [waitsFor ? message : `${message} Run \`concordat status\` to see what to do.`]),
];

const ruleRows = ({
  archives,
  children,
  cutoffMs,
  due,
  held,
  invalidDates,
  lastPass,
  message,
  state,
}: RetentionReport): string[][] => [
  ["state", message === undefined ? state : `${state}. ${message}`],
  ["action", `${archives ? "archive and delete" : "delete"} entries dated before ${timeText(cutoffMs)}`],
  ["due", formatEntries(due)],
  ...(children > 0 ? [["children", formatEntries(children)]] : []),
  ...HOLDS.filter(([hold]) => held[hold]).map(([hold, why]) => ["held", `${formatCount(held[hold] ?? 0)} ${why}`]),
  ...(invalidDates
    ? [["never due", `${formatCount(invalidDates)} with an invalid date (see \`concordat conflicts\`)`]]
    : []),
  ["last pass", lastPass ? `${timeText(lastPass.atMs)}, deleted ${formatEntries(lastPass.deleted)}` : "none"],
];

const timeText = (ms: number): string => `${new Date(ms).toISOString().slice(0, 19).replace("T", " ")} UTC`;
