import type { EntryKind } from "../api/entry-kinds.js";
import type { Constraints } from "../database/constraint-index.js";
import type { ParsedCondition } from "../query/parsed-condition.js";
import { hasRange, type ParsedTest, type ParsedWhere, soughtValues } from "../query/parsed-where.js";
import { hasOneValue } from "../query/single-values.js";
import { amongValues, compileFilter, isStorable } from "./compile-filter.js";
import { type FilterCondition, requiredParts } from "./filter-condition.js";
import { kindsOf, queriedAttribute } from "./named-values.js";

export const ANY_ENTRY: ParsedWhere = { conditions: [], tests: [] };

/**
 * Returns the compiled conditions of a filter that an index can serve, under the names that the planner knows. They hold
 * for every match, except for the entries with wrongly typed values (misfits).
 */
export const indexedWhere = (
  condition: FilterCondition,
  constraints: Constraints,
  of: EntryKind | undefined,
): ParsedWhere => {
  const ofCondition = ({ attribute: name, inspect: _, ...operands }: ParsedCondition): ParsedWhere => {
    const attribute = queriedAttribute(constraints, of, name);
    if (attribute === undefined || isChangingType(constraints, of, attribute)) return ANY_ENTRY;
    const own = { attribute, ...operands };
    const isUsable =
      (soughtValues(own) || hasRange(own)) &&
      Object.values(operands)
        .flat()
        .every((one) => isStorable(one ?? ""));
    return isUsable ? { conditions: [own], tests: [] } : ANY_ENTRY;
  };
  const ofTest = (test: ParsedTest): ParsedWhere => {
    if (test.kind === "or") return anyOf(test.branches.map(ofWhere));
    const isUuid = test.kind === "meta" && test.field === "uuid" && test.condition.eq !== undefined;
    return isUuid ? { conditions: [], tests: [test] } : ANY_ENTRY;
  };
  const ofWhere = ({ conditions, tests }: ParsedWhere): ParsedWhere =>
    allOf([...conditions.map(ofCondition), ...tests.map(ofTest)], of);
  // Across all kinds, the same name may be a date in some entries and a string in others.
  const ofPart = (part: FilterCondition): ParsedWhere => {
    const variants = (of ? [of] : [undefined, ...kindsOf(constraints)]).map((kind) =>
      ofWhere(compileFilter(part, constraints, kind)),
    );
    const distinct =
      variants.length === 1 ? variants : [...new Map(variants.map((one) => [describe(one), one])).values()];
    return distinct.length === 1 ? (distinct[0] as ParsedWhere) : anyOf(distinct);
  };
  return allOf(requiredParts(condition).map(ofPart), of);
};

const describe = (where: ParsedWhere): string =>
  JSON.stringify(where, (_, value) => (typeof value === "bigint" ? [String(value)] : value));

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
  return { conditions: [{ attribute, ...amongValues([...new Set(lists.flat())]) }], tests: [] };
};
