import { type AttributeState, shownNamed, type Value, visibleKind } from "@concordat/crdt";
import type { Violation } from "../api/conflict.js";
import { type EntryAttribute, type EntryKind, fitsType, KIND } from "../api/entry-kinds.js";
import { withDates } from "../api/given-value.js";
import type { AttributeSchema } from "../api/schema.js";
import { issuesOf } from "../api/standard-schema.js";
import { dayProblem, isValueType, typedPartsOf, typeProblem } from "../api/value-type.js";
import type { Constraints, DeclaredMerge } from "../database/constraint-index.js";
import { isSafeCounter } from "../merge-type/sole-type.js";
import { visibleState } from "../merge-type/visible-state.js";
import { kindOfEntry, visibleValue } from "../merge-type/visible-value.js";
import { cachedByPair } from "../runtime/cached-by-pair.js";
import type { CheckedEntry } from "./checked-entry.js";
import { changedNames } from "./column-plan.js";
import { hasFittingValue, isFreeCounter, type TypeCheck, typeCheckOf } from "./plain-value.js";
import { referencesOf } from "./ruled-values.js";

/**
 * Lists an entry's schema violations: missing required attributes, references that are not UUIDs, wrong types, and
 * values that validators reject.
 *
 * @param other another state of the same entry. Attributes that are identical in both states are skipped.
 */
export const violationsOf = (
  state: CheckedEntry | undefined,
  constraints: Constraints,
  other?: CheckedEntry,
): Violation[] => {
  if (state?.kind !== "live" || constraints.named.size === 0) return [];
  const { attributes } = state;
  const isOfSameKind = other?.kind === "live" && other.attributes.get(KIND) === attributes.get(KIND);
  const { byName, required } = planChecks(constraints, kindOfEntry(attributes, constraints));
  const names = isOfSameKind ? changedNames(other, state) : [...attributes.keys()];
  if (!isOfSameKind) for (const name of required) if (!attributes.has(name)) names.push(name);
  const found: (Violation & { readonly rank: number })[] = [];
  for (const attribute of names) {
    const stored = attributes.get(attribute);
    for (const { check, isOfKind, problems, rank } of byName.get(attribute) ?? []) {
      if (stored && hasFittingValue(stored, check)) continue;
      if (!isOfKind && other?.kind === "live" && other.attributes.get(attribute) === stored) continue;
      for (const message of problems(stored, state)) found.push({ attribute, message, rank });
    }
  }
  if (found.length === 0) return found;
  return found.sort((one, next) => one.rank - next.rank).map(({ attribute, message }) => ({ attribute, message }));
};

/** The validation of one attribute against one declaration. */
interface AttributeCheck {
  /** The position of the check's violations among all violations of an entry. */
  readonly rank: number;
  readonly isOfKind: boolean;
  /** A plain value that passes this check has no problems. */
  readonly check: TypeCheck | undefined;
  /** Whether an ordinary counter with any safe integer has no problems. */
  readonly takesAnyCount: boolean;
  readonly problems: (stored: AttributeState | undefined, entry: CheckedEntry) => readonly string[];
}

/** Compiles the checks for the entries of one kind, and lists the attributes that they may be required to have. */
export const planChecks = /* @__PURE__ */ cachedByPair((constraints: Constraints, kind: EntryKind | undefined) => {
  const { merges, reference, schema } = constraints;
  const byName = new Map<string, AttributeCheck[]>();
  const required = new Set<string>();
  let rank = 0;
  const add = (name: string, rules: AttributeSchema, isOfKind: boolean, problems: AttributeCheck["problems"]): void => {
    const check = rules.validate || merges.has(name) ? undefined : typeCheckOf(rules);
    const takesAnyCount = isFreeCounter(rules) && (merges.get(name) ?? "counter") === "counter";
    rank += 1;
    byName.set(name, [...(byName.get(name) ?? []), { rank, isOfKind, check, takesAnyCount, problems }]);
    if (rules.required) required.add(name);
  };
  for (const name of reference)
    add(name, { type: "uuid" }, false, (_, entry) =>
      referencesOf(entry, constraints, [name]).flatMap(({ target }) => (target ? [] : "must be the UUID of an entry")),
    );
  for (const [name, rules] of Object.entries(schema))
    add(name, rules, false, (stored) => problemsOf(stored, rules, merges.get(name)));
  for (const [name, attribute] of kind?.byStored ?? [])
    add(name, attribute.rules, true, (stored) =>
      problemsInKind(stored && visibleValue(stored, merges.get(name)), attribute),
    );
  /** Returns whether an attribute's validity follows from its type, without running a validator. */
  const isCertainlyValid = (name: string, state: AttributeState | undefined): boolean => {
    if (state === undefined) return !required.has(name);
    for (const { check, takesAnyCount } of byName.get(name) ?? [])
      if (!(takesAnyCount ? isSafeCounter(state) : hasFittingValue(state, check))) return false;
    return true;
  };
  return { byName, required, isCertainlyValid };
});

/**
 * Describes a violation as a clause without a full stop, such as `"price" is required`. A built-in message directly
 * follows the attribute's name. A validator's message is arbitrary text, so it follows a colon.
 */
export const violationText = ({ attribute, message }: Violation): string =>
  `${JSON.stringify(attribute)}${/^(is|must) /.test(message) ? "" : ":"} ${message.replace(/\.$/, "")}`;

const MISSING = "is required";

const problemsOf = (
  stored: AttributeState | undefined,
  rules: AttributeSchema,
  declared: DeclaredMerge,
): readonly string[] => {
  const { isListed, required, type } = rules;
  if (isListed) return problemsInKind(stored && visibleValue(stored, undefined), { rules, default: undefined });
  if (!required && type === undefined && !hasValidator(rules)) return [];
  if (stored === undefined) return required ? [MISSING] : [];
  const value = visibleValue(stored, declared);
  // A value of an unknown merge type is treated as present.
  if (value === undefined) return required && !shownNamed(stored) ? [MISSING] : [];
  const problem = isValueType(type) && typeProblem(type, value, visibleKind(visibleState(stored, declared)));
  return [...(problem ? [problem] : []), ...rejectionsOf(value, rules)];
};

/** Returns the reasons why a kind rejects `value` for one of its attributes, or an empty list if the value is valid. */
export const problemsInKind = (
  value: Value | undefined,
  { rules, default: instead }: Pick<EntryAttribute, "default" | "rules">,
): readonly string[] => {
  const { merge, required, type } = rules;
  if (value === undefined) return required && instead === undefined ? [MISSING] : [];
  // Reads still return a string that is not a valid calendar day, for consistency with versions that do not support
  // this format.
  const notDay = rules.format && dayProblem(value, merge);
  if (notDay) return [notDay];
  if (fitsType(value, rules)) return rejectionsOf(value, rules);
  return [
    (isValueType(type) && typeProblem(type, value, merge)) || `must be a ${merge}, but is stored as another type`,
  ];
};

/** Returns the messages from the attribute's `validate` rule, and from its `type` if that is a validator. */
const rejectionsOf = (value: Value, { merge, type, validate }: AttributeSchema): readonly string[] => {
  if (validate === undefined && (isValueType(type) || !type)) return [];
  const given = type === "date" ? withDates(value) : value;
  const ofType = isValueType(type) || !type ? [] : typedPartsOf(given, merge).flatMap((part) => issuesOf(type, part));
  return validate ? [...ofType, ...issuesOf(validate, given)] : ofType;
};

export const hasValidator = ({ type, validate }: AttributeSchema): boolean =>
  validate !== undefined || (type !== undefined && !isValueType(type));
