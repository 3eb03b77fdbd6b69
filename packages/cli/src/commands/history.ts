import type { Command } from "@commander-js/extra-typings";
import { strictTexts } from "@concordat/config";
import type { DeletedPageJson, HistoryPageJson, RecordedTransactionJson } from "@concordat/http-api/json";
import { CommandError, EXIT_CODE, type ExitCode, formatCount, formatEntries, textLines } from "@concordat/system";
import type { DaemonClient } from "../client/daemon-client.js";
import { type EntryNames, readEntryNames } from "../client/entry-names.js";
import type { Answer } from "../terminal/answer.js";
import { interruptible } from "../terminal/interruptible.js";
import { printable } from "../terminal/printable.js";
import type { Terminal } from "../terminal/terminal.js";
import { TIME_HELP } from "../terminal/typed-time.js";
import { usageError } from "../terminal/usage-error.js";
import { defineCommand } from "./command-context.js";
import { historyFilterOf, similarActorLines, statusWithHistory } from "./history-filter.js";
import {
  cellsOf,
  changeText,
  deletedRow,
  detailedTable,
  entriesIn,
  type HistoryRow,
  type HistoryView,
  historyTable,
  summaryText,
  transactionRow,
} from "./history-lines.js";
import { addHistorySwitch } from "./history-switch.js";
import { withNames } from "./named-uuids.js";
import { readServerNames } from "./server-names.js";

const EXAMPLE = `concordat history --since 1h
concordat history 3f2b8c1e-9d4a-4e6f-8a7b-5c0d1e2f3a4b
concordat history --deleted --by 'token price-job'`;

export const addHistory = (program: Command): void => {
  const command = program
    .command("history")
    .description("List the transactions of all nodes, newest first: when, by whom, on which node, and what changed.")
    .argument("[uuid-or-id]", "Show the old and new values of one entry, even a deleted one, or of one transaction.")
    .option("--by <actor>", "List only transactions whose actor begins with these words, such as 'token price-job'.")
    .option("--site <name>", "List only transactions that were made on this site, even if it has been removed.")
    .option("--since <time>", `List only transactions at or after this time. ${TIME_HELP}`)
    .option("--until <time>", "List only transactions up to this time.")
    .option("--deleted", "List the deleted entries with their last values.")
    .option("--follow", "Print each transaction when it reaches this node, until you press Ctrl-C.")
    .option("--after <position>", "With --follow, resume after this position from the output of --json.")
    .option("--limit <count>", "The maximum number of lines to print. The default is 100.")
    .option("--cursor <cursor>", "Continue from where the previous page ended.");
  defineCommand(command, EXAMPLE, async ({ terminal, withDaemon }, options, argument) => {
    const { after, deleted, follow, limit, cursor, until } = options;
    const subject = subjectOf(argument);
    if (deleted && subject.entry) throw usageError("--deleted cannot be combined with the UUID of an entry.");
    if (follow && (deleted ?? limit ?? cursor ?? until ?? subject.transactions) !== undefined)
      throw usageError("--follow can be combined only with --after, --by, --site, --since and the UUID of an entry.");
    if (after !== undefined && !follow)
      throw usageError("--after needs --follow.", "To get the next page, use --cursor.");
    const now = new Date();
    const query = { ...historyFilterOf(options, now), ...subject, ...(limit && { limit }), ...(cursor && { cursor }) };
    return withDaemon(async (daemon) => {
      const status = await statusWithHistory(daemon);
      if (!status.history?.enabled && !terminal.json)
        terminal.say("History is turned off, so recent transactions are not listed.");
      const listing = { daemon, terminal, query, view: { names: await readServerNames(daemon, status), now } };
      if (follow) return followTransactions(listing, after);
      if (deleted) return listDeleted(listing);
      return subject.transactions === undefined ? listTransactions(listing) : showTransaction(listing);
    });
  });
  addHistorySwitch(command);
};

type Subject = { readonly entry?: string; readonly transactions?: string };

/** A transaction ID looks like a UUID, but begins with `ffffffff`. No entry is assigned a UUID with that prefix. */
const subjectOf = (argument: string | undefined): Subject => {
  if (argument === undefined) return {};
  if (/^([\da-f]{8}$|ffffffff-)/i.test(argument)) return { transactions: argument };
  if (/^[\da-f-]{36}$/i.test(argument)) return { entry: argument };
  throw usageError(
    `${JSON.stringify(argument)} is neither the UUID of an entry nor the ID of a transaction.`,
    "To list the transactions, run: concordat history",
  );
};

interface Listing {
  readonly daemon: DaemonClient;
  readonly terminal: Terminal;
  readonly query: Subject & Readonly<Record<string, string>>;
  readonly view: HistoryView;
}

const pathOf = (route: string, query: Readonly<Record<string, string>>): string =>
  `/v1/history${route}?${new URLSearchParams(query)}`;

const nextPageNotes = (next: string | undefined): string[] =>
  next === undefined ? [] : [`There are more results. For the next page, add --cursor ${next}`];

const rowOf = (transaction: RecordedTransactionJson, { query, view }: Listing, names: EntryNames): HistoryRow => {
  const [change] = query.entry === undefined ? [] : transaction.entries;
  return transactionRow(
    transaction,
    change ? withNames(changeText(change), names) : summaryText(transaction, names),
    view,
  );
};

