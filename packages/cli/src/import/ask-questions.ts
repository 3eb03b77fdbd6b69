import type { MatchOptions } from "@concordat/import";
import { cellLines, type Question, type SomeLines } from "@concordat/import/internal";
import { formatCount } from "@concordat/system";
import { confirm } from "../terminal/confirm.js";
import type { Terminal } from "../terminal/terminal.js";
import { linesOf } from "./report.js";

/** The number of cells that are shown for each column. */
const CELLS_SHOWN = 5;

const PREVIOUS_HINT =
  "If you have the edition that you imported last, press Ctrl-C and add --previous FILE. The import then keeps all changes and deletions.";

/**
 * Asks the user for the decisions that an import lacks.
 *
 * @returns the options that make those decisions, or `undefined` if an answer leaves no way to import the file
 */
export const askQuestions = async (
  terminal: Terminal,
  questions: readonly Question[],
): Promise<MatchOptions | undefined> => {
  const isList = questions.some((one) => one.topic === "listed" || (one.topic === "columns" && one.isBareList));
  if (isList) terminal.say(PREVIOUS_HINT);
  let answers: MatchOptions = {};
  for (const question of questions) {
    const answer = await ask(terminal, question);
    if (answer === undefined) return undefined;
    // The columns come first, and a later answer must not replace them.
    answers = { ...answer, ...answers };
  }
  return answers;
};

const ask = async (terminal: Terminal, question: Question): Promise<MatchOptions | undefined> => {
  switch (question.topic) {
    case "columns": {
      const update: string[] = [];
      for (const { column, count, examples } of question.columns) {
        terminal.say(`${column} differs in ${formatCount(count)} ${count === 1 ? "cell" : "cells"}:`);
        for (const line of cellLines(examples.slice(0, CELLS_SHOWN))) terminal.say(`  ${line}`);
        if (await confirm("Write the file's values to this column?")) update.push(column);
      }
      return { update: update.length > 0 && update };
    }
    case "listed":
      terminal.say(`${rowsHave(question.rows)} no entry. Such a row is new, or somebody has deleted its entry.`);
      return (await confirm("Create the missing entries?")) ? { update: false } : { create: false };
    case "purged":
      terminal.say(`${rowsHave(question.rows)} no entry. Somebody may have deleted it since the export.`);
      return (await confirm("Create the missing entries?")) ? { applyEdits: true } : { keepChanges: true };
    case "keyless":
      terminal.say(`${rowsHave(question.rows)} no key. Such a row is new, or is a changed version of an entry.`);
      return (await confirm("Insert such rows as new entries?")) ? { key: false } : undefined;
  }
};

const rowsHave = (rows: SomeLines): string =>
  rows.count === 1 ? `1 row (${linesOf(rows)}) has` : `${formatCount(rows.count)} rows (${linesOf(rows)}) have`;
