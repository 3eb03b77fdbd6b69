import type { ChangeId, Ruv, RuvRow, ServerUuid } from "@concordat/crdt";
import type { ForkEvidence } from "../api/pull-outcome.js";
import type { Database } from "../database/database.js";
import { differingRowsOfNode } from "../database/writer-uuid.js";
import { ownHistoryOf } from "./own-history.js";

/*
 * A fork means that one writer UUID has two histories, because a disk was rolled back or copied and then written to.
 * Version vectors alone cannot reveal this, since both histories cover the same times.
 *
 * Each row of a version vector therefore has a lineage, a running hash of that writer's commits. This node records the
 * lineage of each of its own commits (see `own-history.ts`). If a partner's lineage for one of this node's writers
 * matches no recorded commit, the partner has the other history. The functions here only detect a fork.
 * `replacement/healing.ts` repairs it.
 */

/** The result of comparing a partner's version vector with the commits that were made on this disk. */
export interface HistoryComparison {
  /** The rows in the partner's version vector that reveal a fork in one of this node's writers, oldest first. */
  readonly forked: readonly (readonly [writer: ServerUuid, row: RuvRow])[];
  /** The time of the newest local commit that the partner has, in microseconds, or 0 if no such commit is known. */
  readonly agreedMicros: number;
}

/**
 * Compares a partner's rows for this node's writers with the local commits.
 *
 * Former writers are compared too, because a node can fork and then reboot before it connects to a partner.
 */
export const compareHistories = async (database: Database, theirs: Ruv): Promise<HistoryComparison> => {
  const { latestWriter, serverUuid, state, withdrawn } = database;
  // Equal version vector rows cannot reveal a fork. The latest writer is compared anyway, to find the newest local
  // commit that the partner has.
  const writers = new Set([latestWriter]);
  for (const [server] of differingRowsOfNode(theirs, state.ruv, serverUuid))
    if (!withdrawn.has(server)) writers.add(server);
  const forked: [ServerUuid, RuvRow][] = [];
  let agreedMicros = 0;
  for (const writer of writers) {
    const row = theirs.get(writer);
    if (row === undefined || row.seen === 0) continue;
    const answer = await ownHistoryOf(database, writer, row);
    if (answer === "here") agreedMicros = Math.max(agreedMicros, row.lineage.at);
    if (answer === "elsewhere") forked.push([writer, row]);
  }
  return { forked: forked.sort(([, one], [, other]) => one.seen - other.seen), agreedMicros };
};

/**
 * Returns the evidence of a fork in a partner's version vector. If there is no evidence, it records the time up to
 * which both nodes have the same history. Any fork that is found later must have started after that time.
 */
export const forkEvidence = async (
  database: Database,
  partner: ServerUuid,
  theirs: Ruv,
): Promise<ForkEvidence | undefined> => {
  const copy = evidenceOfCopy(database, partner);
  if (copy) return copy;
  const { forked, agreedMicros } = await compareHistories(database, theirs);
  if (forked[0]) return evidenceOfRow(database, partner, ...forked[0]);
  database.agreements.observe(partner, agreedMicros);
  return undefined;
};

/**
 * Returns evidence of a cloned database if the partner has the same server UUID as this node. In that case, one of the
 * two nodes runs on a copy of the other's database.
 */
export const evidenceOfCopy = (database: Database, partner: ServerUuid): ForkEvidence | undefined => {
  if (partner !== database.serverUuid) return undefined;
  const oursMicros = database.state.ruv.get(database.latestWriter)?.seen ?? 0;
  const partedBeforeMicros = Number.MAX_SAFE_INTEGER;
  return { kind: "same-server", server: partner, partner, oursMicros, theirsMicros: 0, partedBeforeMicros };
};

/** Describes the fork that a partner's `row` for `writer` has revealed. */
export const evidenceOfRow = (
  { state }: Database,
  partner: ServerUuid,
  writer: ServerUuid,
  row: RuvRow,
): ForkEvidence => {
  const oursMicros = state.ruv.get(writer)?.seen ?? 0;
  const partedBeforeMicros = row.seen > oursMicros ? oursMicros + 1 : row.lineage.at;
  return { kind: "other-history", server: writer, partner, oursMicros, theirsMicros: row.seen, partedBeforeMicros };
};

/**
 * Returns evidence if a received change has this node's current writer UUID and is later than every local commit. Such
 * a change belongs to another history, or is forged. The caller must hold the write lock.
 */
export const evidenceOfChange = (
  { state, writerUuid }: Database,
  partner: ServerUuid,
  { server, ts: theirsMicros }: ChangeId,
): ForkEvidence | undefined => {
  const oursMicros = state.ruv.get(server)?.seen ?? 0;
  if (server !== writerUuid || theirsMicros <= oursMicros) return undefined;
  return { kind: "other-history", server, partner, oursMicros, theirsMicros, partedBeforeMicros: oursMicros + 1 };
};
