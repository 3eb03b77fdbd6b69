import { differingRows, type PackedRow, type PartedRuv, type ServerList } from "@concordat/crdt";
import { CommitBuilder } from "../database/commit-builder.js";
import { EMPTY_ROW } from "../database/database.js";
import type { ReadAhead } from "./read-ahead.js";

/**
 * Appends `rows` to the server table and the version vector of a copy, in commits of at most `rowsMax` rows. Returns
 * the builder for the last commit, which the caller must commit. The copy must be marked as unfinished.
 *
 * @param stream the entries that follow the rows. The stream is read ahead, because the supplier would otherwise time
 * out while millions of rows are stored.
 */
export const appendRows = async (
  first: CommitBuilder,
  rows: Iterable<PackedRow>,
  rowsMax: number,
  stream: ReadAhead,
): Promise<CommitBuilder> => {
  let [builder, count] = [first, 0];
  for (const row of rows) {
    if (count === rowsMax) {
      await builder.commit();
      await stream.keepReading();
      [builder, count] = [new CommitBuilder(first.database), 0];
    }
    builder.copyRow(row);
    count += 1;
  }
  return builder;
};

/** Stages the rows that turn a copy's version vector into `ruv`. */
export const stageFinalRows = (builder: CommitBuilder, ruv: PartedRuv): void => {
  const stored = builder.database.state.ruv;
  for (const [server] of differingRows(stored, ruv)) builder.setRow(server, EMPTY_ROW);
  for (const [server, row] of differingRows(ruv, stored)) builder.setRow(server, row);
};

/**
 * Returns whether an interrupted copy can continue with a new stream. Its server table must be a prefix of the
 * supplier's. The supplier also must not have purged anything in the meantime, because the stream would not include
 * those deletions.
 */
export const canResume = (
  copy: { readonly table: ServerList; readonly ruv: PartedRuv },
  supplier: { readonly servers: ServerList; readonly ruv: PartedRuv },
): boolean => {
  for (const [server, { purged }] of differingRows(supplier.ruv, copy.ruv))
    if (purged !== (copy.ruv.get(server)?.purged ?? 0)) return false;
  for (let index = 0; index < copy.table.length; index += 1)
    if (copy.table.at(index) !== supplier.servers.at(index)) return false;
  return true;
};
