import type { Value } from "@concordat/crdt";
import { instantText } from "../api/date-value.js";
import type { Attributes, Entry } from "../api/entry.js";
import type { EntryKind } from "../api/entry-kinds.js";
import { rulesOf } from "../api/schema.js";
import { normalForm, spellingsOf } from "../constraint/unicode-spellings.js";
import type { Constraints } from "../database/constraint-index.js";
import { dayOfMidnight } from "../query/day-operand.js";
import { metaName, metaOperand } from "../query/entry-meta.js";
import { matchesWhere } from "../query/matching.js";
import { formsOf, inAllSpellings } from "../query/normal-forms.js";
import type { ParsedCondition } from "../query/parsed-condition.js";
import type { ParsedTest, ParsedWhere } from "../query/parsed-where.js";
import { parseWords } from "../read/search-words.js";
import { REPLICA_LIMITS } from "../runtime/replica-limits.js";
import type { FilterComparison, FilterCondition } from "./filter-condition.js";
import {
  attributeNamed,
  attributesOfName,
  filterView,
  kindOfView,
  kindsOf,
  timeTypeOf,
  valueNamed,
} from "./named-values.js";

/**
 * Compiles a filter to the conditions of `where`, which hold for the `filterView` of an entry. An attribute may get
 * several conditions, each of which can be met by another element. A reference or a search that has not been resolved
 * matches nothing.
 *
 * @param kind the kind of the entries, which decides which names are dates and which have normal forms.
 * @throws ReplicaError `invalid_argument` for an invalid UUID, time or search.
 */
export const compileFilter = (
  condition: FilterCondition,
  constraints: Constraints,
  kind: EntryKind | undefined,
): ParsedWhere => {
  const compile = (part: FilterCondition): ParsedWhere => compileFilter(part, constraints, kind);
  switch (condition.kind) {
    case "and": {
      const parts = condition.parts.map(compile);
      return { conditions: parts.flatMap(({ conditions }) => conditions), tests: parts.flatMap(({ tests }) => tests) };
    }
    case "or":
      return passing({ kind: "or", branches: condition.parts.map(compile) });
    case "not":
      return passing({ kind: "not", where: compile(condition.part) });
    case "present":
      return alongPath(condition.name, passing({ kind: "present", attribute: condition.name, isPresent: true }));
    case "compare":
      return alongPath(condition.name, compileComparison(condition, constraints, kind));
    case "reference":
      return alongPath(condition.name, meeting({ attribute: condition.name, in: condition.targets ?? [] }));
    case "meta": {
      const { field, operand, operator } = condition;
      return passing({
        kind: "meta",
        field,
        condition: { attribute: metaName(field), [operator]: metaOperand(field, operand) },
      });
    }
    case "search": {
      const { parsed, words } = condition;
      if (parsed === undefined) parseWords(words, false);
      return passing({ kind: "predicate", names: [], accepts: (_, entry) => parsed?.matches(entry as Entry) === true });
    }
    case "predicate":
      return passing({ kind: "predicate", names: condition.names ?? [], accepts: condition.accepts });
  }
};

/**
 * Returns a test for untyped entries. The condition must have been resolved.
 *
 * @param of the kind of all entries, if it is known. The test then also accepts the typed view of the entry.
 */
export const entryTest = (
  condition: FilterCondition,
  constraints: Constraints,
  of?: EntryKind,
): ((entry: Entry, typed?: Entry) => boolean) => {
  const kinds = kindsOf(constraints);
  const compiled = new Map<EntryKind | undefined, ParsedWhere>();
  return (entry, typed) => {
    const kind = of ?? kindOfView(entry, kinds);
    const where = compiled.getOrInsertComputed(kind, () => compileFilter(condition, constraints, kind));
    return matchesWhere(filterView(entry, kind, of && typed), where, typed ?? entry);
  };
};

const meeting = (condition: ParsedCondition): ParsedWhere => ({ conditions: [condition], tests: [] });

