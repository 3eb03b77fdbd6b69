// A validator is an opaque function, so these functions find out what it accepts by calling it. `members` is the path
// of a CSV column within the validated value.
import type { StandardSchema } from "@concordat/replica";
import { readCell } from "./cell.js";

/** Returns whether a validator takes strings in a column, and neither numbers nor booleans. */
export const takesOnlyStrings = (
  validator: StandardSchema,
  members: readonly string[],
  cells: readonly string[],
): boolean => {
  const { issues } = tryValue(validator, members, 0);
  const expectsString = ({ expected, path = [] }: Issue): boolean =>
    path.length === members.length && STRING.test(String(expected));
  if (issues.some(expectsString)) return true;
  // An enum, a coercion or a fallback does not name the type that it expects, but its output reveals that type.
  const typesFor = (values: readonly unknown[]): string[] =>
    values.flatMap((given) => tryValue(validator, members, given).type ?? []);
  const texts = [["1", "true", ...cells], issues.flatMap(listMentioned)].flatMap((some) =>
    [...new Set(some)].slice(0, PROBES_MAX),
  );
  const parsed = texts
    .flatMap((cell) =>
      (["point", "comma"] as const).map((decimal) => readCell(cell, { isText: false, decimal, hasTruths: true }).json),
    )
    .filter((json) => typeof json !== "object");
  return typesFor(texts).includes("string") && typesFor(parsed).every((type) => type === "string");
};

/** Returns whether a validator accepts an array or an object in a column, and does not turn it into a string. */
export const takesStructure = (validator: StandardSchema, members: readonly string[], value: unknown): boolean =>
  (tryValue(validator, members, value).type ?? "string") !== "string";

const PROBES_MAX = 100;

/** Matches the `expected` property with which Zod, Valibot and ArkType ask for a string. */
const STRING = /^(?:a )?string(?:(?:,| or) (?:null|undefined))*$/;

interface Issue {
  readonly message?: string;
  readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined;
  readonly expected?: unknown;
}

/** Returns the strings and numbers in an issue. They include the choices of an enum, whichever library reports them. */
const listMentioned = (issue: Issue): readonly string[] => {
  let text = String(issue.message);
  try {
    text += JSON.stringify(issue);
  } catch {
    // The message remains if an issue has a cycle or a bigint.
  }
  return [...text.split(/["'\\]+/), ...(text.match(/-?\d+(?:\.\d+)?/g) ?? [])];
};

/** Returns the issues that a value causes in a column, or else the type of the value that would be stored. */
const tryValue = (
  validator: StandardSchema,
  members: readonly string[],
  given: unknown,
): { readonly issues: readonly Issue[]; readonly type?: string | undefined } => {
  const result = resultOf(
    validator,
    members.reduceRight((inner, key) => ({ [key]: inner }), given),
  );
  if (result === undefined) return { issues: [] };
  const isInColumn = ({ path = [] }: Issue): boolean => {
    const keys = Array.from(path, (part) => String(typeof part === "object" ? part.key : part));
    return members.every((member, at) => keys[at] === member);
  };
  const issues = Array.from(result.issues ?? []).filter(isInColumn);
  if (issues.length > 0) return { issues };
  // An object that lacks its other properties has no output, but the value in this column was not at fault.
  const value = result.issues ? given : members.reduce((outer, key) => Object(outer)[key], result.value);
  return { issues, type: value === undefined || value === null ? undefined : typeof value };
};

/** Returns `undefined` if the validator throws or is asynchronous. Such a validator fails in a write, too. */
const resultOf = (
  validator: StandardSchema,
  value: unknown,
): { readonly value?: unknown; readonly issues?: readonly Issue[] | undefined } | undefined => {
  try {
    const result = validator["~standard"].validate(value);
    if (!("then" in result)) return result;
    result.then(undefined, () => undefined);
  } catch {
    // The write reports the error.
  }
  return undefined;
};
