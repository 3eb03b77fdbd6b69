import type { PlannedBytes } from "@concordat/import";

/** Returns the JSON output of a dry run. There, `isText` also marks the columns that the database keeps as strings. */
export const planToJson = ({ plan }: PlannedBytes): object => {
  if (plan.kind !== "table") return plan;
  const columns = plan.columns.map(({ byKind: _, keepsBrackets: __, keepsQuotes: ___, looksTyped, ...column }) => ({
    ...column,
    isText: column.isText || looksTyped === true,
  }));
  return { ...plan, columns };
};
