import { type Lineage, NO_LINEAGE, type Ruv, type RuvRow, type Seen, type ServerUuid } from "@concordat/crdt";
import type { Operation } from "@concordat/storage";
import type { Database } from "../database/database.js";
import { historyOperation, withdrawnOperation } from "../database/rows.js";
import { commitsAfter, withdrawnClaims } from "../lineage/own-history.js";

/** The maximum number of commits that are kept for each withdrawn history. */
const COMMITS_KEPT_MAX = 10_000;

/**
 * Returns the operations that carry withdrawn histories over into a refreshed database. Without those histories, the
 * replica could pull withdrawn changes again from its next partner, and would need to be refreshed repeatedly. See
 * packages/replica/src/lineage/README.md.
 *
 * @param claimed the version vector of the copy.
 */
export const keptWithdrawals = async (current: Database, copy: Database, claimed: Seen): Promise<Operation[]> => {
  if (current.domainUuid !== copy.domainUuid) return [];
  const operations: Operation[] = [];
  for (const server of new Set([...current.withdrawn.keys(), ...current.withdrawnServers])) {
    const after = Math.max(claimed(server), current.withdrawn.get(server) ?? 0);
    const lineages = await withdrawnBeyond(current, server, after);
    const index = copy.table.indexOf(server);
    if (lineages.length > 0) operations.push(withdrawnOperation(server, after));
    for (const lineage of lineages)
      operations.push(historyOperation(index, { lineage, sinceMicros: lineage.at, sequence: 0 }));
  }
  return operations;
};

/**
 * Returns the rows in a copy's version vector that have to be rewound to exclude this node's own withdrawn history.
 *
 * A node and its clone may each withdraw one branch of a fork, and then each pull the branch that the other node has
 * withdrawn. Whichever node is then refreshed must keep rejecting its own withdrawn history, because no other node can
 * recognize it.
 */
export const rowsWithoutWithdrawn = async (current: Database, rows: Ruv): Promise<[ServerUuid, RuvRow][]> => {
  const { withdrawn, withdrawnServers } = current;
  if (![...withdrawnServers].some((server) => withdrawn.has(server))) return [];
  return [...(await withdrawnClaims(current, rows))].flatMap(([server, { purged }]) => {
    const seen = withdrawn.get(server) ?? 0;
    return purged <= seen ? [[server, { seen, purged, lineage: NO_LINEAGE }]] : [];
  });
};

/**
 * Returns the lineages later than `after` that this node has withdrawn, plus the lineage that a partner has rejected.
 */
const withdrawnBeyond = async (database: Database, server: ServerUuid, after: number): Promise<Lineage[]> => {
  const known: Lineage[] = [];
  for await (const { lineage } of database.withdrawn.has(server) ? commitsAfter(database, server, after) : []) {
    known.push(lineage);
    if (known.length > COMMITS_KEPT_MAX) known.shift();
  }
  const { lineage } = database.state.ruv.get(server) ?? {};
  return database.withdrawnServers.has(server) && lineage && lineage.at > after ? [...known, lineage] : known;
};
