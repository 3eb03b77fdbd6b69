import { newPackedRow, type PackedRow, UUID_WORDS } from "./packed-row.js";
import { NO_ROWS, type PartedRuv, packedRowsOf, RuvDraft, ruvOfTrees, treesOf } from "./parted-ruv.js";
import { RowTree, RowTreeDraft } from "./row-tree.js";
import { expectServer, type ServerList, ServerTable } from "./server-table.js";
import type { ServerUuid } from "./uuid.js";

/**
 * Returns an empty version vector that uses a database's server table. Vectors that are derived from it address their
 * rows by the table's indexes, so they can share pages.
 *
 * @internal
 */
export const emptyRuvOver = (table: ServerTable): PartedRuv => ruvOfTrees(new RowTree(table));

/**
 * Builds a server table and its version vector from rows that arrive in table order.
 *
 * @internal
 */
export class RuvLoader {
  readonly table = new ServerTable();
  readonly #draft = new RowTreeDraft(new RowTree(this.table));

  /** Appends a row. Returns false, and changes nothing, if its server already has a row. */
  add(row: PackedRow): boolean {
    const { length } = this.table;
    if (this.table.addPacked(row) !== length) return false;
    this.#draft.set(length, row);
    return true;
  }

  finish(): PartedRuv {
    return ruvOfTrees(this.#draft.finish());
  }
}

/**
 * Returns a copy of `ruv` that shares all identical pages with `ours`, a version vector from this node's database.
 * Sharing saves memory, and lets later comparisons skip those pages.
 *
 * @internal
 */
export const alignedRuv = (ruv: PartedRuv, ours: PartedRuv): PartedRuv => {
  const own = treesOf(ours).known;
  if (own === NO_ROWS) return ruv;
  const { known, foreign } = treesOf(overTable(ruv, own.table));
  const shared = known.sharedWith(own);
  if (shared === own && foreign.size + treesOf(ours).foreign.size === 0) return ours;
  return shared === treesOf(ruv).known && foreign === treesOf(ruv).foreign ? ruv : ruvOfTrees(shared, foreign);
};

/**
 * Returns the rows of `ruv`, re-indexed so that every server that is currently in `table` uses its index in that table.
 */
const overTable = (ruv: PartedRuv, table: ServerTable): PartedRuv => {
  const { known, foreign } = treesOf(ruv);
  const isSameTable = known.table === table;
  if (isSameTable && foreign.size === 0) return ruv;
  const draft = new RuvDraft(isSameTable ? ruv : emptyRuvOver(table));
  for (const row of packedRowsOf(isSameTable ? ruvOfTrees(foreign) : ruv))
    if (!isSameTable || table.findPacked(row) >= 0) draft.set(row);
  return draft.finish();
};

/**
 * Yields a row for each server in `servers`, in order, starting at index `start`. Each row has the values from `ruv`,
 * or zeros if `ruv` lacks the server. The same array is reused for every row, so each row overwrites the previous one.
 *
 * @internal
 */
export function* packedRowsFor(servers: ServerList, start: number, ruv: PartedRuv): Generator<PackedRow> {
  const { known, foreign } = treesOf(ruv);
  const row = newPackedRow();
  for (let index = start; index < servers.length; index += 1) {
    if (servers instanceof ServerTable) servers.copyTo(index, row);
    else expectServer(servers.at(index) as ServerUuid, row);
    const hasRow =
      known.read(known.table.findPacked(row, index), row) || foreign.read(foreign.table.findPacked(row), row);
    yield hasRow ? row : row.fill(0, UUID_WORDS);
  }
}

/**
 * Counts the rows of `ruv` whose servers are not in `table`.
 *
 * @internal
 */
export const countRowsOutside = (ruv: PartedRuv, table: ServerTable): number => {
  const { known, foreign } = treesOf(ruv);
  const row = newPackedRow();
  let count = 0;
  for (const tree of known.table === table ? [foreign] : [known, foreign])
    for (const index of tree.indexes()) if (tree.read(index, row) && table.findPacked(row, index) < 0) count += 1;
  return count;
};

/**
 * Returns a function that looks up the `seen` time of a server by its index in `table`.
 *
 * @internal
 */
export const seenByIndex = (ruv: PartedRuv, table: ServerTable): ((index: number) => number) => {
  const { known, foreign } = treesOf(ruv);
  const seenByUuid = (index: number): number => ruv.get(table.at(index) as ServerUuid)?.seen ?? 0;
  const seenAt = (index: number): number =>
    known.table === table ? (known.seenAt(index) ?? (foreign.size > 0 ? seenByUuid(index) : 0)) : seenByUuid(index);
  // Cache the last lookup. A pull does one lookup per attribute, and consecutive attributes usually have the same
  // writer.
  let [lastIndex, lastSeen] = [Number.NaN, 0];
  return (index) => {
    if (index !== lastIndex) {
      lastSeen = seenAt(index);
      lastIndex = index;
    }
    return lastSeen;
  };
};
