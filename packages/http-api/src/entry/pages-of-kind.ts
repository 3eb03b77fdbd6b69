import {
  type DeclaredKind,
  type Entry,
  type QueryPage,
  type Replica,
  ReplicaError,
  type Where,
} from "@concordat/replica";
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
    const read = async (where: Where, from: string | undefined): Promise<QueryPage> => {
      const { uuids, next } = await kind.page({ where, ...order, limit: limit - entries.length, after: from });
      return { entries: (await replica.getMany(uuids)).flatMap((entry) => entry ?? []), next };
    };
    const entries: Entry[] = [];
    let next: string | undefined = after;
    let refused: number = 0;
    let where: Where = test ? filterWhere(test.filter, kind.schema) : {};
    do {
      try {
        const page = await read(where, next);
        const accepted = test ? page.entries.filter(test.accepted) : page.entries;
        entries.push(...accepted);
        refused += page.entries.length - accepted.length;
        next = page.next;
      } catch (error) {
        if (!(error instanceof ReplicaError)) throw error;
        // The filter compares with a value that is invalid for this kind, so fall back to testing each entry.
        if (Object.keys(where).length === 0) throw queryProblem(error, next);
        where = {};
      }
    } while (next !== undefined && entries.length < limit && refused < REFUSED_MAX);
    return { entries, next };
  };
