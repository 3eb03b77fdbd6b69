import { Problem } from "@concordat/http-api";
import { type Json, type JsonObject, valueFromJson, valueToJson } from "@concordat/http-api/json";
import type { RuleChange, StatedRule } from "@concordat/replica";

/**
 * Formats an attribute name as `product.price`, or as `price` if it applies to every kind. If a name without a kind
 * itself contains a dot, a leading dot is added.
 */
export const nameOf = ({ kind, attribute }: Pick<StatedRule, "attribute" | "kind">): string =>
  kind === undefined ? `${attribute.includes(".") ? "." : ""}${attribute}` : `${kind}.${attribute}`;

/** The settings whose value is a comma-separated list of attributes. */
const LIST_RULES = ["uniqueWith", "indexWith"];

/** Formats settings in their command-line notation, such as `type=number` and `required`. */
export const wordsOf = ({ rules }: Pick<StatedRule, "rules">): string[] =>
  Object.entries(valueToJson(rules) as JsonObject)
    .map(([rule, value]) => {
      if (value === true) return rule;
      if (LIST_RULES.includes(rule) && Array.isArray(value)) return `${rule}=${value.join()}`;
      return `${rule}=${typeof value === "string" ? value : JSON.stringify(value)}`;
    })
    .sort();

/**
 * Parses an attribute name and its settings. Without `words`, the change removes all settings. Throws a `Problem` for
 * invalid input.
 */
export const changeOf = (name: string, words: readonly string[] | undefined): RuleChange => {
  const dot = name.indexOf(".");
  const [kind, attribute] = [name.slice(0, Math.max(0, dot)), name.slice(dot + 1)];
  if (attribute === "")
    throw new Problem(
      "invalid_body",
      `${JSON.stringify(name)} has no attribute name. Use a name such as product.price.`,
    );
  const rules = words && Object.fromEntries(words.map(ruleIn));
  return { attribute, rules, ...(kind !== "" && { kind }) };
};

const ruleIn = (word: string): readonly [rule: string, value: ReturnType<typeof valueFromJson> | undefined] => {
  const end = word.indexOf("=");
  const [rule, text] = end < 0 ? [word, "true"] : [word.slice(0, end), word.slice(end + 1)];
  // `default=false` and `fixed=false` are settings, so removing one of them needs a separate keyword.
  if (word === "no-default" || word === "no-fixed") return [word.slice("no-".length), undefined];
  if (word === "fixed=false") return [rule, false];
  if (rule === "default") return [rule, valueFromJson(jsonOf(text), "/default")];
  // History records attributes by default, so `history=false` has to be stored explicitly.
  if (rule === "history" && (text === "true" || text === "false")) return [rule, text === "true" ? undefined : false];
  if (LIST_RULES.includes(rule) && end >= 0 && text !== "false") return [rule, text.split(",")];
  return [rule, text === "true" || (text === "false" ? undefined : text)];
};

/** Parses JSON, and falls back to a plain string so that string values need no quotes. */
const jsonOf = (text: string): Json => {
  try {
    return JSON.parse(text) as Json;
  } catch {
    return text;
  }
};
