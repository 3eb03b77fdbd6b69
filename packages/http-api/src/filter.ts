// This entry point loads only the filter parser, for browsers and applications that need nothing else.
export type { Filter } from "./filter/filter.js";
export { filterCondition } from "./filter/filter-condition.js";
export { FilterError } from "./filter/filter-error.js";
export { parseFilter } from "./filter/parse-filter.js";
