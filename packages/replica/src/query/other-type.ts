import type { Value } from "@concordat/crdt";
import { storedValue } from "../api/given-value.js";
import { isRecord } from "../api/is-record.js";
import { ReplicaError } from "../api/replica-error.js";
import type { AttributeSchema } from "../api/schema.js";
import { issuesOf } from "../api/standard-schema.js";
import { typeOrValidatorOf } from "../api/stored-change.js";
import { isValueType } from "../api/value-type.js";
import { elementsOf } from "../constraint/indexed-values.js";
import { actualValue } from "../view/kind-view.js";
import { kindOf } from "./order-position.js";
import type { ParsedCondition } from "./parsed-condition.js";
import type { PredicateTest } from "./predicate-test.js";

/**
 * Returns the test that accompanies `ne` with an operand that the attribute's validator rejects. Such an operand is
 * allowed, because an earlier validator may have accepted it. A validator does not reveal its type, so the test throws
 * when it meets a valid value of another type.
 */
export const operandTypeTests = (attribute: string, operand: Value, rules: AttributeSchema): PredicateTest[] => {
  const type = rules.merge === "map" ? undefined : typeOrValidatorOf(rules);
  if (type === undefined || isValueType(type) || issuesOf(type, operand).length === 0) return [];
  const accepts: PredicateTest["accepts"] = (attributes) => {
    const visible = actualValue(attributes, attribute);
    for (const value of visible === undefined ? [] : elementsOf(storedValue(visible)))
      if (isOtherType(value, operand) && issuesOf(type, value).length === 0)
        throw otherTypeError(attribute, operand, value);
    return true;
  };
  return [{ kind: "predicate", names: [attribute], accepts }];
};

/**
 * Makes `contains` and `startsWith` throw when they meet a valid object, unless the validator also accepts the operand.
 * Such a condition could never match, but only a value reveals the validator's type.
 */
export const withObjectCheck = (condition: ParsedCondition, rules: AttributeSchema): ParsedCondition => {
  const { attribute, startsWith, contains: part = startsWith } = condition;
  const type = part === undefined ? undefined : typeOrValidatorOf(rules);
  if (type === undefined || isValueType(type) || issuesOf(type, part).length === 0) return condition;
  const inspect = (value: Value): Value => {
    if (!isRecord(value) || issuesOf(type, value).length > 0) return value;
    throw new ReplicaError(
      "invalid_argument",
      `Invalid condition on ${JSON.stringify(attribute)}: The values are objects, so no value can contain ${JSON.stringify(part?.slice(0, 60))}. To select by a member, write { where: { member: … } }.`,
    );
  };
  return { ...condition, inspect };
};

/** Returns whether `value` is a string, a number or a boolean, and `operand` has another type. */
export const isOtherType = (value: Value, operand: Value): boolean =>
  typeof value !== "object" && kindOf(value) !== kindOf(operand);

export const otherTypeError = (name: string, operand: Value, stored: Value): ReplicaError => {
  const given = typeof operand === "string" ? JSON.stringify(operand) : String(operand);
  return new ReplicaError(
    "invalid_argument",
    `Invalid condition on ${JSON.stringify(name)}: The value must be a ${kindOf(stored)} like the stored values, but got ${given}.`,
  );
};
