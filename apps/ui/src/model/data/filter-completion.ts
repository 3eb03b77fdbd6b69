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

const TOKEN = /"(?:[^"\\]|\\.)*"?|[()]|[^\s()"]+/g;

/** Returns the completions for `before`, which is the input up to the caret. */
export const completionsOf = (before: string, { attributes, valuesOf }: FilterWords): Completions => {
  const tokens = [...before.matchAll(TOKEN)];
  const last = tokens.at(-1);
  const isOpen = last !== undefined && last.index + last[0].length === before.length && !/[()]/.test(last[0]);
  const { place, name } = placeAfter(tokens.slice(0, isOpen ? -1 : undefined).map(([token]) => token));
  const typed = isOpen ? last[0] : "";
  const from = before.length - typed.length;
  const options = optionsAt(place, name, attributes, valuesOf).filter(
    ({ text }) => text !== typed && startsWith(text, typed),
  );
  return { from, options: options.slice(0, OPTIONS_MAX) };
};

const startsWith = (text: string, typed: string): boolean => {
  const plain = (one: string): string => one.replace(/^"/, "").toLowerCase();
  return plain(text).startsWith(plain(typed));
};

const placeAfter = (tokens: readonly string[]): { readonly place: Place; readonly name: string } => {
  let [place, name]: [Place, string] = ["name", ""];
  for (const token of tokens) {
    if (token === "(" || token === ")") place = token === "(" ? "name" : "joint";
    else if (place === "name") {
      if (token.toLowerCase() === "not") continue;
      [place, name] = ["operator", unquoted(token)];
    } else if (place === "operator") place = token.toLowerCase() === "pr" ? "joint" : "value";
    else place = place === "value" ? "joint" : "name";
  }
  return { place, name };
};

const unquoted = (token: string): string => {
  try {
    return token.startsWith('"') ? (JSON.parse(token) as string) : token;
  } catch {
    return token;
  }
};

const optionsAt = (
  place: Place,
  name: string,
  attributes: readonly string[],
  valuesOf: FilterWords["valuesOf"],
): readonly Completion[] => {
  switch (place) {
    case "name":
      return attributes.map((attribute) => ({ text: pathText(attribute), hint: "attribute" }));
    case "operator":
      return Object.entries(OPERATORS).map(([text, hint]) => ({ text, hint }));
    case "value": {
      const values = valuesOf(name).filter((value) => value !== null && typeof value !== "object");
      return [...new Set(values.map((value) => JSON.stringify(value)))].map((text) => ({ text, hint: "value" }));
    }
    case "joint":
      return [
        { text: "and", hint: "both conditions must match" },
        { text: "or", hint: "either condition must match" },
      ];
  }
};

/** Formats an attribute name for a filter, with quotes if it contains special characters. */
export const pathText = (attribute: string): string =>
  /^[\p{L}\p{N}_$][\p{L}\p{M}\p{N}_$.:-]*$/u.test(attribute) ? attribute : JSON.stringify(attribute);
