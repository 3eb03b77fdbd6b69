import { areaOf, type KindName, type Row } from "./row.js";

export const SHOPS = ["shop-1", "shop-2", "office"] as const;

/** The area of the catalogue, which everybody reads and only the hubs write. */
export const CATALOGUE = "all";

/** What a node or a user may read and write. */
export interface Rights {
  readonly reads: readonly string[];
  readonly writes: readonly string[];
  readonly kinds: readonly KindName[];
}

export const mayRead = ({ kinds, reads }: Rights, row: Row | undefined): boolean =>
  row !== undefined && reads.includes(areaOf(row)) && kinds.includes(row.kind);

export const mayWrite = ({ kinds, writes }: Rights, row: Row): boolean =>
  writes.includes(areaOf(row)) && kinds.includes(row.kind);

/** Returns whether a site has every area of a user, which it needs to serve that user. */
export const includesAreas = (site: Rights, user: Rights): boolean =>
  user.reads.every((area) => site.reads.includes(area)) && user.writes.every((area) => site.writes.includes(area));
