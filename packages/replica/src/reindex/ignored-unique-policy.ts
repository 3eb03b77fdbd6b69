import type { Mistakes } from "../api/mistakes.js";
import type { Constraints } from "../database/constraint-index.js";

/** Warns once if `uniqueConflict` is `"all"` and a kind has a unique key, to which that option does not apply. */
export const warnOfIgnoredUniquePolicy = ({ entryKinds, uniquePolicy }: Constraints, mistakes: Mistakes): void => {
  if (uniquePolicy !== "all") return;
  const [key] = [...(entryKinds?.byName.values() ?? [])].flatMap(({ name, schema }) =>
    Object.entries(schema).flatMap(([attribute, rule]) =>
      rule.unique || rule.uniqueWith ? `${name}.${attribute}` : [],
    ),
  );
  if (key === undefined) return;
  mistakes.warn({
    name: "ignored_unique_conflict",
    message: `uniqueConflict (unique_conflict) is "all", but that does not affect the unique attributes of kinds, such as ${key}. If two nodes write the same value, a lookup still finds the earlier entry. To detect a duplicate, query the value with a limit of 2.`,
  });
};
