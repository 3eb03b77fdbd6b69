import { type ImportChoices, SWITCHES } from "./import-choices.js";

/** The name of the control that stands for each flag of `concordat import`. */
export const OPTION_LABELS = {
  kind: "Kind",
  "no-kind": "Without a kind",
  area: "Area",
  "no-area": "Without an area",
  key: "Match rows to entries by",
  "no-key": "Add new rows",
  restart: "Add all rows again",
  previous: "Last edition",
  update: "Columns to overwrite",
  "no-update": "Keep all differing values",
  "no-create": "Skip rows without an entry",
  replace: "Overwrite later changes",
  "keep-changes": "Keep the database's values",
  "apply-edits": "Write the file's values",
  encoding: "Encoding",
  "time-zone": "Time zone",
  reference: "Foreign keys",
  separator: "Column separator",
  decimal: "Decimal separator",
  columns: "Column names",
  text: "Columns of strings",
  null: "Cells to read as empty",
  date: "Date patterns",
  rows: "Path of the JSON rows",
  bare: "Each JSON object holds attributes directly",
  undo: "Recent imports",
} as const;

/** A button that changes options of an import. */
export interface ImportOffer {
  readonly label: string;
  readonly choices: ImportChoices;
}

/** The remedy for a stopped import, in the terms of the import page. */
export interface ImportAdvice {
  readonly sentences: readonly string[];
  readonly offers: readonly ImportOffer[];
  /** The flags that the remedy mentions without a usable value. A value may be an example or have a placeholder. */
  readonly open: ImportChoices;
}

const FLAG = `(?<![\\w"-])--(${Object.keys(OPTION_LABELS).join("|")})(?![\\w-])`;
const JSON_STRING = String.raw`"(?:[^"\\]|\\.)*"`;
const QUOTED = String.raw`'(?:[^']|'\\''|'')*'`;

/**
 * In a sentence, the word after a flag is its value only if a clause or an alternative ends there. A quoted string
 * matches without a flag, because it comes from the user's file.
 */
const IN_SENTENCE = new RegExp(
  `${JSON_STRING}|${FLAG}(?: (${QUOTED}|(?!--)\\S+?(?=[.,]?$|[.,] | or | instead| --)))?`,
  "g",
);
const IN_LIST = new RegExp(`${FLAG}(?: (?!--)(${QUOTED}|\\S+))?`, "g");

/** Matches a line such as `To update the entries:  --key sku`, which may begin with other sentences. */
const PURPOSE = /^(.*\. )?(To|If) (.*?): {2}(--.*)$/;
const PLACEHOLDER = /\b(?:PATTERN|ATTRIBUTE|COLUMN|FILE|NAME\d*)\b/;
const EXAMPLE = /(?:as in|the form) --/;

/** Converts the remedy that the command would print. Each flag with a usable value becomes a button. */
export const adviceIn = (remedy: string | undefined): ImportAdvice => {
  const lines = (remedy?.split("\n") ?? []).map(adviceInLine);
  return {
    sentences: lines.flatMap(({ sentences }) => sentences),
    offers: lines.flatMap(({ offers }) => offers),
    open: lines.flatMap(({ open }) => open),
  };
};

const adviceInLine = (line: string): ImportAdvice => {
  const [, before, opening, purpose = "", list] = PURPOSE.exec(line) ?? [];
  const flags = list === undefined ? flagsIn(line, IN_SENTENCE) : flagsIn(list, IN_LIST);
  const usable = flags.filter(
    ([flag, value]) => flag !== "undo" && value !== "" && !PLACEHOLDER.test(value) && !EXAMPLE.test(line),
  );
  const open = flags.filter((one) => !usable.includes(one));
  if (opening === "To" && open.length === 0) {
    const label = purpose.charAt(0).toUpperCase() + purpose.slice(1);
    return { sentences: before ? [withoutFlags(before.trim())] : [], offers: [{ label, choices: usable }], open };
  }
  // The page has its own control for the previous edition.
  if (open.some(([flag]) => flag === "previous"))
    return { sentences: [`To ${purpose}, choose that file under “${OPTION_LABELS.previous}”.`], offers: [], open };
  const offers = usable.map((choice) => ({ label: describeChoice(choice), choices: [choice] }));
  return { sentences: [withoutFlags(line)], offers, open };
};

const flagsIn = (text: string, pattern: RegExp): ImportChoices =>
  [...text.matchAll(pattern)].flatMap(([, flag, value = ""]) =>
    flag === undefined ? [] : [[flag, SWITCHES.includes(flag) ? "true" : unquoted(value)] as const],
  );

const unquoted = (value: string): string =>
  value.startsWith("'") ? value.slice(1, -1).replace(/'\\''|''/g, "'") : value;

const describeChoice = ([flag, value]: ImportChoices[number]): string => {
  const label = OPTION_LABELS[flag as keyof typeof OPTION_LABELS];
  return value === "" || SWITCHES.includes(flag) || /^[A-Z]+$/.test(value) ? label : `${label}: ${value}`;
};

/** Replaces the flags in a message of the import with the names of the page's controls. */
export const withoutFlags = (message: string): string =>
  message
    .replace(IN_SENTENCE, (match, flag: string | undefined, value = "") => {
      if (flag === undefined) return match;
      const hasValue = flag !== "undo" && !SWITCHES.includes(flag);
      const rest = hasValue || value === "" ? "" : ` ${value}`;
      return `“${describeChoice([flag, hasValue ? unquoted(value) : ""])}”${rest}`;
    })
    .replace(/\b[Aa]dd “/g, (verb) => (verb.startsWith("A") ? "Choose “" : "choose “"))
    .replace("Rerun the command", "Import the file again");

const DATE_ORDERS = [
  ["DD", "MM", "YYYY"],
  ["MM", "DD", "YYYY"],
  ["YYYY", "MM", "DD"],
];

/** Offers each date pattern that fits a sample cell, with the day that the cell would then mean. */
export const offerDatePatterns = (column: string, sample: string): readonly ImportOffer[] => {
  const [cell = "", separator = ""] = /\d+([-./])\d+\1\d+|\d{8}/.exec(sample) ?? [];
  return DATE_ORDERS.flatMap((order) => {
    const digits = order.map((part) => `(?<${part}>\\d{${separator && part !== "YYYY" ? "1," : ""}${part.length}})`);
    const { YYYY, MM, DD } = new RegExp(`^${digits.join(separator && "\\D")}$`).exec(cell)?.groups ?? {};
    const day = new Date(Date.UTC(Number(YYYY), Number(MM) - 1, Number(DD)));
    if (day.getUTCMonth() + 1 !== Number(MM)) return [];
    const meaning = day.toLocaleDateString("en-GB", { dateStyle: "long", timeZone: "UTC" });
    const choices: ImportChoices = [["date", `${column}=${order.join(separator)}`]];
    return { label: `Read ${cell} in ${column} as ${meaning}`, choices };
  });
};
