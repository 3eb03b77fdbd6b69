import { parseUuid } from "@concordat/crdt";
import { storedDateText } from "../api/date-value.js";
import type { EntryKind } from "../api/entry-kinds.js";
import { ReplicaError } from "../api/replica-error.js";
import { type AttributeSchema, rulesOf } from "../api/schema.js";
import { misreadProblem } from "../api/standard-schema.js";
import { typeOrValidatorOf } from "../api/stored-change.js";
import { isValueType, soughtProblem } from "../api/value-type.js";
import type { Constraints } from "../database/constraint-index.js";
import type { FilterComparison } from "./filter-condition.js";
import { attributeNamed, attributesOfName } from "./named-values.js";

/**
 * Rejects a comparison that no value of the declared type can satisfy, and whose negation would match every entry. In a
 * filter across kinds, the operand only has to suit one of the kinds that declare the name.
 *
 * @throws ReplicaError `invalid_argument`.
 */
export const expectOperandType = (
  comparison: FilterComparison,
  constraints: Constraints,
  kinds: readonly EntryKind[],
): void => {
  const { name } = comparison;
  const problems = declaredTypes(name, constraints, kinds).map((type) => type && problemOf(comparison, type));
  const [problem] = problems;
  if (problem === undefined || problems.includes(undefined)) return;
  throw new ReplicaError("invalid_argument", `Invalid condition on ${JSON.stringify(name)}: ${problem}`);
};

/** Returns the type that each declaration of an attribute gives to `name`, or `undefined` if it gives none. */
export const declaredTypes = (
  name: string,
  { schema }: Constraints,
  kinds: readonly EntryKind[],
): AttributeSchema["type"][] =>
  attributesOfName(name).flatMap((own) =>
    [rulesOf(schema, own), ...kinds.map((kind) => attributeNamed(kind, own)?.rules)].flatMap((rules) =>
      rules ? [typeOf(rules, own === name)] : [],
    ),
  );

/** @param isWhole whether the name is the attribute itself, and not a key or a member inside it. */
const typeOf = (rules: AttributeSchema, isWhole: boolean): AttributeSchema["type"] => {
  const { merge, type = merge === "counter" ? "integer" : rules.reference ? "uuid" : typeOrValidatorOf(rules) } = rules;
  // The type of a map is that of its keys' values.
  return isWhole === (merge === "map") || !(isWhole || isValueType(type)) ? undefined : type;
};

const problemOf = ({ operand, operator }: FilterComparison, type: NonNullable<AttributeSchema["type"]>) => {
  if (!isValueType(type)) return PARTS.includes(operator) ? undefined : misreadProblem(type, operand);
  if (typeof operand !== "string") return soughtProblem(type, operator, operand);
  const stored = type === "date" ? storedDateText(operand) : type === "uuid" ? parseUuid(operand) : operand;
  return soughtProblem(type, operator, stored ?? operand);
};

const PARTS: readonly string[] = ["startsWith", "endsWith", "contains"];
