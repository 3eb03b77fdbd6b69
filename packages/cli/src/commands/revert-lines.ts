import type { MemberJson, NodeStatus } from "@concordat/daemon";
import type { RevertOutcomeJson } from "@concordat/http-api/json";
import { formatCount, formatEntries } from "@concordat/system";
import { offlineWriters } from "../client/offline-writers.js";
import { printable } from "../terminal/printable.js";
import { shortTimeText } from "../terminal/typed-time.js";
import { changeText } from "./history-lines.js";

const EXAMPLES_MAX = 5;

const REJECTED_REMEDY = [
  "  To revert an entry whose earlier values are rejected, remove the cause, and run the revert again.",
  "  For example, if another entry now has the same unique value, change or delete that entry.",
];

/** Formats the plan or the result of a revert. Both list the skipped entries, and a plan also shows sample changes. */
export const revertLines = (outcome: RevertOutcomeJson, stage: "plan" | "done"): string[] => {
  const { transactions, returned, changed, deleted, skipped, entries, skippedEntries } = outcome;
  const selected = `${formatCount(transactions.length)} ${transactions.length === 1 ? "transaction" : "transactions"}`;
  const section = (count: number, what: string, examples: readonly string[]): string[] =>
    count === 0
      ? []
      : [`  ${formatEntries(count)} ${what}`, ...exampleLines(examples, count).map((line) => `    ${line}`)];
  const changes = (action: string): string[] =>
    entries
      .filter((change) => stage === "plan" && change.action === action)
      .map((change) => `${change.uuid}  ${changeText(change).replace(/^created/, "restored")}`);
  const reasons = skippedEntries.map(({ uuid, message }) => (message.includes(uuid) ? message : `${uuid}  ${message}`));
  const sections = [
    ...section(returned, "brought back", changes("created")),
    ...section(changed, "reset to earlier values", changes("changed")),
    ...section(deleted, "deleted", changes("deleted")),
    ...section(skipped, "skipped, completely or in part", reasons),
    ...(skippedEntries.some(({ reason }) => reason === "rejected") ? REJECTED_REMEDY : []),
  ];
  const heading = stage === "plan" ? `Plan for reverting ${selected}:` : `Result of reverting ${selected}:`;
  return [heading, ...(sections.length > 0 ? sections : ["  no entries affected"])];
};

/**
 * Warns if the selected period starts before the oldest history record, because some of the unwanted changes may then
 * not be reverted.
 */
export const gapLines = ({ recordsSince }: RevertOutcomeJson, now: Date): string[] =>
  recordsSince === undefined
    ? []
    : [
        `The history is complete only since ${shortTimeText(recordsSince, now)}, but the selection reaches further back. Earlier transactions may be missing, and are then not reverted.`,
        "  If the mistake began before that time, recover the affected entries from a backup.",
      ];

const exampleLines = (examples: readonly string[], total: number): string[] => {
  const shown = examples.slice(0, EXAMPLES_MAX).map(printable);
  return shown.length === 0 || shown.length === total
    ? shown
    : [...shown, `and ${formatCount(total - shown.length)} more`];
};

/**
 * Lists the nodes whose latest writes may not have reached this node. A revert can overwrite a write that has not
 * arrived yet. Running the revert again after the write has arrived restores that write.
 */
export const offlineLines = (
  status: Pick<NodeStatus, "partners" | "site">,
  members: readonly MemberJson[],
  now: Date,
): string[] => {
  const lines = offlineWriters(status, members, now.getTime()).map(({ origin, lastHeardAt }) =>
    lastHeardAt === undefined
      ? `${origin} (not heard from yet)`
      : `${origin} (writes received up to ${shortTimeText(lastHeardAt, now)})`,
  );
  if (lines.length === 0) return [];
  // An idle site receives reports only rarely, so it cannot tell whether a node that it does not follow is offline.
  const heading = status.site
    ? "This site has no recent reports from these nodes, and may lack their writes. If one of them is offline, run the revert again when it is back:"
    : "These nodes are offline, and may have writes that this node lacks. Run the revert again when they are back:";
  return [heading, ...exampleLines(lines, lines.length).map((line) => `  ${line}`)];
};
