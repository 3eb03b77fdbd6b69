import { Problem } from "@concordat/json";
import { type Replica, ReplicaError, type Where } from "@concordat/replica";
import { filterWhere } from "../filter/filter-where.js";
import type { FilterTest, ReadPage } from "./entry-pages.js";

export interface Sorting {
  readonly attribute: string;
  readonly reverse: boolean;
  /** What happens to the entries without a value. */
  readonly missing: "omit" | "last";
}

/** Starts the cursors among the entries without a value. No other cursor contains this character. */
const AMONG_MISSING = ".";

/** Pages through `sorted`, and then through `missing`. */
export const withMissingLast =
  (sorted: ReadPage, missing: ReadPage): ReadPage =>
  async ({ limit, after }) => {
    const first = after?.startsWith(AMONG_MISSING)
      ? undefined
      : await sorted({ limit, ...(after !== undefined && { after }) });
    if (first?.next !== undefined) return first;
    const entries = first?.entries ?? [];
    if (entries.length === limit) return { entries, next: AMONG_MISSING };
    const rest = first ? undefined : after?.slice(AMONG_MISSING.length);
    const page = await missing({ limit: limit - entries.length, ...(rest && { after: rest }) });
    return { entries: [...entries, ...page.entries], next: page.next && `${AMONG_MISSING}${page.next}` };
  };

/**
 * Pages through entries sorted by an attribute. Reading throws the problem `invalid_parameter` or
 * `invalid_cursor`.
 */
export const sortedPages = (
  replica: Replica,
  test: FilterTest | undefined,
  { attribute, reverse }: Sorting,
): ReadPage => {
  return async (options) => {
    const where: Where = test ? filterWhere(test.filter, replica.schema, false) : {};
    const accepted = test && { filter: test.accepted };
    try {
      return await replica.query({ ...options, ...accepted, where, orderBy: attribute, reverse });
    } catch (error) {
      throw error instanceof ReplicaError ? queryProblem(error, options.after) : error;
    }
  };
};

export const queryProblem = (error: ReplicaError, cursor: string | undefined): Error => {
  if (error.code === "not_indexed") return new Problem("invalid_parameter", `sort: ${error.message}`, { cause: error });
  if (error.code !== "invalid_argument") return error;
  if (cursor === undefined) return new Problem("invalid_parameter", error.message, { cause: error });
  const detail =
    "The cursor was not issued for this listing. Use the `next` value of the previous page, or omit it to start over.";
  return new Problem("invalid_cursor", detail, { cause: error });
};
