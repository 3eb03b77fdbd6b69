import type { Seen, ServerUuid } from "@concordat/crdt";
import type { Operation } from "@concordat/storage";
import type { Database } from "../database/database.js";
import { INHERITED } from "../database/inherited-writers.js";
import { historyOperation } from "../database/rows.js";
import {
  commitsAfter,
  endsWithOwnCommit,
  historySince,
  historySinceOperation,
  ownCommitBefore,
} from "../lineage/own-history.js";
import { ownWritersAfter, writersToInherit } from "../lineage/own-writers.js";
import { REPLICA_LIMITS } from "../runtime/replica-limits.js";

/**
 * Preserves this node's ownership of the local changes that a refresh has merged into the copy. It copies their commit
 * records, and returns the operation for the copy's last commit. See packages/replica/src/lineage/README.md.
 *
 * @param theirs the version vector of the node that supplied the copy.
 */
export const inheritCommits = async (from: Database, into: Database, theirs: Seen): Promise<Operation> => {
  const own = ownWritersAfter(from, 0);
  const kept = new Set<ServerUuid>();
  // Changes that were recovered from a partner after a rollback are treated as already replicated, even though this
  // node wrote them.
  for (const writer of own)
    if (!from.withdrawnServers.has(writer) && (await endsWithOwnCommit(from, writer))) kept.add(writer);
  const inherited = writersToInherit(from, (writer) => kept.has(writer), Math.max(0, ...own.map(theirs)));
  for (const writer of inherited?.writers ?? []) await copyCommits(from, into, writer, inherited?.sharedMicros ?? 0);
  return INHERITED.write(inherited);
};

/** Copies the commits of `writer`, starting with the last commit at or before `sharedMicros`. */
const copyCommits = async (from: Database, into: Database, writer: ServerUuid, sharedMicros: number): Promise<void> => {
  const index = into.table.indexOf(writer);
  const first = await ownCommitBefore(from, writer, sharedMicros + 1);
  // Without this row, changes whose commit records are missing from the copy would be treated as unsent and
  // republished.
  const sinceMicros = Math.max(first?.sinceMicros ?? 0, await historySince(from, writer));
  let operations: Operation[] = sinceMicros > 0 ? [historySinceOperation(index, sinceMicros)] : [];
  for await (const commit of commitsAfter(from, writer, first ? first.lineage.at - 1 : sharedMicros)) {
    // The copy has a new feed, in which the merged changes may be at any position.
    operations.push(historyOperation(index, { ...commit, sequence: 0 }));
    if (operations.length < REPLICA_LIMITS.restoredRowsMax) continue;
    await into.store.commit({ operations });
    operations = [];
  }
  await into.store.commit({ operations });
};
