import { differingRows, type PartedRuv, type ServerList, type ServerUuid } from "@concordat/crdt";
import { CommitBuilder } from "../database/commit-builder.js";
import { EMPTY_ROW } from "../database/database.js";

/**
 * Appends `servers` to the table of a copy, and stores their rows of `ruv` in commits of at most `rowsMax` rows.
 * Returns the builder of the last commit, which the caller must make. The copy must be marked as unfinished.
 */
export const appendRows = async (
  first: CommitBuilder,
  servers: Iterable<ServerUuid>,
  ruv: PartedRuv,
  rowsMax: number,
): Promise<CommitBuilder> => {
  const { database } = first;
  let [builder, rows] = [first, 0];
  for (const server of servers) {
    if (rows === rowsMax) {
      await builder.commit();
      [builder, rows] = [new CommitBuilder(database), 0];
    }
    database.table.indexOf(server);
    builder.setRow(server, ruv.get(server) ?? EMPTY_ROW);
    rows += 1;
  }
  return builder;
};

/** Yields the servers of `table` from the index `start` on. */
export function* serversFrom(table: ServerList, start: number): Generator<ServerUuid> {
  for (let index = start; index < table.length; index += 1) yield table.at(index) as ServerUuid;
}

/** Stages the rows that turn a copy's version vector into `ruv`. */
export const stageFinalRows = (builder: CommitBuilder, ruv: PartedRuv): void => {
  const stored = builder.database.state.ruv;
  for (const [server] of differingRows(stored, ruv)) builder.setRow(server, EMPTY_ROW);
  for (const [server, row] of differingRows(ruv, stored)) builder.setRow(server, row);
};

/**
 * Returns whether an interrupted copy can continue with a new stream. Its server table must be a prefix of the
 * supplier's. The supplier must also have purged nothing since, because the stream would not say what to remove.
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
