import { type AttributeState, type EntryState, shownNamed, type Value, visibleKind } from "@concordat/crdt";
import type { Violation } from "../api/conflict.js";
import { type EntryAttribute, fitsType, KIND } from "../api/entry-kinds.js";
import { withDates } from "../api/given-value.js";
import type { AttributeSchema } from "../api/schema.js";
import { issuesOf } from "../api/standard-schema.js";
import { dayProblem, isValueType, typedPartsOf, typeProblem } from "../api/value-type.js";
import type { Constraints, DeclaredMerge } from "../database/constraint-index.js";
import { visibleState } from "../merge-type/visible-state.js";
import { kindOfEntry, visibleValue } from "../merge-type/visible-value.js";
import { referencesOf } from "./ruled-values.js";

/**
 * Lists an entry's schema violations: missing required attributes, references that are not UUIDs, wrong types, and
 * values that validators reject.
 *
 * @param other another state of the same entry. Attributes that are identical in both states are skipped.
 */
export const violationsOf = (
  state: EntryState | undefined,
  constraints: Constraints,
  other?: EntryState,
): Violation[] => {
  if (state?.kind !== "live") return [];
  const { attributes } = state;
  const others = other?.kind === "live" ? other.attributes : undefined;
  const isAlike = (name: string): boolean => others !== undefined && others.get(name) === attributes.get(name);
  const { merges, schema } = constraints;
  const violations: Violation[] = [];
  const add = (attribute: string, messages: readonly string[]): void => {
    for (const message of messages) violations.push({ attribute, message });
  };
  for (const { attribute, target } of referencesOf(state, constraints, constraints.reference))
    if (target === undefined && !isAlike(attribute)) add(attribute, ["must be the UUID of an entry"]);
  for (const [name, rules] of Object.entries(schema))
    if (!isAlike(name)) add(name, problemsOf(attributes.get(name), rules, merges.get(name)));
  const isOfSameKind = isAlike(KIND);
  for (const attribute of kindOfEntry(attributes, constraints)?.attributes.values() ?? []) {
    if (isOfSameKind && isAlike(attribute.stored)) continue;
    const stored = attributes.get(attribute.stored);
    add(attribute.stored, problemsInKind(stored && visibleValue(stored, merges.get(attribute.stored)), attribute));
  }
  return violations;
};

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
  return [(isValueType(type) && typeProblem(type, value)) || `must be a ${merge}, but is stored as another type`];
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
