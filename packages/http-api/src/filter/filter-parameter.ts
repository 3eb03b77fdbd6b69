import { Problem } from "@concordat/json";
import { ReplicaError, searchTest } from "@concordat/replica";
import type { Filter } from "./filter.js";
import { FilterError } from "./filter-error.js";
import { parseFilter } from "./parse-filter.js";

/**
 * Combines the `filter` and `search` parameters into one filter. Throws the problem `invalid_filter` for a syntax
 * error.
 */
export const filterOf = ({
  filter,
  search,
}: Readonly<Partial<Record<"filter" | "search", string>>>): Filter | undefined => {
  const filters = [
    ...(filter === undefined ? [] : [filterParameter(filter)]),
    ...(search?.trim() ? [searchParameter(search)] : []),
  ];
  return filters.length > 1 ? { kind: "and", filters } : filters[0];
};

/** Parses the `filter` parameter. Throws the problem `invalid_filter` with the position of the error. */
export const filterParameter = (text: string): Filter => {
  try {
    return parseFilter(text);
  } catch (error) {
    if (!(error instanceof FilterError)) throw error;
    throw new Problem("invalid_filter", error.message, { cause: error, members: { position: error.position } });
  }
};

/** @throws Problem `invalid_parameter` if the search is too long */
const searchParameter = (words: string): Filter => {
  try {
    searchTest(words);
    return { kind: "search", words };
  } catch (error) {
    throw error instanceof ReplicaError ? new Problem("invalid_parameter", error.message, { cause: error }) : error;
  }
};
