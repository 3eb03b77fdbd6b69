import { instantText } from "../api/date-value.js";
import { type EntryKind, KIND } from "../api/entry-kinds.js";
import { rulesOf } from "../api/schema.js";
import type { Constraints } from "../database/constraint-index.js";
import { formsOf } from "../query/normal-forms.js";
import { isNamed, ownOf } from "../view/kind-view.js";
import type { FilterComparison, FilterCondition } from "./filter-condition.js";
import { attributeNamed, attributesOfName, kindsOf } from "./named-values.js";

/**
 * Makes each `eq` of a filter also match the normal form of its operand, such as a UUID in lower case. The conditions
 * on referenced entries are left alone, because they run as filters of their own.
 *
 * @param of the kind of all entries, if it is known.
 */
export const inBothForms = (
  condition: FilterCondition,
  constraints: Constraints,
  of: EntryKind | undefined,
): FilterCondition => {
  if (condition.kind === "not") return { kind: "not", part: inBothForms(condition.part, constraints, of) };
  if ("parts" in condition)
    return { kind: condition.kind, parts: condition.parts.map((part) => inBothForms(part, constraints, of)) };
  if (condition.kind !== "compare" || condition.operator !== "eq") return condition;
  const others = (of ? [of] : [undefined, ...kindsOf(constraints)]).flatMap((kind): FilterCondition[] => {
    // Without `of`, the rules for all entries are tried once, and not again for each kind.
    const operand = normalOperand(condition, kind, of || !kind ? constraints : undefined);
    if (operand === undefined) return [];
    const normal = { ...condition, operand };
    return [of || !kind ? normal : { kind: "and", parts: [normal, isOfKind(kind)] }];
  });
  return others.length === 0 ? condition : { kind: "or", parts: [condition, ...others] };
};

/** Returns the operand's normal form for an attribute, or for one value of a map, if that form is different. */
const normalOperand = (
  { name, operand }: FilterComparison,
  kind: EntryKind | undefined,
  constraints: Constraints | undefined,
): FilterComparison["operand"] | undefined => {
  for (const own of attributesOfName(name).reverse()) {
    const { merge, type, validate } =
      attributeNamed(kind, own)?.rules ?? (constraints && rulesOf(constraints.schema, own)) ?? {};
    if ((type ?? validate) === undefined || (own === name) === (merge === "map")) continue;
    // `validate` transforms only the whole value of a register.
    const rules = { ...(type && { type }), ...(validate && (merge ?? "register") === "register" && { validate }) };
    // The predicate already compares a complete time as an instant.
    const [, normal] = type === "date" && instantText(operand) ? [] : formsOf(name, operand, rules);
    return typeof normal === "object" ? undefined : normal;
  }
  return undefined;
};

const isOfKind = (kind: EntryKind): FilterCondition => ({
  kind: "predicate",
  names: [KIND],
  accepts: (attributes) => isNamed(kind, ownOf(attributes, KIND)),
});
