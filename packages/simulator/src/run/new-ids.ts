// Records which changes and entries a timestamp correction or a fork affects, so that all others stay fully checked.
import type { ChangeId, EntryState } from "@concordat/crdt";
import { storedStates } from "../disk/stored-states.js";
import { claims, type History } from "../model/history.js";
import type { SiteWrites } from "../model/site-writes.js";
import { changesIn } from "../model/stored-marks.js";
import type { Restamp, SimulatedNode } from "../node/simulated-node.js";

export interface Models {
  readonly history: History;
  readonly siteWrites: SiteWrites | undefined;
  count(what: string): void;
}

export const observeRestamp = (models: Models, node: SimulatedNode, { afterMicros, to, writers }: Restamp): void => {
  const { changes, restamps } = models.history;
  const isMoved = ({ server, ts }: ChangeId): boolean => writers.includes(server) && ts > afterMicros;
  const stored = statesWith(node, (change) => change.server === to || isMoved(change)).map(uuidOf);
  const recorded = changes.filter(isMoved).flatMap(({ operations }) => operations.map(({ creation }) => creation.uuid));
  for (const writer of writers) {
    restamps.add(node.index, writer, afterMicros, [...stored, ...recorded]);
    models.count("restamped");
  }
  for (const change of changes) {
    if (change.restampedAs && writers.includes(change.restampedAs)) change.restampedAs = to;
    if (!isMoved(change)) continue;
    if (!change.mayBeMissing && claims(node.ruv, change)) change.restampedAs = to;
    change.mayBeMissing = true;
    change.isWholeIfCovered = false;
  }
};

/** Records the entries on the node's disk that contain a forked change. */
export const observeForkedEntries = (
  models: Models,
  { disk }: SimulatedNode,
  isForked?: (change: ChangeId) => boolean,
): void => observeForkedStates(models, storedStates(disk), isForked);

/** Records the entries among `stored` that contain a forked change. */
export const observeForkedStates = (
  { history, siteWrites }: Models,
  stored: readonly EntryState[],
  isForked = (change: ChangeId): boolean => history.isForked(change),
): void => {
  const states = stored.filter((state) => [...changesIn(state)].some(isForked));
  for (const state of states) history.forkedEntries.add(uuidOf(state));
  siteWrites?.ledger.stock.excuse(states, "forked-write");
};

const statesWith = ({ disk }: SimulatedNode, isMeant: (change: ChangeId) => boolean): EntryState[] =>
  storedStates(disk).filter((state) => [...changesIn(state)].some(isMeant));

const uuidOf = ({ conflictOf, uuid }: EntryState): string => conflictOf ?? uuid;