const passing = (test: ParsedTest): ParsedWhere => ({ conditions: [], tests: [test] });

/** Applies the conditions on a name with dots to the values that the path finds. */
const alongPath = (name: string, where: ParsedWhere): ParsedWhere => {
  if (!name.includes(".")) return where;
  const accepts = (attributes: Attributes): boolean =>
    matchesWhere({ [name]: valueNamed(attributes, name) } as Attributes, where);
  return passing({ kind: "predicate", names: attributesOfName(name), accepts });
};

const compileComparison = (
  comparison: FilterComparison,
  constraints: Constraints,
  kind: EntryKind | undefined,
): ParsedWhere => {
  const { name: attribute, observe, operator } = comparison;
  const isPart = operator === "startsWith" || operator === "endsWith" || operator === "contains";
  const type = isPart ? undefined : timeTypeOf(constraints, kind, attribute);
  const time = type && (type === "day" ? dayOfMidnight(comparison.operand) : instantText(comparison.operand));
  const operand = time ?? comparison.operand;
  const isInstant = time !== undefined && type === "date";
  const inspect = (value: Value): Value => {
    observe?.(value);
    // The stored value may have a UTC offset too, if it was written before the attribute was declared as a date.
    return (isInstant && instantText(value)) || value;
  };
  const own = { attribute, ...((observe || isInstant) && { inspect }) };
  if (isPart && typeof operand !== "string") return meeting({ ...own, in: [] });
  if (operator === "endsWith") return meeting({ ...own, endsWith: normalForm(operand as string) });
  if (operator !== "eq") return meeting(inAllSpellings({ ...own, [operator]: operand }));
  // An integer of more than 64 bits has no encoding, but it can equal a floating-point number.
  if (typeof operand === "bigint" && !isStorable(operand)) return meeting({ ...own, gte: operand, lte: operand });
  const forms = [operand, ...(time === undefined ? normalOperands(comparison, constraints, kind) : [])];
  const spellings = forms.map((form) =>
    typeof form === "string" ? spellingsOf(form, REPLICA_LIMITS.indexRangesMax) : [form],
  );
  if (spellings.every((some) => some !== undefined)) return meeting({ ...own, ...amongValues(spellings.flat()) });
  // No index can look up all spellings, so the condition takes a form that the planner ignores.
  const normal = meeting(inAllSpellings({ ...own, in: forms }));
  return passing({ kind: "predicate", names: [attribute], accepts: (attributes) => matchesWhere(attributes, normal) });
};

export const amongValues = (values: readonly Value[]): Pick<ParsedCondition, "eq" | "in"> =>
  values.length === 1 ? { eq: values[0] as Value } : { in: values };

/** Returns whether an operand has an encoding, so that an index can look it up. */
export const isStorable = (operand: Value): boolean => {
  if (typeof operand === "string") return operand.isWellFormed();
  return (
    typeof operand !== "bigint" || BigInt.asIntN(64, operand) === operand || BigInt.asUintN(64, operand) === operand
  );
};

/** Returns the operand's normal form, such as a UUID in lower case, if that form is different. */
const normalOperands = (
  { name, operand }: FilterComparison,
  constraints: Constraints,
  kind: EntryKind | undefined,
): Value[] => {
  for (const own of attributesOfName(name).reverse()) {
    const { merge, type, validate } = attributeNamed(kind, own)?.rules ?? rulesOf(constraints.schema, own) ?? {};
    // The rules of a map apply to its values, and those of any other attribute to the attribute itself.
    if ((type ?? validate) === undefined || (own === name) === (merge === "map")) continue;
    // `validate` transforms only the whole value of a register.
    const rules = { ...(type && { type }), ...(validate && (merge ?? "register") === "register" && { validate }) };
    return formsOf(name, operand, rules)
      .slice(1)
      .filter((normal) => typeof normal !== "object");
  }
  return [];
};
