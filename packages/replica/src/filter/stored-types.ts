import type { Value } from "@concordat/crdt";
import type { EntryKind } from "../api/entry-kinds.js";
import { storedValue } from "../api/given-value.js";
import { issuesOf } from "../api/standard-schema.js";
import { isValueType } from "../api/value-type.js";
import { elementsOf } from "../constraint/indexed-values.js";
import { kindOf } from "../query/order-position.js";
import { isOtherType, otherTypeError } from "../query/other-type.js";
import type { QueryContext } from "../query/query-context.js";
import { type FilterComparison, type FilterCondition, requiredParts, selectsKind } from "./filter-condition.js";
import { FilteredQuery } from "./filtered-query.js";
import { valueNamed } from "./named-values.js";
import { declaredTypes } from "./operand-type.js";
import { selectedKinds, targetKinds } from "./resolve-filter.js";

/** A comparison whose operand only the stored values can check. */
interface Unchecked {
  readonly comparison: FilterComparison;
  readonly of: EntryKind | undefined;
  /** The conditions that select a kind. */
  readonly scope: readonly FilterCondition[];
  /** Whether the comparison has met a value of its operand's type. */
  isSuitable: boolean;
  /** A value of another type that the comparison has met. */
  other: Value | undefined;
}

/**
 * Checks a filter's negated comparisons against the stored values, where the schema has no type name for a declared
 * attribute. That is the case for a member of an object, and for an attribute that only a validator types. An operand
 * is wrong if the name holds values, and none of them has the operand's type. The negation would match every entry.
 *
 * The values are observed while the filter runs, so a right filter causes no further reads.
 */
export class StoredTypes {
  /** The filter to run. */
  readonly condition: FilterCondition | undefined;
  readonly #unchecked: Unchecked[] = [];

  constructor(
    private readonly context: QueryContext,
    condition: FilterCondition | undefined,
    of: EntryKind | undefined,
  ) {
    this.condition = condition && this.#observed(condition, of, false);
  }

  /** Whether the filter has an operand that only the stored values can check. */
  get isNeeded(): boolean {
    return this.#unchecked.length > 0;
  }

  /**
   * Checks the operands against the values that the filter has met. Call it before the result is used.
   *
   * @throws ReplicaError `invalid_argument`.
   */
  async expectSuitable(): Promise<void> {
    for (const { comparison, isSuitable, of, other, scope } of this.#unchecked) {
      if (isSuitable || other === undefined) continue;
      const { name, operand } = comparison;
      const hasType = (value: Value | undefined): boolean =>
        value !== undefined && elementsOf(storedValue(value)).some((one) => kindOf(one) === kindOf(operand));
      const parts: FilterCondition[] = [
        ...scope,
        { kind: "predicate", names: undefined, accepts: (attributes) => hasType(valueNamed(attributes, name)) },
      ];
      const withType = await FilteredQuery.open(this.context, of, { kind: "and", parts }, false);
      if (await withType.isEmpty()) throw otherTypeError(name, operand, other);
    }
  }

  #observed(whole: FilterCondition, of: EntryKind | undefined, isNegated: boolean): FilterCondition {
    const { constraints } = this.context.database.index;
    const kinds = selectedKinds(whole, constraints, of);
    const scope = requiredParts(whole).filter(selectsKind);
    const observed = (condition: FilterCondition, negated: boolean): FilterCondition => {
      if (condition.kind === "not") return { kind: "not", part: observed(condition.part, !negated) };
      if ("parts" in condition) return { ...condition, parts: condition.parts.map((part) => observed(part, negated)) };
      if (condition.kind === "reference") {
        const [target, another] = targetKinds(constraints, of, condition.name);
        return { ...condition, target: this.#observed(condition.target, another ? undefined : target, negated) };
      }
      if (condition.kind !== "compare" || !negated) return condition;
      const { name, operand } = condition;
      const types = declaredTypes(name, constraints, kinds);
      const isTyped = types.some((type) =>
        isValueType(type) ? type !== "json" : type && issuesOf(type, operand).length === 0,
      );
      if (isTyped || types.length === 0) return condition;
      const unchecked: Unchecked = { comparison: condition, of, scope, isSuitable: false, other: undefined };
      this.#unchecked.push(unchecked);
      const observe = (value: Value): void => {
        if (kindOf(value) === kindOf(operand)) unchecked.isSuitable = true;
        else if (isOtherType(value, operand)) unchecked.other = value;
      };
      return { ...condition, observe };
    };
    return observed(whole, isNegated);
  }
}
