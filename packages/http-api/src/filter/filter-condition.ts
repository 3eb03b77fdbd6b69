import type { FilterCondition } from "@concordat/replica";
import type { Filter } from "./filter.js";

/**
 * Translates a filter expression into a condition for the query engine. Only the query engine has access to the schema
 * and the indexes.
 *
 * @internal
 */
export const filterCondition = (filter: Filter): FilterCondition => {
  switch (filter.kind) {
    case "and":
    case "or":
      return { kind: filter.kind, parts: filter.filters.map(filterCondition) };
    case "not":
      return not(filterCondition(filter.filter));
    case "present":
      return { kind: "present", name: filter.path };
    case "search":
      return filter;
    case "reference":
      return { kind: "reference", name: filter.path, target: filterCondition(filter.filter) };
    case "meta":
      if (filter.operator === "ne") return not({ ...filter, operator: "eq" });
      return { ...filter, operator: OPERATORS[filter.operator] };
    case "compare": {
      const { path: name, operator, operand } = filter;
      if (operator === "ne") return not(filterCondition({ ...filter, operator: "eq" }));
      if (operand === null) return not({ kind: "present", name });
      return { kind: "compare", name, operator: OPERATORS[operator], operand };
    }
  }
};

const not = (part: FilterCondition): FilterCondition => ({ kind: "not", part });

const OPERATORS = {
  eq: "eq",
  gt: "gt",
  ge: "gte",
  lt: "lt",
  le: "lte",
  sw: "startsWith",
  ew: "endsWith",
  co: "contains",
} as const;
