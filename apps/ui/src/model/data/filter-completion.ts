import type { Json } from "@concordat/http-api/json";

export interface Completion {
  /** The text that replaces the input between `from` and the caret. */
  readonly text: string;
  readonly hint: string;
}

export interface Completions {
  readonly from: number;
  readonly options: readonly Completion[];
}

export interface FilterWords {
  readonly attributes: readonly string[];
  /** Returns sample values of an attribute, most useful first. */
  readonly valuesOf: (attribute: string) => readonly Json[];
  /**
   * Returns the completion suggestions for the entries that an attribute refers to, or `undefined` if the attribute is
   * not a reference.
   */
  readonly referredBy?: (attribute: string) => FilterWords | undefined;
}

type Place = "name" | "operator" | "value" | "joint";

export const OPERATORS: Readonly<Record<string, string>> = {
  eq: "is",
  ne: "is not",
  co: "contains",
  sw: "starts with",
  ew: "ends with",
  gt: "is greater than",
  ge: "is at least",
  lt: "is less than",
  le: "is at most",
  pr: "has a value",
};

const OPTIONS_MAX = 12;

const TOKEN = /"(?:[^"\\]|\\.)*"?|[()[\]]|[^\s()[\]"]+/g;

/** The metadata fields that a filter can use, with their hints. */
const METADATA: Readonly<Record<string, string>> = {
  "@createdAt": "when the entry was created",
  "@modifiedAt": "when the entry was last changed",
  "@uuid": "the UUID of the entry",
};

/** The operators that cannot be used on metadata fields. */
const OF_STRINGS = ["co", "sw", "ew", "pr"];

/** Returns the completions for `before`, which is the input up to the caret. */
export const completionsOf = (before: string, words: FilterWords): Completions => {
  const tokens = [...before.matchAll(TOKEN)];
  const last = tokens.at(-1);
  const isOpen = last !== undefined && last.index + last[0].length === before.length && !/^[()[\]]$/.test(last[0]);
  const position = positionAfter(
    tokens.slice(0, isOpen ? -1 : undefined).map(([token]) => token),
    words,
  );
  const typed = isOpen ? last[0] : "";
  const from = before.length - typed.length;
  const options = optionsAt(position).filter(({ text }) => text !== typed && startsWith(text, typed));
  return { from, options: options.slice(0, OPTIONS_MAX) };
};

const startsWith = (text: string, typed: string): boolean => {
  const plain = (one: string): string => one.replace(/^"/, "").toLowerCase();
  return plain(text).startsWith(plain(typed));
};

interface Position {
  readonly place: Place;
  /** The most recent attribute name in the input, as it was typed. */
  readonly name: string;
  /** The attribute names and sample values that can be suggested at this position in the filter. */
  readonly words: FilterWords;
  /** The position of the enclosing reference condition, if its brackets are still open. */
  readonly outer?: Position | undefined;
}

const NO_WORDS: FilterWords = { attributes: [], valuesOf: () => [] };

const positionAfter = (tokens: readonly string[], words: FilterWords): Position =>
  tokens.reduce(nextPosition, { place: "name", name: "", words });

const nextPosition = (at: Position, token: string): Position => {
  const word = token.toLowerCase();
  if (token === "[")
    return { place: "name", name: "", words: at.words.referredBy?.(unquoted(at.name)) ?? NO_WORDS, outer: at };
  if (token === "]") return { ...(at.outer ?? at), place: "joint" };
  if (token === "(" || token === ")") return { ...at, place: token === "(" ? "name" : "joint" };
  if (at.place === "name") return word === "not" ? at : { ...at, place: "operator", name: token };
  if (at.place === "operator") return { ...at, place: word === "pr" ? "joint" : "value" };
  return { ...at, place: at.place === "value" ? "joint" : "name" };
};

const unquoted = (token: string): string => {
  try {
    return token.startsWith('"') ? (JSON.parse(token) as string) : token;
  } catch {
    return token;
  }
};

const optionsAt = ({ place, name, words, outer }: Position): readonly Completion[] => {
  const isMetadata = Object.hasOwn(METADATA, name);
  switch (place) {
    case "name":
      return [
        ...words.attributes.map((attribute) => ({ text: pathText(attribute), hint: "attribute" })),
        ...Object.entries(METADATA).map(([text, hint]) => ({ text, hint })),
      ];
    case "operator": {
      const operators = Object.entries(OPERATORS).filter(([text]) => !isMetadata || !OF_STRINGS.includes(text));
      const through = words.referredBy?.(unquoted(name)) ? [{ text: "[", hint: "refers to an entry where" }] : [];
      return [...operators.map(([text, hint]) => ({ text, hint })), ...through];
    }
    case "value": {
      const values = words.valuesOf(unquoted(name)).filter((value) => value !== null && typeof value !== "object");
      return [...new Set(values.map((value) => JSON.stringify(value)))].map((text) => ({ text, hint: "value" }));
    }
    case "joint":
      return [
        { text: "and", hint: "both conditions must match" },
        { text: "or", hint: "either condition must match" },
        ...(outer ? [{ text: "]", hint: `ends the conditions on ${outer.name}` }] : []),
      ];
  }
};

/** Formats an attribute name for a filter, with quotes if it contains special characters. */
export const pathText = (attribute: string): string =>
  /^[\p{L}\p{N}_$][\p{L}\p{M}\p{N}_$.:-]*$/u.test(attribute) ? attribute : JSON.stringify(attribute);
