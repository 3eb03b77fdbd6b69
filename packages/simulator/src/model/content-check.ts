import type { Ruv } from "@concordat/crdt";
import type { Entry } from "@concordat/replica";
import { type Claimed, whyNotShown } from "./expected-content.js";
import { type CreationHistory, type History, nameOfCreation, type RecordedChange } from "./history.js";

export interface ShownContent {
  readonly entries: readonly Entry[];
  readonly ruv: Ruv;
}

/** Returns whether `ruv` covers `change`. */
export const claims = (ruv: Ruv, { server, ts }: Pick<RecordedChange, "server" | "ts">): boolean =>
  (ruv.get(server)?.seen ?? 0) >= ts;

/**
 * Checks invariants 2, 3 and 4 against the history alone. Every change that `ruv` covers must be visible or
 * overwritten, no deleted entry may be live, and every visible value must come from a recorded write.
 */
export const contentProblems = ({ entries, ruv }: ShownContent, history: History): string[] => {
  const problems: string[] = [];
  const claimed: Claimed = {
    isCertain: (change) => (!change.mayBeMissing || change.isWholeIfCovered === true) && claims(ruv, change),
    isPurged: ({ server, ts }) => (ruv.get(server)?.purged ?? 0) >= ts,
    rewrittenAfterMicros: history.rewrittenAfterMicros,
  };
  const live = new Map<string, Entry>();
  for (const entry of entries) {
    if (live.has(entry.uuid)) problems.push(`two live entries have the UUID ${entry.uuid}`);
    live.set(entry.uuid, entry);
    if (history.settled.has(entry.uuid)) continue;
    const name = nameOfCreation({ uuid: entry.uuid, ...entry.createdAt });
    // If a forked server created the entry, fork recovery may have moved the entry's creation to a different server
    // UUID.
    if (!history.creations.has(name) && !history.hasForks && history.untoldCopies === 0)
      problems.push(`entry ${entry.uuid} is live, but the history has no creation ${name}`);
  }
  for (const [uuid, creations] of creationsByUuid(history)) {
    // A forked server's changes may reappear under a new server UUID, but the history records only the old UUID.
    const isUnclear = ({ creates }: CreationHistory): boolean =>
      creates.length === 0 || creates.some((change) => history.isForked(change));
    if (history.settled.has(uuid) || (history.hasForks && creations.some(isUnclear))) continue;
    const why = whyNotOf(creations, live.get(uuid), claimed, history);
    if (why) problems.push(`entry ${uuid} ${why}`);
  }
  return problems;
};

const creationsByUuid = (history: History): ReadonlyMap<string, readonly CreationHistory[]> => {
  const all = new Map<string, CreationHistory[]>();
  for (const of of history.creations.values()) {
    const { uuid } = of.creation;
    all.set(uuid, [...(all.get(uuid) ?? []), of]);
  }
  return all;
};

/**
 * Returns why `entry` cannot result from `creations`, or `undefined` if it can. If a UUID was created several times,
 * readers still see a single entry.
 */
const whyNotOf = (
  creations: readonly CreationHistory[],
  entry: Entry | undefined,
  claimed: Claimed,
  history: History,
): string | undefined => {
  const { isCertain } = claimed;
  if (entry === undefined) {
    const isDue = creations.some(({ creates, deletes }) => creates.some(isCertain) && deletes.length === 0);
    return isDue ? "is missing, although the version vector covers its creation and nobody deleted it" : undefined;
  }
  const left = creations.filter(({ deletes }) => !deletes.some(isCertain));
  if (left.length === 0) return "is live, although the version vector covers its deletion";
  // If a UUID was created twice, a value that a writer replaced in both instances of the entry may reappear. This
  // happens when one instance is deleted, or when fork recovery replicates an instance again under a new server UUID.
  const isDeleted = ({ deletes }: CreationHistory): boolean => deletes.length > 0;
  const mayReturn =
    history.hasForks || left.some(isDeleted) || (creations.some(isDeleted) && haveCommonWriter(creations));
  if (creations.length > 1 && mayReturn) return undefined;
  const names = new Set([
    ...left.flatMap(({ attributes }) => [...attributes.keys()]),
    ...Object.keys(entry.attributes),
  ]);
  for (const name of names) {
    if (entry.hidden.includes(name)) continue;
    const operations = left.flatMap(({ attributes }) => attributes.get(name) ?? []);
    // Increments from a forked server may be counted twice (docs/internals/data-model.md, section 6).
    if (history.forkedWriter && operations.some(({ effect }) => effect.kind === "counter")) continue;
    const why = whyNotShown(entry.attributes[name], operations, { ...claimed, hasSeveral: left.length > 1 });
    if (why) return `attribute ${name} ${why}`;
  }
  return undefined;
};

const haveCommonWriter = (creations: readonly CreationHistory[]): boolean => {
  const changes = creations.flatMap(({ attributes }) => [
    ...new Set([...attributes.values()].flatMap((operations) => operations.map(({ change }) => change))),
  ]);
  return new Set(changes).size < changes.length;
};

/**
 * Describes the changes to the entries that `problem` mentions, in the order in which the writes completed.
 */
export const historyOf = (problem: string, history: History): string[] =>
  history.changes
    .filter(({ operations }) => operations.some(({ creation }) => problem.includes(creation.uuid)))
    .map(({ ts, server, node, status, mayBeMissing, operations }) => {
      const what = operations.map(
        ({ creation, ...operation }) => `${JSON.stringify(operation)} to ${nameOfCreation(creation)}`,
      );
      return `history: ${ts} by ${server} at node ${node}, ${status}${mayBeMissing ? ", may be missing" : ""}: ${what.join("; ")}`;
    });
