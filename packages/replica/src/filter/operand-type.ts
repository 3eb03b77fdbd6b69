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
  { schema }: Constraints,
  kinds: readonly EntryKind[],
): void => {
  const { name } = comparison;
  const problems = attributesOfName(name).flatMap((own) =>
    [rulesOf(schema, own), ...kinds.map((kind) => attributeNamed(kind, own)?.rules)].flatMap((rules) =>
      rules ? [problemOf(comparison, rules, own === name)] : [],
    ),
  );
  const [problem] = problems;
  if (problem === undefined || problems.includes(undefined)) return;
  throw new ReplicaError("invalid_argument", `Invalid condition on ${JSON.stringify(name)}: ${problem}`);
};

/** @param isWhole whether the name is the attribute itself, and not a key or a member inside it. */
const problemOf = ({ operand, operator }: FilterComparison, rules: AttributeSchema, isWhole: boolean) => {
  const { merge, type = merge === "counter" ? "integer" : rules.reference ? "uuid" : typeOrValidatorOf(rules) } = rules;
  // The type of a map is that of its keys' values.
  if (type === undefined || isWhole === (merge === "map")) return undefined;
  if (!isValueType(type)) return isWhole && !PARTS.includes(operator) ? misreadProblem(type, operand) : undefined;
  if (typeof operand !== "string") return soughtProblem(type, operator, operand);
  const stored = type === "date" ? storedDateText(operand) : type === "uuid" ? parseUuid(operand) : operand;
  return soughtProblem(type, operator, stored ?? operand);
};

const PARTS: readonly string[] = ["startsWith", "endsWith", "contains"];
