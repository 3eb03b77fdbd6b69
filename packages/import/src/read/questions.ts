import type { Json } from "@concordat/json";
import { CommandError, formatCount, shellCommand } from "@concordat/system";
import { shortened } from "../cell/cell.js";
import { type DifferentValue, EXAMPLES_MAX, type OpenColumn } from "../write/import-request.js";
import { textOf } from "../write/print.js";
import type { MatchOptions } from "./refusals.js";
import type { SentRows, SomeLines } from "./sent-rows.js";

/** A decision without which an import could undo somebody's change or deletion. See `NewRowClass` for the topics. */
export type Question =
  | {
      readonly topic: "columns";
      readonly columns: readonly OpenColumn[];
      /** Whether the file has no UUIDs and no previous edition, so that no row shows what its author has seen. */
      readonly isBareList: boolean;
      /** Whether `--keep-changes` or `--apply-edits` is given, and has left the cells of rows without a UUID undecided. */
      readonly needsUpdate: boolean;
    }
  | { readonly topic: "listed" | "purged"; readonly rows: SomeLines }
  | { readonly topic: "keyless"; readonly rows: SomeLines; readonly suggestedKey: readonly string[] | undefined };

/**
 * Returns the decisions that a plan needs, and that the options have not made. This function is pure.
 *
 * @param isResumed whether an import of the same bytes was interrupted. It has already had the consent to its new rows.
 */
export const openQuestions = (sent: SentRows, options: MatchOptions, isResumed: boolean): readonly Question[] => {
  const { applyEdits, keepChanges, key, previous, replace, restart, update } = options;
  const { keyless, listed, purged } = sent.absent;
  const isBareList = sent.rows.listed === sent.imported && previous === undefined;
  const allowsKeyless = isResumed || key === false || restart;
  const allowsListed =
    isResumed || replace || (previous ?? update) !== undefined || (!isBareList && (applyEdits || keepChanges));
  const questions: Question[] = [];
  const needsUpdate = applyEdits === true || keepChanges === true;
  if (sent.isUndecided)
    questions.push({ topic: "columns", columns: [...sent.openColumns.values()], isBareList, needsUpdate });
  if (purged.count > 0) questions.push({ topic: "purged", rows: purged });
  if (keyless.count > 0 && !allowsKeyless)
    questions.push({ topic: "keyless", rows: keyless, suggestedKey: sent.suggestedKey });
  // If no row is known, the file is taken for a first import.
  if (listed.count > 0 && sent.rows.known > 0 && !allowsListed) questions.push({ topic: "listed", rows: listed });
  return questions;
};

export interface RefusalStyle {
  /** Whether the error lists the first differing cells. The default is true. */
  readonly showsCells?: boolean;
  /** Returns the whole command with more options. By default, the remedy has only those options. */
  readonly commandWith?: (words: readonly string[]) => string;
}

/** Returns the error for the first of `questions`. Its remedy lists the answers. */
export const undecidedRefusal = (
  file: string,
  questions: readonly Question[],
  { showsCells = true, commandWith }: RefusalStyle = {},
): CommandError => {
  const question = questions[0] as Question;
  const choices = choicesFor(question).map(([purpose, ...words]) =>
    commandWith ? `${purpose}:\n  ${commandWith(words)}` : `${purpose}:  ${shellCommand(...words)}`,
  );
  const createsDeleted = question.topic === "columns" && questions.some(({ topic }) => topic === "listed");
  return new CommandError(`${file}: ${problemOf(question)} Nothing was imported.`, {
    code: question.topic === "keyless" ? "other_import" : "import_stopped",
    details: question.topic === "columns" && showsCells ? cellLines(firstCellsOf(question.columns)) : [],
    remedy: [...choices, ...(createsDeleted ? [DELETED_ROWS] : [])].join("\n"),
  });
};

/** Describes differing cells, with one line for each. */
export const cellLines = (cells: readonly DifferentValue[]): string[] =>
  cells.map(
    ({ file, here, line, name }) =>
      `Line ${formatCount(line)}: ${name} has ${shown(file)} in the file, but ${shown(here)} in the database.`,
  );

const shown = (json: Json): string => (json === null ? "no value" : shortened(textOf(json)));

/** Every column gets its share of the examples. */
const firstCellsOf = (columns: readonly OpenColumn[]): readonly DifferentValue[] =>
  columns
    .flatMap(({ examples }) => examples.slice(0, Math.ceil(EXAMPLES_MAX / columns.length)))
    .slice(0, EXAMPLES_MAX)
    .sort((one, other) => one.line - other.line);

const problemOf = (question: Question): string => {
  if (question.topic === "columns") {
    const columns = question.columns.map(({ column, count }) => `${column} (${formatCount(count)})`);
    return `the file differs from values that its author may not have seen, in ${columns.join(", ")}.`;
  }
  const { count, lines } = question.rows;
  const others = count > 1 ? ` The same applies to ${formatCount(count - 1)} more.` : "";
  const reason = {
    listed: "has no entry, although other lines do, so its entry is either new or was deleted",
    keyless: "has no key, so it could be a new entry or a changed one",
    purged: "has no entry in the database, which may have been deleted since the export",
  }[question.topic];
  return `line ${formatCount(lines[0] ?? 0)} ${reason}.${others}`;
};

/** What an answer achieves, followed by the words to add to the command. */
type Choice = readonly [purpose: string, ...words: string[]];

const PREVIOUS: Choice = [
  "To write only what has changed since the edition that you imported last",
  "--previous",
  "FILE",
];

const DELETED_ROWS =
  "Without the last edition, the import also creates the entries that somebody has deleted long ago.";

const choicesFor = (question: Question): readonly Choice[] => {
  switch (question.topic) {
    case "columns": {
      const update: Choice = [
        "To write the file's values to these columns",
        ...question.columns.flatMap(({ column }) => ["--update", column]),
      ];
      const keep: Choice = ["To keep all of the database's values", "--no-update"];
      if (question.isBareList) return [PREVIOUS, update, keep];
      if (question.needsUpdate) return [update, keep];
      return [
        ["To keep the database's values in these cells, and import the rest", "--keep-changes"],
        ["To write the file's values to these cells, and import the rest", "--apply-edits"],
      ];
    }
    case "listed":
      return [
        PREVIOUS,
        ["To create such entries, even deleted ones", "--no-update"],
        ["To skip the rows that have no entry", "--no-create"],
      ];
    case "keyless":
      return [
        [
          "To match the rows with existing entries",
          ...(question.suggestedKey ?? ["COLUMN"]).flatMap((one) => ["--key", one]),
        ],
        ["To insert the rows as new entries", "--no-key"],
      ];
    case "purged":
      return [
        ["To skip such entries", "--keep-changes"],
        ["To create them", "--apply-edits"],
      ];
  }
};
