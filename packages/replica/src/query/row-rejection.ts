import { searchRejection } from "../read/search.js";
import type { ParsedQuery } from "./parsed-query.js";

/**
 * Returns a quick test that rules out stored rows for the query's search, without building their entries. The test may
 * miss some rows that do not match. It is not part of the parsed query, because browsers parse queries too and have no
 * stored rows.
 */
export const rowRejectionOf = ({ of, search }: ParsedQuery): ((row: Uint8Array) => boolean) | undefined =>
  search === undefined || of === undefined ? undefined : searchRejection(search, of);
