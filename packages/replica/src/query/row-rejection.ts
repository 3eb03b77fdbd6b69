import { searchRejection } from "../read/search.js";
import type { ParsedQuery } from "./parsed-query.js";

/**
 * Returns a quick test that rules out stored rows for the query's search, without building their entries. The test may
 * let some non-matching rows through. It is not part of the parsed query, because browsers also parse queries, and they
 * have no stored rows.
 */
export const rowRejectionOf = ({ of, search }: ParsedQuery): ((row: Uint8Array) => boolean) | undefined =>
  search === undefined || of === undefined ? undefined : searchRejection(search, of);