const namesIn = (
  transactions: readonly RecordedTransactionJson[],
  { daemon, terminal }: Listing,
): Promise<EntryNames> =>
  readEntryNames(daemon, terminal.json ? [] : entriesIn(transactions.flatMap(({ entries }) => entries)));

/** Formats the history table. If any line was shortened, adds a hint on how to see the full transaction. */
const listOf = (rows: readonly HistoryRow[], { style }: Terminal): Pick<Answer, "lines" | "says"> => {
  const lines = historyTable(rows, style.width);
  const isShortened = lines.join() !== historyTable(rows, undefined).join();
  return { lines, says: isShortened ? ["To see a transaction in full, run: concordat history ID"] : [] };
};

const listTransactions = async (listing: Listing): Promise<Answer> => {
  const { daemon, terminal, query } = listing;
  // Fetch one entry per transaction, because the table shows an entry's name only for single-entry transactions.
  const path = pathOf("", terminal.json ? query : { ...query, entries: "1" });
  const { transactions, next, similarActors } = await daemon.json<HistoryPageJson>({ method: "GET", path });
  if (transactions.length === 0)
    return {
      json: [],
      says: ["No transactions found.", ...similarActorLines(similarActors)],
      notes: nextPageNotes(next),
    };
  const names = await namesIn(transactions, listing);
  const rows = transactions.map((transaction) => rowOf(transaction, listing, names));
  return { json: transactions, ...listOf(rows, terminal), notes: nextPageNotes(next) };
};

/**
 * Reads the selected transaction with up to `limit` of its entries. If the entries are large, this may take several
 * pages.
 */
const readTransaction = async (
  daemon: DaemonClient,
  query: Listing["query"],
  limit: string,
  from = 0,
): Promise<readonly RecordedTransactionJson[]> => {
  const paging = from === 0 ? { entries: limit } : { entries: String(Number(limit) - from), entriesFrom: String(from) };
  const path = pathOf("", { ...query, ...paging });
  const { transactions } = await daemon.json<HistoryPageJson>({ method: "GET", path });
  const [first] = transactions;
  if (first?.entriesNext === undefined) return transactions;
  const [rest] = await readTransaction(daemon, query, limit, first.entriesNext);
  return [{ ...(rest ?? first), entries: [...first.entries, ...(rest?.entries ?? [])] }];
};

const showTransaction = async (listing: Listing): Promise<Answer> => {
  const { limit = "100", ...query } = listing.query;
  const transactions = await readTransaction(listing.daemon, query, limit);
  if (transactions.length === 0) return { json: [], says: ["No transactions found."] };
  const changes = transactions.flatMap(({ entries }) => entries);
  const total = transactions.reduce((sum, { summary }) => sum + summary.created + summary.changed + summary.deleted, 0);
  const names = await namesIn(transactions, listing);
  const rows = transactions.map((transaction) => rowOf(transaction, listing, names));
  const omitted = `Only ${formatCount(changes.length)} of ${formatEntries(total)} are shown. To see more, raise --limit.`;
  return {
    json: transactions,
    lines: [
      ...detailedTable(rows, listing.terminal.style.width),
      "",
      ...changes.map((change) => printable(withNames(`${change.uuid}  ${changeText(change)}`, names))),
    ],
    notes: changes.length < total ? [omitted] : [],
  };
};

const listDeleted = async ({ daemon, terminal, query, view }: Listing): Promise<Answer> => {
  const { entries, next } = await daemon.json<DeletedPageJson>({ method: "GET", path: pathOf("/deleted", query) });
  if (entries.length === 0) return { json: [], says: ["No deleted entries found."], notes: nextPageNotes(next) };
  const names = await readEntryNames(daemon, terminal.json ? [] : entries);
  const rows = entries.map((entry) => deletedRow(entry, names, view));
  return { json: entries, ...listOf(rows, terminal), notes: nextPageNotes(next) };
};

const EVENT_ID = "id: ";
const EVENT_DATA = "data: ";
const followTransactions = (listing: Listing, after: string | undefined): Promise<ExitCode> =>
  interruptible(async (signal) => {
    const { daemon, terminal, query, view } = listing;
    const path = pathOf("/feed", {
      ...query,
      ...(after !== undefined && { after }),
      ...(!terminal.json && { entries: "1" }),
    });
    let position = after;
    const print = async (json: string): Promise<void> => {
      if (terminal.json) return terminal.print(json);
      const transaction: (RecordedTransactionJson & { kind: "transaction" }) | { kind: "gap" } = JSON.parse(json);
      if (transaction.kind === "gap") return terminal.print("Transactions may be missing here.");
      const names = await namesIn([transaction], listing);
      const row = rowOf(transaction, { ...listing, view: { ...view, now: new Date() } }, names);
      return terminal.print(cellsOf(row).join("  "));
    };
    try {
      for await (const lines of textLines(strictTexts(daemon.bytes({ method: "GET", path, signal }), "utf-8")))
        for (const line of lines) {
          if (line.startsWith(EVENT_ID)) position = line.slice(EVENT_ID.length);
          if (line.startsWith(EVENT_DATA)) await print(line.slice(EVENT_DATA.length));
        }
    } catch (error) {
      if (!signal.aborted) throw error;
    }
    if (signal.aborted) return EXIT_CODE.ok;
    throw new CommandError("The node closed the feed, probably because it is shutting down.", {
      code: "daemon_gone",
      remedy: `To continue without missing a transaction, run the command again with: --after ${position}`,
    });
  });
