import type { StandardSchema } from "@concordat/replica";
import { readCell } from "./cell.js";

/**
 * Returns whether a validator takes strings, and neither numbers nor booleans. A validator is an opaque function, so
 * this function calls it with invented values and with some of the column's cells.
 *
 * @param members the path of the column within the validated value
 */
export const takesOnlyStrings = (
  validator: StandardSchema,
  members: readonly string[],
  cells: readonly string[],
): boolean => {
  const probe = members.reduceRight<unknown>((inner, key) => ({ [key]: inner }), 0);
  const isAtColumn = ({ path = [] }: Issue): boolean =>
    Array.from(path, (part) => String(typeof part === "object" ? part.key : part)).join() === members.join();
  const issues = Array.from(resultOf(validator, probe).issues ?? []);
  if (issues.some((issue) => isAtColumn(issue) && STRING.test(String(issue.expected)))) return true;
  if (members.length > 0) return false;
  // An enum, a coercion or a fallback does not name the type that it expects, but its output reveals that type.
  const typesFor = (values: readonly unknown[]): string[] =>
    values.flatMap((given) => {
      const { issues: rejected, value } = resultOf(validator, given);
      return rejected || value === undefined || value === null ? [] : typeof value;
    });
  const texts = [...new Set(["1", "true", ...cells])].slice(0, PROBES_MAX);
  const parsed = texts.flatMap((cell) =>
    (["point", "comma"] as const).map((decimal) => readCell(cell, { isText: false, decimal, hasTruths: true }).json),
  );
  return typesFor(texts).includes("string") && typesFor(parsed).every((type) => type === "string");
};

const PROBES_MAX = 100;

/** Matches the `expected` property with which Zod, Valibot and ArkType ask for a string. */
const STRING = /^(?:a )?string(?:(?:,| or) (?:null|undefined))*$/;

interface Issue {
  readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined;
  readonly expected?: unknown;
}

/** A validator that throws or is asynchronous rejects every value, as it does in a write. */
const resultOf = (
  validator: StandardSchema,
  value: unknown,
): { readonly value?: unknown; readonly issues?: readonly Issue[] | undefined } => {
  try {
    const result = validator["~standard"].validate(value);
    if (!("then" in result)) return result;
    result.then(undefined, () => undefined);
  } catch {
    // The write reports the error.
  }
  return { issues: [] };
};
