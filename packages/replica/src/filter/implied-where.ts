import type { Value } from "@concordat/crdt";
import type { EntryKind } from "../api/entry-kinds.js";
import { spellingsOf } from "../constraint/unicode-spellings.js";
import type { Constraints } from "../database/constraint-index.js";
import { metaOperand } from "../query/entry-meta.js";
import { inAllSpellings } from "../query/normal-forms.js";
import { type ParsedCondition, type ParsedWhere, soughtValues, uuidTest } from "../query/parsed-where.js";
import { hasOneValue } from "../query/single-values.js";
import { REPLICA_LIMITS } from "../runtime/replica-limits.js";
import type { FilterComparison, FilterCondition } from "./filter-condition.js";
import { timeOperand } from "./filter-predicate.js";
import { kindsOf, queriedAttribute, timeTypeOf } from "./named-values.js";

export const ANY_ENTRY: ParsedWhere = { conditions: [], tests: [] };

/**
 * Returns query conditions that hold for every entry that matches a filter, except for entries with wrongly typed
 * values (misfits). The conditions may also match other entries.
 */
export const impliedWhere = (
  condition: FilterCondition,
  constraints: Constraints,
  of: EntryKind | undefined,
): ParsedWhere => {
  if ("parts" in condition) {
    const parts = condition.parts.map((part) => impliedWhere(part, constraints, of));
    return condition.kind === "and" ? allOf(parts, of) : anyOf(parts);
  }
  if (condition.kind === "meta" && condition.field === "uuid" && condition.operator === "eq")
    return { conditions: [], tests: [uuidTest([metaOperand("uuid", condition.operand) as string])] };
  if (condition.kind !== "compare" && condition.kind !== "reference") return ANY_ENTRY;
  const attribute = queriedAttribute(constraints, of, condition.name);
  if (attribute === undefined || isChangingType(constraints, of, attribute)) return ANY_ENTRY;
  const operands =
    condition.kind === "reference" ? { in: condition.targets ?? [] } : comparisonOperands(condition, constraints, of);
  return operands ? { conditions: [{ attribute, ...operands }], tests: [] } : ANY_ENTRY;
};

/**
 * The list of entries with wrongly typed values is incomplete until an attribute's type change has been applied to
 * every entry.
 */
export const isChangingType = ({ former }: Constraints, of: EntryKind | undefined, attribute: string): boolean => {
  const own = of?.attributes.get(attribute);
  if (former === undefined || of === undefined || own === undefined) return false;
  return [former.kinds, former.next].some((kinds) => {
    const before = kinds.byName.get(of.name)?.byStored.get(own.stored)?.rules;
    const isRetyped = typeof own.rules.type === "string" && before?.type !== own.rules.type;
    return isRetyped || (typeof own.rules.merge === "string" && (before?.merge ?? "register") !== own.rules.merge);
  });
};

type Operands = Omit<ParsedCondition, "attribute">;

const comparisonOperands = (
  comparison: FilterComparison,
  constraints: Constraints,
  of: EntryKind | undefined,
): Operands | undefined => {
  const kinds = of ? [of] : [undefined, ...kindsOf(constraints)];
  const times = kinds.map((kind) => timeOperand(comparison, (name) => timeTypeOf(constraints, kind, name)));
  // In a query across all kinds, the same attribute may be a date in some entries and a string in others.
  if (new Set(times).size > 1) return undefined;
  const { operator } = comparison;
  const operand = times[0] ?? comparison.operand;
  if (operator === "contains" || operator === "endsWith" || !isStorable(operand)) return undefined;
  if (typeof operand !== "string") return operator === "startsWith" ? undefined : { [operator]: operand };
  const most = REPLICA_LIMITS.indexRangesMax;
  if (operator === "eq") {
    const spellings = spellingsOf(operand, most);
    return spellings && amongValues(spellings);
  }
  if (operator !== "startsWith") return textBound(operator, operand);
  const { attribute: _, ...operands } = inAllSpellings({ attribute: "", startsWith: operand });
  return operands;
};

const amongValues = (values: readonly Value[]): Operands =>
  values.length === 1 ? { eq: values[0] as Value } : { in: values };

const isStorable = (operand: FilterComparison["operand"]): boolean => {
  if (typeof operand === "string") return !/\p{Surrogate}/u.test(operand);
  return (
    typeof operand !== "bigint" || BigInt.asIntN(64, operand) === operand || BigInt.asUintN(64, operand) === operand
  );
};

/** Matches the characters for which UTF-16 code unit order can differ from the code point order that indexes use. */
const AMBIGUOUS = /[\ud7ff-\uffff]/;

/**
 * If a bound contains an `AMBIGUOUS` character, widens the bound to include all strings with the same prefix before
 * that character.
 */
const textBound = (operator: "gt" | "gte" | "lt" | "lte", operand: string): Operands => {
  const at = operand.search(AMBIGUOUS);
  if (at < 0) return { [operator]: operand };
  const start = operand.slice(0, at);
  if (operator === "gt" || operator === "gte") return { gte: `${start}\ud7ff` };
  return at === 0 ? { gte: "" } : { lt: start.slice(0, -1) + String.fromCharCode(start.charCodeAt(at - 1) + 1) };
};

const allOf = (parts: readonly ParsedWhere[], of: EntryKind | undefined): ParsedWhere => {
  const conditions = new Map<string, ParsedCondition>();
  for (const condition of parts.flatMap((part) => part.conditions)) {
    const { attribute } = condition;
    const earlier = conditions.get(attribute);
    // In an array, each comparison may be satisfied by a different element, so combine two comparisons only for a
    // single-valued attribute.
    if (earlier === undefined || hasOneValue(of, attribute))
      conditions.set(attribute, earlier?.startsWith === undefined ? { ...condition, ...earlier } : earlier);
    else if (soughtValues(condition) && !soughtValues(earlier)) conditions.set(attribute, condition);
  }
  return { conditions: [...conditions.values()], tests: parts.flatMap(({ tests }) => tests) };
};

const anyOf = (branches: readonly ParsedWhere[]): ParsedWhere => {
  if (branches.some(({ conditions, tests }) => conditions.length + tests.length === 0)) return ANY_ENTRY;
  const attribute = branches[0]?.conditions[0]?.attribute;
  const lists = branches.map(({ conditions: [only, other], tests }) =>
    only && only.attribute === attribute && !other && tests.length === 0 ? soughtValues(only) : undefined,
  );
  if (attribute === undefined || !lists.every(Array.isArray))
    return { conditions: [], tests: [{ kind: "or", branches }] };
  return { conditions: [{ attribute, ...amongValues(lists.flat()) }], tests: [] };
};
