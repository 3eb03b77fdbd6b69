import type { Value } from "@concordat/crdt";
import { type EntryAttribute, fitsType } from "./entry-kinds.js";
import { storedValue } from "./given-value.js";
import { ReplicaError } from "./replica-error.js";
import { issuesOf, outputOf } from "./standard-schema.js";
import { printed, storedWhole } from "./stored-change.js";
import { keyOf } from "./value-parts.js";

/**
 * Returns the value that a register's validator supplies for a missing value, as `z.string().default("free")` does. A
 * computed default differs from call to call. A declared `default` takes precedence.
 *
 * @throws ReplicaError `invalid_change` unless the validator returns that value unchanged.
 */
export const validatorDefaultOf = ({ default: declared, rules }: EntryAttribute): Value | undefined => {
  const { merge = "register", type, validate } = rules;
  const validator = type === undefined || typeof type === "string" ? validate : type;
  if (validator === undefined || merge !== "register" || declared !== undefined) return undefined;
  const output = outputOf(validator, undefined);
  // A coercion turns a missing value into "undefined" or NaN, which nobody means as a default.
  if (keyOf(output) === "" || (typeof output === "string" && /undefined/i.test(output))) return undefined;
  const value = storedValue(output) as Value;
  const mayStore = value === null ? validator === type : fitsType(value, rules);
  if (!mayStore) return undefined;
  // Zod returns a default without validating it.
  const [issue] = issuesOf(validator, output);
  if (issue === undefined) return storedWhole(value, rules);
  throw new ReplicaError(
    "invalid_change",
    `The validator's default ${printed(value)} is invalid: ${issue}. Give the attribute a value, or correct or remove the default.`,
  );
};
