import type { AttributeState, ValueBytes } from "@concordat/crdt";
import { rulesOf } from "../api/schema.js";
import type { Constraints } from "../database/constraint-index.js";
import { isSafeCounter } from "../merge-type/sole-type.js";
import { cachedByPair } from "../runtime/cached-by-pair.js";
import { WRITE_PLANS } from "../runtime/write-plans.js";
import { isFreeCounter, plainValueOf, typeCheckOf } from "./plain-value.js";

/**
 * Returns whether replacing the value of a register is certain to change no derived row, whatever the entry's kind.
 *
 * @param name one of `Constraints.named`.
 * @param before the old value, or `undefined` if the attribute is new.
 */
export const keepsRows = (
  constraints: Constraints,
  name: string,
  before: ValueBytes | undefined,
  after: ValueBytes,
): boolean =>
  WRITE_PLANS.areEnabled &&
  !constraints.ruling.has(name) &&
  checksOf(constraints, name).every(({ check, isRequired }) => {
    if (check === undefined) return false;
    return before ? check(before) === check(after) : !isRequired && check(after);
  });

/**
 * Returns whether changing a counter from one safe integer to another is certain to change no derived row.
 *
 * @param name one of `Constraints.named`.
 */
export const incrementsKeepRows = (constraints: Constraints, name: string): boolean =>
  WRITE_PLANS.areEnabled &&
  !constraints.ruling.has(name) &&
  checksOf(constraints, name).every(({ takesAnyCount }) => takesAnyCount);

/** Like `keepsRows`, but for the decoded states of any attribute. */
export const keepsRowsOf = (
  constraints: Constraints,
  name: string,
  before: AttributeState | undefined,
  after: AttributeState | undefined,
): boolean => {
  if (!constraints.named.has(name)) return !constraints.ruling.has(name);
  if (after?.counter) return incrementsKeepRows(constraints, name) && isSafeCounter(before) && isSafeCounter(after);
  const had = before && plainValueOf(before);
  const has = after && plainValueOf(after);
  return has !== undefined && (before === undefined || had !== undefined) && keepsRows(constraints, name, had, has);
};

/** Compiles each distinct declaration of an attribute. A declaration has no `check` if it needs the decoded entry. */
const checksOf = cachedByPair(({ declared, schema }: Constraints, name: string) => {
  const all = [schema, ...[...declared.byName.values()].map(({ stored }) => stored)];
  const checks = all
    .flatMap((one) => rulesOf(one, name) ?? [])
    .map((rules) => {
      const check = rules.validate ? undefined : typeCheckOf(rules);
      const takesAnyCount = isFreeCounter(rules);
      const key = check ? `${rules.type} ${rules.format} ${rules.required}` : takesAnyCount;
      return [key, { check, takesAnyCount, isRequired: rules.required === true }] as const;
    });
  return [...new Map(checks).values()];
});
