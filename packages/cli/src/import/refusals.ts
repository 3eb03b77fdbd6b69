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
  if (refused)
    throw refusal(file, refused, key ? "Correct the file, or choose another key with --key COLUMN." : CORRECT);
  if (failure) throw failure.error;
  if (key !== undefined && rows.listed > 0 && rows.keyed === 0)
    throw refusal(file, `no row has a value for ${JSON.stringify(key)}`, "Choose another key with --key COLUMN.");
  if (isTable && doubled.count > 0) {
    const remedy =
      key === undefined ? "To add a row as a new entry, empty its uuid cell." : `Keep only one line for each ${by}.`;
    throw refusal(file, `line ${formatCount(doubled.firstLine)} has the same ${by} as an earlier line`, remedy);
  }
  if (!replaces && unlike > 0 && unlike === counts.changed + counts.same + counts.kept) {
    const remedy = sent.isKeyRemembered
      ? `If the file is unrelated to these entries, add --no-key. To update them anyway, add ${keyOption(by)}.`
      : `If the file is unrelated to these entries, rename its ${by} column. To update them anyway, add --replace.`;
    throw refusal(file, `matching rows by ${by} finds ${formatEntries(unlike)} with unrelated content`, remedy);
  }
};

/** Describes a row that could be either an update to an existing entry or a new entry. */
export const doubtWords = (file: string, { operation, key, differs }: Doubt): string =>
  `${file}: line ${formatCount(operation)} has the same ${key} as an existing entry, but a different ${differs}.`;

/** Returns the error for an import whose rows may be updates or inserts, when there is no terminal to ask the user. */
export const doubtRefusal = (file: string, doubt: Doubt): CommandError => {
  const remedy = [
    `To update the existing entries:  ${keyOption(doubt.key)}`,
    "To insert the rows as new ones:  --no-key",
    "To also insert rows that other files have already imported:  --restart",
  ].join("\n");
  return new CommandError(`${doubtWords(file, doubt)} Nothing was imported.`, { code: "other_import", remedy });
};

const keyOption = (key: string): string => `--key ${/^[\w-]+$/.test(key) ? key : JSON.stringify(key)}`;

const refusal = (file: string, message: string, remedy: string): CommandError =>
  new CommandError(`${file}: ${withFullStop(message)} Nothing was imported.`, { code: "import_stopped", remedy });

const withFullStop = (message: string): string => (message.endsWith(".") ? message : `${message}.`);

/** Describes the row that the daemon rejected, if its error identifies one. */
const refusedLine = ({ batch, error }: NonNullable<SentRows["failure"]>): string | undefined => {
  const row = error instanceof DaemonProblem ? batch[error.operation ?? -1] : undefined;
  // Strip references to the HTTP request, which the user never sees.
  const reason = String(Object(error).message).replace(/^Invalid request body: |\/attributes\//g, "");
  return row && `line ${formatCount(row.line)} was rejected: ${reason}`;
};

/** Returns the error that explains why an import stopped and at which line, or `undefined` if the import completed. */
export const importFailure = (file: string, sent: SentRows, isCancelled: boolean): CommandError | undefined => {
  const { imported, lastLineSent, failure } = sent;
  // Rows are parsed ahead of sending, so a cancelled import may have seen a bad row that it never reached.
  const badRow = isCancelled ? undefined : sent.badRow;
  const lines = failure?.batch.map(({ line }) => formatCount(line)) ?? [];
  const next = lines[0] ?? formatCount(badRow?.line ?? lastLineSent + 1);
  const again = `Rerun the command to resume at line ${next} without creating duplicates.`;
  const after = lastLineSent === 0 ? "Nothing was sent." : `No line after ${formatCount(lastLineSent)} was imported.`;
  const stopped = (message: string, rest: string, remedy = CORRECT, cause?: unknown): CommandError =>
    new CommandError(`${file}: ${withFullStop(message)}`, {
      ...(cause instanceof CommandError && { exitCode: cause.exitCode }),
      code: "import_stopped",
      details: [`Imported ${formatEntries(imported)}. ${rest}`],
      remedy: `${remedy}\n${again}`,
      cause,
    });
  if (failure) {
    const { error } = failure;
    const what = refusedLine(failure) ?? (error instanceof Error ? error.message : String(error));
    const isRefused = error instanceof DaemonProblem;
    const verdict = isRefused
      ? "were not imported, because they share one transaction"
      : "may or may not have been imported";
    return stopped(what, `Lines ${lines[0]} to ${lines.at(-1)} ${verdict}. ${after}`, undefined, error);
  }
  if (badRow) return stopped(`line ${formatCount(badRow.line)} ${badRow.message}`, after, remedyOf(badRow));
  if (!isCancelled) return undefined;
  return new CommandError(`Cancelled after importing ${formatEntries(imported)}.`, {
    code: "cancelled",
    remedy: again,
  });
};
