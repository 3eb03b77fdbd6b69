import { rowsEndingWith, type ServerUuid } from "@concordat/crdt";
import type { Holes } from "../../database/holes.js";
import {
  commitKey,
  numberOfKey,
  readNumber,
  SPACES,
  tsOfHistoryKey,
  wholeHistoryOf,
} from "../../database/key-space.js";
import type { Meta } from "../../database/meta.js";
import { ownCommitOf } from "../../database/rows.js";
import { firstRowOf, pagesOf } from "../../database/snapshot-reads.js";
import type { StoredRuv } from "../../database/stored-ruv.js";
import { UNCOVERED } from "../../database/uncovered-changes.js";
import { nodeKeyOf } from "../../runtime/node-key.js";
import { isUnproven, touches } from "./salvage-gaps.js";
import type { SalvagedSnapshot } from "./survey-entries.js";

/**
 * Returns, for each server, a time that no change in a lost entry exceeds. The lower these times are, the more partners
 * can prove that they have those changes.
 *
 * @param sequence a feed number after which no lost entry has changed.
 */
export const boundLostChanges = async (
  salvaged: SalvagedSnapshot,
  { ruv, serverUuid, table }: Meta & StoredRuv,
  sequence: number,
): Promise<Holes["need"]> => {
  const { snapshot } = salvaged;
  const commit = await firstRowOf(snapshot, { ...SPACES.commit, from: commitKey(sequence) });
  const hasRepublished = (await firstRowOf(snapshot, SPACES.withdrawn)) !== undefined;
  const ownMicros = new Map<ServerUuid, number>();
  let allMicros = Number.POSITIVE_INFINITY;
  for (const [writer] of rowsEndingWith(ruv, nodeKeyOf(serverUuid))) {
    const later = commit && (await findLaterCommit(salvaged, table.find(writer), numberOfKey(commit.key)));
    if (later === undefined) continue;
    if (later.previousMicros !== undefined) ownMicros.set(writer, later.previousMicros);
    // A local commit is later than every change that was stored before it, unless it republishes old changes.
    const mayRepublish = hasRepublished && !later.previousMicros;
    if (later.sinceMicros > 0 && !mayRepublish) allMicros = Math.min(allMicros, later.sinceMicros - 1);
  }
  const stored = new Map(await UNCOVERED.read(snapshot));
  for (const [server, { seen }] of ruv) stored.set(server, Math.max(seen, stored.get(server) ?? 0));
  return Object.fromEntries(
    Array.from(stored, ([server, ts]) => [server, Math.min(ts, allMicros, ownMicros.get(server) ?? ts)]),
  );
};

interface LaterCommit {
  /** The time of the commit's first change, or 0 if an old version did not record it. */
  readonly sinceMicros: number;
  /** The time of the writer's previous change, unless records between the two commits may be missing. */
  readonly previousMicros: number | undefined;
}

/** Finds the first commit of a local writer that ends after the feed number `sequence`. */
const findLaterCommit = async (
  salvaged: SalvagedSnapshot,
  writerIndex: number,
  sequence: number,
): Promise<LaterCommit | undefined> => {
  const { gaps, snapshot } = salvaged;
  const range = wholeHistoryOf(writerIndex);
  let [recordedSince, previousMicros] = [0, 0];
  for await (const rows of pagesOf(snapshot, range))
    for (const { key, value } of rows) {
      if (isUnproven(salvaged, key)) continue;
      const commit = tsOfHistoryKey(key) > 0 ? ownCommitOf(key, value) : undefined;
      if (commit === undefined) recordedSince = readNumber(value, 0);
      else if (commit.sequence <= sequence) previousMicros = commit.lineage.at;
      else {
        const isUnbroken = previousMicros >= recordedSince && !touches(gaps, range);
        return { sinceMicros: commit.sinceMicros, previousMicros: isUnbroken ? previousMicros : undefined };
      }
    }
  return undefined;
};
