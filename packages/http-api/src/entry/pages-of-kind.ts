import { type DeclaredKind, type Entry, type Replica, ReplicaError, type Where } from "@concordat/replica";
import { filterWhere } from "../filter/filter-where.js";
import type { FilterTest, ReadPage } from "./entry-pages.js";
import { queryProblem, type Sorting } from "./sorted-pages.js";

/** The page ends early after the filter has rejected this many entries. */
const REFUSED_MAX = 20_000;

/** Pages through the entries of a declared kind, using that kind's indexes. */
export const pagesOfKind =
  (replica: Replica, kind: DeclaredKind, test: FilterTest | undefined, sorting: Sorting | undefined): ReadPage =>
  async ({ limit, after }) => {
    const order = sorting && { orderBy: sorting.attribute, reverse: sorting.reverse };
    // Without an index for the order, every read scans the kind. One long read then replaces many short ones.
    const spare = test && sorting && !kind.schema[sorting.attribute]?.ordered ? REFUSED_MAX : 0;
    const entries: Entry[] = [];
    let next: string | undefined = after;
    let refused: number = 0;
    let where: Where = test ? filterWhere(test.filter, kind.schema, true) : {};
    do {
      try {
        const page = await kind.page({ where, ...order, limit: limit - entries.length + spare, after: next });
        let taken = 0;
        while (taken < page.uuids.length && entries.length < limit) {
          const uuids = page.uuids.slice(taken, taken + limit - entries.length);
          const found = (await replica.getMany(uuids)).flatMap((entry) => entry ?? []);
          const accepted = test ? found.filter(test.accepted) : found;
          entries.push(...accepted);
          refused += found.length - accepted.length;
          taken += uuids.length;
        }
        next = taken < page.uuids.length ? page.nextAfter(taken - 1) : page.next;
      } catch (error) {
        if (!(error instanceof ReplicaError)) throw error;
        // The filter compares with a value that is invalid for this kind, so fall back to testing each entry.
        if (Object.keys(where).length === 0) throw queryProblem(error, next);
        where = {};
      }
    } while (next !== undefined && entries.length < limit && refused < REFUSED_MAX);
    return { entries, next };
  };
