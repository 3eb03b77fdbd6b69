import type { RuleJson } from "@concordat/daemon";

/** The settings that the schema form shows as checkboxes. */
export const FLAGS = ["required", "unique", "index", "ordered"] as const;

/**
 * The settings of one attribute, by name. A boolean setting such as `required` has the value `true`. An unset setting
 * is absent or empty.
 */
export type Settings = Readonly<Record<string, string>>;

/** Parses settings in command-line notation, such as `type=number` and `required`. */
export const settingsOf = (words: readonly string[]): Settings =>
  Object.fromEntries(
    words.map((word) => {
      const end = word.indexOf("=");
      return end < 0 ? [word, "true"] : [word.slice(0, end), word.slice(end + 1)];
    }),
  );

/**
 * Returns the command-line settings that turn `before` into `after`. Unchanged settings are omitted. This preserves
 * settings that the form does not support, as well as concurrent changes to other settings.
 */
export const changedWords = (before: Settings, after: Settings): readonly string[] =>
  Object.keys({ ...before, ...after }).flatMap((name) => {
    const value = after[name] ?? "";
    if (value === (before[name] ?? "")) return [];
    if (name === "default") return [defaultWord(value, after)];
    if (name === "fixed" && value === "") return ["no-fixed"];
    // History is the only setting that is on by default.
    if (value === "") return [`${name}=${name === "history"}`];
    if (name === "uniqueWith" || name === "indexWith")
      return [
        `${name}=${value
          .trim()
          .split(/\s*,\s*/)
          .join()}`,
      ];
    return [value === "true" ? name : `${name}=${value}`];
  });

const defaultWord = (value: string, { type, merge = "" }: Settings): string => {
  if (value === "") return "no-default";
  // The node parses a default as JSON if it can, so the string "5" has to be quoted.
  const isString = type === "string" && (merge === "" || merge === "register");
  return `default=${isString ? JSON.stringify(value) : value}`;
};

export interface AttributeName {
  /** The kind, or an empty string for an attribute that applies to all kinds. */
  readonly kind: string;
  readonly attribute: string;
}

/** Splits a name such as `product.price` at its first dot. */
export const splitName = (name: string): AttributeName => {
  const dot = name.indexOf(".");
  return { kind: name.slice(0, Math.max(0, dot)), attribute: name.slice(dot + 1) };
};

/**
 * Returns the attribute name in the form that commands accept, such as `product.price`. If there is no kind and the
 * attribute name contains a dot, the result starts with a dot.
 */
export const joinName = ({ kind, attribute }: AttributeName): string =>
  kind === "" && !attribute.includes(".") ? attribute : `${kind}.${attribute}`;

const LABELS = new Map<string, (value: string) => string>([
  ["required", () => "Required"],
  ["unique", () => "Unique"],
  ["index", () => "Indexed"],
  ["ordered", () => "Ordered"],
  ["reference", (kind) => (kind === "true" ? "Reference" : `Refers to ${kind}`)],
  ["belongs", (how) => (how === "cascade" ? "Deleted with its parent" : "Follows its parent")],
  ["default", (value) => `Default: ${value}`],
  ["fixed", (value) => (value === "true" ? "Fixed area" : "Movable with sites")],
  ["history", () => "No history"],
  ["initial", (value) => `Initial: ${value}`],
  ["uniqueWith", (names) => `Unique with ${names.replaceAll(",", ", ")}`],
  ["indexWith", (names) => `Indexed with ${names.replaceAll(",", ", ")}`],
]);

/**
 * Describes every setting except the type and the merge type. An unknown setting from a newer version is shown in its
 * command-line notation.
 */
export const constraintLabels = ({ type: _type, merge: _merge, ...others }: Settings): readonly string[] =>
  Object.entries(others).map(([name, value]) => LABELS.get(name)?.(value) ?? `${name}=${value}`);

/** Returns an attribute's settings from the shared schema, such as `type=number required`. */
export const settingsText = (rules: readonly Pick<RuleJson, "name" | "rules">[] | undefined, name: string): string =>
  rules?.find((one) => one.name === name)?.rules.join(" ") || "not in the schema";
