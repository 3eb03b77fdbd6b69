import type { Doubt, SentRows } from "@concordat/import";
import { CORRECT, remedyOf } from "@concordat/import";
import { CommandError, formatCount, formatEntries } from "@concordat/system";
import { DaemonProblem } from "../client/problem-of.js";

/**
 * Throws a `CommandError` if the file lists an entry twice, lacks the key column, or matches entries that look
 * unrelated.
 */
export const expectOneList = (file: string, isTable: boolean, sent: SentRows, replaces = false): void => {
  const { doubled, unlike, counts, failure, key, rows } = sent;
  const by = key ?? "uuid";
  const refused = failure && refusedLine(failure);
  if (refused) throw refusal(file, refused, key ? `${CORRECT}, or name another column: --key COLUMN` : CORRECT);
  if (failure) throw failure.error;
  if (key !== undefined && rows.listed > 0 && rows.keyed === 0)
    throw refusal(file, `no row has a value for ${JSON.stringify(key)}`, "name another column: --key COLUMN");
  if (isTable && doubled.count > 0) {
    const remedy = key === undefined ? "to add an entry, empty its uuid" : `leave one line for each ${by}`;
    throw refusal(file, `line ${formatCount(doubled.firstLine)} has the ${by} of an earlier line`, remedy);
  }
  if (!replaces && unlike > 0 && unlike === counts.changed + counts.same + counts.kept) {
    const remedy = sent.isKeyRemembered
      ? `if this is another list, add --no-key; if it means these entries, add ${keyOption(by)}`
      : `this is another list: give its column ${by} another name; if it means these entries, add --replace`;
    throw refusal(file, `by ${by}, its rows find ${formatEntries(unlike)} about something else`, remedy);
  }
};

export const doubtWords = ({ operation, key, differs }: Doubt): string =>
  `line ${formatCount(operation)} has the ${key} of an entry, and another ${differs}`;

/** Returns the error for an import whose rows may be updates or inserts, when there is no terminal to ask the user. */
export const doubtRefusal = (file: string, doubt: Doubt): CommandError => {
  const { key } = doubt;
  const remedy = `to change the entries that the rows name, to which others may refer, add ${keyOption(key)}; to add such rows beside them, add --no-key, or --restart for the rows that other files have brought, too`;
  return refusal(file, doubtWords(doubt), remedy, "other_import");
};

const keyOption = (key: string): string => `--key ${/^[\w-]+$/.test(key) ? key : JSON.stringify(key)}`;

const refusal = (file: string, message: string, remedy: string, code?: "other_import"): CommandError =>
  new CommandError(`${file}: ${message}: nothing was imported`, { code: code ?? "import_stopped", remedy });

/** Describes the row that the daemon rejected, if its error identifies one. */
const refusedLine = ({ batch, error }: NonNullable<SentRows["failure"]>): string | undefined => {
  const row = error instanceof DaemonProblem ? batch[error.operation ?? -1] : undefined;
  // Strip references to the HTTP request, which the user never sees.
  const reason = String(Object(error).message).replace(/^The body has the wrong shape: |\/attributes\//g, "");
  return row && `line ${formatCount(row.line)} was refused: ${reason}`;
};

/** Returns the error that explains why an import stopped and at which line, or `undefined` if the import completed. */
export const importFailure = (file: string, sent: SentRows, isCancelled: boolean): CommandError | undefined => {
  const { imported, lastLineSent, failure } = sent;
  // Rows are parsed ahead of sending, so a cancelled import may have seen a bad row that it never reached.
  const badRow = isCancelled ? undefined : sent.badRow;
  const lines = failure?.batch.map(({ line }) => formatCount(line)) ?? [];
  const next = lines[0] ?? formatCount(badRow?.line ?? lastLineSent + 1);
  const again = `run the command again: it continues at line ${next} without duplicates`;
  const after = lastLineSent === 0 ? "nothing was sent" : `no line after ${formatCount(lastLineSent)} was imported`;
  const stopped = (message: string, rest: string, remedy = CORRECT, cause?: unknown): CommandError =>
    new CommandError(`${file}: ${message}`, {
      ...(cause instanceof CommandError && { exitCode: cause.exitCode }),
      code: "import_stopped",
      details: [`imported ${formatEntries(imported)}; ${rest}`],
      remedy: `${remedy}, then ${again}`,
      cause,
    });
  if (failure) {
    const { error } = failure;
    const what = refusedLine(failure) ?? (error instanceof Error ? error.message : String(error));
    const isRefused = error instanceof DaemonProblem;
    const verdict = isRefused ? "were not, because each transaction succeeds or fails as a whole" : "may have been";
    return stopped(what, `lines ${lines[0]} to ${lines.at(-1)} ${verdict}; ${after}`, undefined, error);
  }
  if (badRow) return stopped(`line ${formatCount(badRow.line)} ${badRow.message}`, after, remedyOf(badRow));
  if (!isCancelled) return undefined;
  return new CommandError(`cancelled: imported ${formatEntries(imported)}`, { code: "cancelled", remedy: again });
};
