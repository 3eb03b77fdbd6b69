import type { Uuid } from "@concordat/crdt";
import { type DeclaredKind, declaredKinds, type Entry, type Replica } from "@concordat/replica";
import { expectComplete } from "@concordat/replica/internal";
import type * as v from "valibot";
import type { Filter } from "../filter/filter.js";
import { decodeListCursor, encodeListCursor } from "./list-cursor.js";
import type { kindPageShape } from "./schema-shape.js";

/** The response of `GET /v1/kinds`, which counts the entries of each kind. */
export type KindPageJson = v.InferOutput<typeof kindPageShape>;

/** The name of the attribute that holds an entry's kind. */
const KIND = "kind";

/** The maximum number of distinct kinds in one page. */
const KINDS_MAX = 1_000;

/** Restricts a filter to one kind. */
export const ofKind = (kind: string, filter: Filter | undefined): Filter => {
  const isOfKind: Filter = { kind: "compare", path: KIND, operator: "eq", operand: kind };
  return filter ? { kind: "and", filters: [filter, isOfKind] } : isOfKind;
};

/**
 * Counts the entries of each kind. The declared kinds have their own counts, and so do all kinds if the attribute
 * `kind` is ordered. Any other entries are found by a scan, of which each page covers 20,000 entries from `cursor`.
 *
 * @throws Problem `invalid_cursor`
 */
export const kindPage = async (replica: Replica, cursor: string | undefined): Promise<KindPageJson> => {
  const declared = declaredKinds(replica);
  if (cursor !== undefined) return countedKinds(replica, declared, decodeListCursor(cursor));
  if (declared.length > 0) return numbersOf(replica, declared);
  const { ordered, merge = "register" } = replica.schema[KIND] ?? {};
  const indexed = ordered && merge === "register" ? await indexedKinds(replica) : undefined;
  return indexed ?? countedKinds(replica, declared, undefined);
};

const numbersOf = async (replica: Replica, declared: readonly DeclaredKind[]): Promise<KindPageJson> => {
  expectComplete(replica);
  const total = replica.status().totals.liveEntries;
  const kinds = await Promise.all(declared.map(async ({ name, count }) => ({ kind: name, entries: await count() })));
  if (sumOf(kinds) === total) return { kinds, unnamed: 0, searched: total };
  const others = await countedKinds(replica, declared, undefined);
  return { ...others, kinds: [...kinds, ...others.kinds] };
};

const sumOf = (kinds: KindPageJson["kinds"]): number => kinds.reduce((sum, { entries }) => sum + entries, 0);

/**
 * Lists the kinds by skipping through the index from one value to the next. Returns `undefined` if there are too many.
 */
const indexedKinds = async (replica: Replica): Promise<KindPageJson | undefined> => {
  const kinds: KindPageJson["kinds"][number][] = [];
  const total = replica.status().totals.liveEntries;
  for (let where: object = { gte: "" }; ;) {
    const { entries } = await replica.query({ where: { [KIND]: where }, orderBy: KIND, limit: 1 });
    const kind = entries[0]?.attributes[KIND];
    if (typeof kind !== "string") break;
    if (kinds.length === KINDS_MAX) return undefined;
    kinds.push({ kind, entries: await replica.count({ [KIND]: kind }) });
    where = { gt: kind };
  }
  return { kinds, unnamed: Math.max(0, total - sumOf(kinds)), searched: total };
};

const ENTRIES_MAX = 20_000;

/** Scans one page for the entries that belong to none of the `declared` kinds. */
const countedKinds = async (
  replica: Replica,
  declared: readonly DeclaredKind[],
  after: Uuid | undefined,
): Promise<KindPageJson> => {
  expectComplete(replica);
  const known = new Set<unknown>(declared.flatMap(({ name, isUnnamed }) => (isUnnamed ? [name, undefined] : name)));
  const counts = new Map<string, number>();
  let unnamed = 0;
  let searched = 0;
  const isFull = (): boolean => counts.size === KINDS_MAX || searched === ENTRIES_MAX;
  /** Counts each entry as a side effect. The last entry that is counted is the only match, and so ends the page. */
  const filter = ({ attributes: { [KIND]: kind } }: Entry): boolean => {
    if (isFull()) return true;
    searched += 1;
    if (known.has(kind)) return isFull();
    if (typeof kind === "string") counts.set(kind, (counts.get(kind) ?? 0) + 1);
    else unnamed += 1;
    return isFull();
  };
  const { next } = await replica.list({ after, limit: 1, filter });
  const kinds = [...counts].map(([kind, entries]) => ({ kind, entries })).sort((a, b) => (a.kind < b.kind ? -1 : 1));
  return { kinds, unnamed, searched, ...(next !== undefined && { next: encodeListCursor(next) }) };
};
