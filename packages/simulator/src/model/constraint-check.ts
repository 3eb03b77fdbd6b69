import type { Conflict, Entry, Schema } from "@concordat/replica";
import { valueName } from "./value-name.js";

/**
 * Checks invariant 7 on all visible `entries`: each unique value has at most one entry that no conflict lists as a
 * loser, and every reference points to one of the entries.
 */
export const constraintProblems = (
  entries: readonly Entry[],
  schema: Schema,
  conflicts: readonly Conflict[],
): string[] => {
  const problems: string[] = [];
  const there = new Set<string>(entries.map(({ uuid }) => uuid));
  for (const [attribute, { unique, reference }] of Object.entries(schema)) {
    const shown = new Set<string>();
    const contested = conflicts.filter((conflict) => conflict.kind === "unique" && conflict.attribute === attribute);
    const losers = new Set(contested.flatMap((conflict) => conflict.losers.map(({ uuid }) => uuid)));
    for (const { uuid, attributes } of entries) {
      const value = attributes[attribute];
      if (value === undefined) continue;
      const values = Array.isArray(value) ? value : [value];
      if (reference && values.some((target) => !there.has(String(target))))
        problems.push(`entry ${uuid} has a reference in ${attribute} to an entry that does not exist`);
      if (!unique || losers.has(uuid)) continue;
      const name = valueName(value);
      if (shown.has(name))
        problems.push(`${attribute} must be unique, but two entries have the value ${name} without a conflict`);
      shown.add(name);
    }
  }
  return problems;
};
