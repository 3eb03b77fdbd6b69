import type { Json } from "@concordat/json";
import type { StandardSchema } from "@concordat/replica";
import { declaredTypeOf } from "../cell/declared-type.js";
import { takesOnlyStrings, takesStructure } from "../cell/string-validator.js";
import type { Column } from "./column.js";
import type { Schema } from "./import-options.js";

type Rules = Schema[string];

/** Returns an attribute's type if it is the same in all of `kinds`, and whether any of them requires a value. */
export const findDeclared = (
  rules: Rules | undefined,
  kinds: ReadonlySet<string>,
): Pick<Column, "declaredType" | "isRequired"> => {
  const global = rules?.byKind ? rules.byKind.get("") : rules;
  const ofKinds = [...kinds].map((kind) => rules?.byKind?.get(kind));
  const [declaredType, ...others] = new Set(ofKinds.map((own) => declaredTypeOf(global) ?? declaredTypeOf(own)));
  return {
    ...(declaredType && others.length === 0 && { declaredType }),
    ...([global, ...ofKinds].some((own) => own?.required) && { isRequired: true }),
  };
};

/** Describes where the schema declares that a column holds strings. */
export interface DeclaredStrings {
  /** The kinds with such a declaration. The empty name stands for a declaration that applies to all entries. */
  readonly kinds: readonly string[];
  /** Whether no kind declares another type. */
  readonly isUnanimous: boolean;
  /** Whether any of the kinds declares a set, whose cells may be JSON arrays. */
  readonly hasSets: boolean;
  /** Returns whether all of the kinds need a string instead of the given array or object. */
  readonly rejectsStructure: (json: Json) => boolean;
}

/**
 * Finds the declarations of a column as a string, as a set of strings, or as a string within a map or an object.
 *
 * @param cells the column's first cells, on which a validator is tried
 */
export const findDeclaredStrings = (
  schema: Schema,
  [name = "", ...members]: readonly string[],
  cells: readonly string[],
): DeclaredStrings => {
  const membersWithin = (rules: Rules): readonly string[] => members.slice(Number(rules.merge === "map"));
  const holdsStrings = (rules: Rules): boolean => {
    if (rules.merge === "map" && members.length === 0) return false;
    const [validator, within] = [validatorOf(rules), membersWithin(rules)];
    if (validator) return takesOnlyStrings(validator, within, cells);
    return within.length === 0 && (declaredTypeOf(rules) ?? rules.inputType) === "string";
  };
  const merged = schema[name];
  const typed = [...(merged?.byKind ?? [["", merged] as const])].flatMap(([kind, rules]) =>
    rules && (rules.type ?? rules.validate ?? rules.inputType ?? declaredTypeOf(rules)) ? { kind, rules } : [],
  );
  const strings = typed.filter(({ rules }) => holdsStrings(rules));
  return {
    kinds: strings.map(({ kind }) => kind),
    isUnanimous: strings.length > 0 && strings.length === typed.length,
    hasSets: strings.some(({ rules }) => rules.merge === "set"),
    rejectsStructure: (json) =>
      strings.every(({ rules }) => {
        const validator = validatorOf(rules);
        return !validator || !takesStructure(validator, membersWithin(rules), json);
      }),
  };
};

const validatorOf = (rules: Rules): StandardSchema | undefined => {
  const validator = rules.type ?? (rules.merge === "register" ? rules.validate : undefined);
  return Object(validator)["~standard"] ? (validator as StandardSchema) : undefined;
};
