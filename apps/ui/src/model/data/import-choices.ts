import type { UploadOutcome } from "@concordat/import";
import { shellWord } from "../command-twin.js";
import { formatCount, formatEntries } from "../quantity.js";

/**
 * The options for an import, expressed as `concordat import` flags without the leading dashes. A boolean flag has the
 * value "true".
 */
export type ImportChoices = readonly (readonly [flag: string, value: string])[];

export const SWITCHES = [
  "no-key",
  "no-kind",
  "no-area",
  "no-update",
  "no-create",
  "restart",
  "replace",
  "keep-changes",
  "apply-edits",
  "bare",
];

/** The groups of mutually exclusive flags. */
const ALTERNATIVES = [
  ["key", "no-key", "restart"],
  ["kind", "no-kind"],
  ["area", "no-area"],
  ["keep-changes", "apply-edits"],
  ["update", "no-update", "replace"],
  ["keep-changes", "replace"],
];

export const choiceOf = (choices: ImportChoices, flag: string): string | undefined =>
  choices.find(([one]) => one === flag)?.[1];

/** Returns all values of a flag that can be repeated. */
export const choicesOf = (choices: ImportChoices, flag: string): readonly string[] =>
  choices.flatMap(([one, value]) => (one === flag ? value : []));

/** Sets a flag, and removes the flags that conflict with it. If no values are given, the flag itself is removed too. */
export const withChoice = (choices: ImportChoices, flag: string, ...values: readonly string[]): ImportChoices => {
  const replaced = [flag, ...ALTERNATIVES.filter((group) => group.includes(flag)).flat()];
  const added = values.filter((value) => value !== "").map((value) => [flag, value] as const);
  return [...choices.filter(([one]) => !replaced.includes(one)), ...added];
};

/** Returns the choices with spaces and empty names removed from a partly typed column list. */
export const givenChoices = (choices: ImportChoices): ImportChoices =>
  choices
    .map(([flag, value]) => [flag, flag === "separator" ? value : value.trim()] as const)
    .filter(([, value]) => value);

/** Returns the command that imports the file with the same options. */
export const importCommand = (file: string, choices: ImportChoices, suffix: string): string => {
  const flags = givenChoices(choices).flatMap(([flag, value]) =>
    SWITCHES.includes(flag) ? [`--${flag}`] : [`--${flag}`, value],
  );
  return `concordat import ${[file, ...flags].map(shellWord).join(" ")}${suffix}`;
};

/** The flags that take one value for each column. */
const PER_COLUMN = ["text", "null", "date", "reference"];

/** Applies the choices from a remedy. The earlier choices for other columns are kept. */
export const withRemedy = (choices: ImportChoices, remedy: ImportChoices): ImportChoices => {
  const others = remedy.filter(([flag]) => !PER_COLUMN.includes(flag));
  const replaced = others.reduce((all, [flag]) => withChoice(all, flag, ...choicesOf(others, flag)), choices);
  return [...replaced, ...remedy.filter(([flag]) => PER_COLUMN.includes(flag))];
};

/** Returns whether the file's values win in a column that needs a decision. */
export const isUpdated = (choices: ImportChoices, column: string): boolean =>
  choiceOf(choices, "update") === undefined && choiceOf(choices, "no-update") === undefined
    ? choiceOf(choices, "apply-edits") !== undefined
    : choicesOf(choices, "update").includes(column);

/** Lets the file's values win in `columns`, and keeps the database's values in all other columns. */
export const withUpdated = (choices: ImportChoices, columns: readonly string[]): ImportChoices =>
  columns.length > 0 ? withChoice(choices, "update", ...columns) : withChoice(choices, "no-update", "true");

/** Returns the label of the button that confirms an import, or `undefined` if the import would write nothing. */
export const importAction = ({ created, updated }: Pick<UploadOutcome, "created" | "updated">): string | undefined => {
  if (updated === 0) return created === 0 ? undefined : `Create ${formatEntries(created)}`;
  const replaces = `values in ${formatEntries(updated)}`;
  return created === 0 ? `Replace ${replaces}` : `Create ${formatCount(created)} and replace ${replaces}`;
};

/** Returns whether two import plans for the same file would write the same rows and overwrite the same values. */
export const isSamePlan = (one: UploadOutcome | undefined, other: UploadOutcome | undefined): boolean => {
  const effectOf = ({ created, updated, replacedHash }: UploadOutcome): string =>
    JSON.stringify([created, updated, replacedHash]);
  return one !== undefined && other !== undefined && effectOf(one) === effectOf(other);
};

/** Explains the counts in an import plan, with one or two sentences per topic. */
export const outcomeNotes = (outcome: UploadOutcome, choices: ImportChoices): readonly string[] => {
  const { key, created, updated, unchanged, skipped, missing } = outcome;
  const were = (count: number): string => `${formatEntries(count)} ${count === 1 ? "was" : "were"}`;
  return [
    created + updated === 0 && "The import would not change anything.",
    key !== undefined && updated + unchanged > 0 && `Rows are matched to entries by ${key}.`,
    skipped.changed > 0 && `The database keeps its differing values in ${formatEntries(skipped.changed)}.`,
    skipped.deleted > 0 &&
      (choiceOf(choices, "no-create") === undefined
        ? `${were(skipped.deleted)} deleted in the meantime. Choose “Overwrite later changes” to restore from the file.`
        : `The rows without an entry are skipped.`),
    missing > 0 && `${were(missing)} not in this file. An import never deletes entries.`,
  ].filter((note) => note !== false);
};
