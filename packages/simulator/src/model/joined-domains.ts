import type { EntryState, Ruv, ServerUuid } from "@concordat/crdt";
import { type AttributeOperation, type History, nameOfCreation, type RecordedChange } from "./history.js";
import { REGISTER_PLACE } from "./places.js";
import { changesIn, marksOf } from "./stored-marks.js";

/** A node that moved to another domain and kept its content. */
export interface JoinedNode {
  readonly node: number;
  /** The servers that wrote in the old domain, and the version vector that the node had there. */
  readonly servers: ReadonlySet<ServerUuid>;
  readonly ruv: Ruv;
  /** The entry states that the node stores after joining. */
  readonly states: readonly EntryState[];
}

/** Merges the histories of two domains. Returns whether any entry moved from the old domain. */
export const joinDomains = (history: History, joined: JoinedNode): boolean => {
  const { servers, states } = joined;
  for (const server of servers) history.joinedServers.add(server);
  const kept = states.filter((state) => [...changesIn(state)].some(({ server }) => servers.has(server)));
  for (const state of kept) noteRepeatedWrites(history, state, joined);
  return kept.length > 0;
};

/**
 * Records the writes that the joining node repeats. If an entry in the new domain has the same unique value, the node
 * writes its own value again, so that its write is the later one. The causal context of such a write contains only
 * changes from the old domain.
 */
const noteRepeatedWrites = (history: History, state: EntryState, { node, ruv, servers }: JoinedNode): void => {
  const of = history.creations.get(nameOfCreation({ uuid: state.conflictOf ?? state.uuid, ...state.createdAt }));
  for (const { attribute, place, changeId, isPresent } of marksOf(state)) {
    const operations = of?.attributes.get(attribute) ?? [];
    const isTold = operations.some(({ change }) => change.ts === changeId.ts && change.server === changeId.server);
    const last = newestOf(operations, servers);
    if (isTold || place !== REGISTER_PLACE || !isPresent || last === undefined) continue;
    const change: RecordedChange = {
      ...changeId,
      node,
      operations: [],
      status: "acknowledged",
      mayBeMissing: false,
      before: { ruv, early: new Set() },
    };
    operations.push({ change, effect: last.effect });
  }
};

const newestOf = (
  operations: readonly AttributeOperation[],
  servers: ReadonlySet<ServerUuid>,
): AttributeOperation | undefined =>
  operations
    .filter(({ change, effect }) => servers.has(change.server) && effect.kind === "register" && !effect.isSame)
    .toSorted((left, right) => right.change.ts - left.change.ts)[0];
