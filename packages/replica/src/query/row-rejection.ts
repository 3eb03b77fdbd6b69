import { searchRejection } from "../read/search.js";
import type { ParsedQuery } from "./parsed-query.js";

/**
 * Returns a test that is true for some of the stored rows whose entries the query's search would reject, without
 * building them. It is not part of the parsed query, because browsers parse queries too and have no stored rows.
 */
export const rowRejectionOf = ({ of, search }: ParsedQuery): ((row: Uint8Array) => boolean) | undefined =>
  search === undefined || of === undefined ? undefined : searchRejection(search, of);
