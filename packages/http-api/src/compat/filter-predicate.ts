import { type Attributes, conditionPredicate } from "@concordat/replica";
import type { Filter } from "../filter/filter.js";
import { filterCondition } from "../filter/filter-condition.js";

/**
 * Compiles a filter to a predicate on attributes.
 *
 * An array matches if any element matches. A value of a different type than the operand does not match. `ne` negates
 * `eq`, so it matches a value of a different type, and also a missing value. The operators `eq`, `ne`, `co`, `sw` and
 * `ew` ignore differences in Unicode normalisation. The other operators compare strings by UTF-16 code units.
 *
 * The predicate has no access to the schema or to other entries. It compares dates as strings. Conditions on metadata
 * or on referenced entries never match.
 */
export const filterPredicate = (filter: Filter): ((attributes: Attributes) => boolean) => {
  const accepts = conditionPredicate(filterCondition(filter), () => undefined);
  return (attributes) => accepts(attributes);
};
