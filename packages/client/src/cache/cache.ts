import type { Uuid, Value } from "@concordat/replica/portable";
import { decodeValue } from "../api/decode-value.js";
import type { EntryRow } from "../api/messages.js";
import { type KeyRange, linesIn, lookUp } from "./page-tree.js";
import type { PageRef, Pages } from "./pages.js";

/** One state of the entries that a server has sent. It consists only of the roots of immutable trees. */
export interface Cache {
  readonly id: string;
  readonly kinds: readonly KindTrees[];
  /** The ID of the visible state that this state replaces. */
  readonly formerId?: string | undefined;
  /** The entries that differ from that state, unless there are many. */
  readonly changed?: readonly Uuid[] | undefined;
}

/** The trees of a kind that has entries. */
export interface KindTrees {
  readonly kind: string;
  /** Maps each UUID to the rest of its row, as JSON. */
  readonly entries: PageRef;
  /** The stored indexes, by the names that `stored-index.ts` gives them. */
  readonly indexes: Readonly<Record<string, PageRef>>;
}

export interface CachedEntry extends EntryRow {
  readonly area: string;
  readonly kind: string;
}

export const EMPTY_CACHE: Cache = { id: "", kinds: [] };

export const treesOf = ({ kinds }: Cache, kind: string | undefined): KindTrees | undefined =>
  kinds.find((trees) => trees.kind === kind);

export const lineOf = ({ kind: _, uuid, ...rest }: CachedEntry): string => `${uuid}\t${JSON.stringify(rest)}`;

export const rowIn = (line: string, kind: string): CachedEntry => {
  const tab = line.indexOf("\t");
  // The UUID is parsed too, because a slice of the line would keep its whole page in memory.
  return Object.assign(JSON.parse(`{"uuid":"${line.slice(0, tab)}",${line.slice(tab + 2)}`), { kind });
};

/** Returns the value that a row has under a stored name. The name `null` stands for the area. */
export const storedValueIn = ({ area, attributes }: CachedEntry, stored: string | null): Value | undefined => {
  if (stored === null) return area;
  return Object.hasOwn(attributes, stored) ? decodeValue(attributes[stored] ?? null) : undefined;
};

/** Looks for entries in the trees of some kinds. */
export const findRows = async (
  pages: Pages,
  kinds: readonly KindTrees[],
  uuids: readonly Uuid[],
): Promise<Map<Uuid, CachedEntry>> => {
  const [rows, sorted, { batchCount }] = [new Map<Uuid, CachedEntry>(), [...uuids].sort(), pages.limits];
  for (let start = 0; start < sorted.length && kinds.length > 0; start += batchCount) {
    const some = sorted.slice(start, start + batchCount);
    const sought = kinds.flatMap(({ entries }) => some.map((uuid) => [entries, uuid] as const));
    for (const [at, line] of (await lookUp(pages, sought)).entries()) {
      const row = line && rowIn(line, (kinds[Math.floor(at / some.length)] as KindTrees).kind);
      if (row) rows.set(row.uuid, row);
    }
  }
  return rows;
};

/** Passes the entries in a range of UUIDs to `visit`, without keeping them. */
export const visitRows = async (
  pages: Pages,
  trees: KindTrees | undefined,
  range: KeyRange,
  visit: (row: CachedEntry) => unknown,
): Promise<void> => {
  if (trees === undefined) return;
  for await (const lines of linesIn(pages, trees.entries, range))
    for (const line of lines) visit(rowIn(line, trees.kind));
};
