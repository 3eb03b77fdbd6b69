import { Problem } from "@concordat/json";
import { ReplicaError, type SortKey, searchTest } from "@concordat/replica";
import type { Filter } from "./filter.js";
import { FilterError } from "./filter-error.js";
import { parseFilter, parseSortKeys } from "./parse-filter.js";

/** The parameters that select entries. */
export const SELECTION = ["filter", "search", "searchIn", "typos"] as const;

/**
 * Combines the `filter` and `search` parameters into one filter. Throws the problem `invalid_filter` for a syntax
 * error.
 */
export const filterOf = ({
  filter,
  search,
  searchIn,
  typos,
}: Readonly<Partial<Record<(typeof SELECTION)[number], string>>>): Filter | undefined => {
  if (typos !== undefined && typos !== "true" && typos !== "false")
    throw new Problem(
      "invalid_parameter",
      `typos must be true or false, but got ${JSON.stringify(typos.slice(0, 60))}.`,
    );
  const filters = [
    ...(filter === undefined ? [] : [filterParameter(filter)]),
    ...(search?.trim() ? [searchParameter(search, searchIn, typos === "true")] : []),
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

/** Parses the `orderBy` parameter. Throws the problem `invalid_parameter` for a syntax error. */
export const orderParameter = (text: string): SortKey[] => sortKeysIn("orderBy", text);

const sortKeysIn = (parameter: string, text: string): SortKey[] => {
  try {
    return parseSortKeys(text);
  } catch (error) {
    if (!(error instanceof FilterError)) throw error;
    throw new Problem("invalid_parameter", `Invalid ${parameter}: ${error.message}.`, { cause: error });
  }
};

/** Converts query engine errors caused by invalid client input to the problem `invalid_parameter`. */
export const queryProblem = (error: unknown): unknown =>
  error instanceof ReplicaError && (error.code === "invalid_argument" || error.code === "not_indexed")
    ? new Problem("invalid_parameter", error.message, { cause: error })
    : error;

/** @throws Problem `invalid_parameter` if the search is too long, or if `names` is malformed */
const searchParameter = (words: string, names: string | undefined, typos: boolean): Filter => {
  try {
    searchTest(words);
    return {
      kind: "search",
      words,
      ...(typos && { typos }),
      ...(names !== undefined && { searchIn: searchedNames(names) }),
    };
  } catch (error) {
    throw queryProblem(error);
  }
};

/** Parses the `searchIn` parameter, whose names are written like ascending sort keys. */
const searchedNames = (text: string): string[] =>
  sortKeysIn("searchIn", text).map((key) => {
    if ("attribute" in key && key.direction !== "desc") return key.attribute;
    throw new Problem("invalid_parameter", "searchIn must list attribute names, as in title,notes.");
  });
