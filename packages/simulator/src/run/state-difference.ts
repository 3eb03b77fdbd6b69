import { compareChangeIds, type EntryState, withoutTraces } from "@concordat/crdt";
import { storedRecords, storedStates } from "../disk/stored-states.js";
import type { SimulatedNode } from "../node/simulated-node.js";

/**
 * Finds the entries and history records whose stored states differ between `nodes`. For each UUID, the result has one
 * line of text per node.
 *
 * @param compared Returns the part of a state to compare.
 */
export const stateDifferences = (
  nodes: readonly SimulatedNode[],
  compared = (state: EntryState): EntryState | undefined => state,
): ReadonlyMap<string, readonly string[]> => {
  const held = nodes.map(({ index, disk }) => {
    const states = [...storedStates(disk), ...storedRecords(disk).map(({ state }) => state)];
    const texts = new Map<string, string>();
    states.sort((one, other) => compareChangeIds(one.createdAt, other.createdAt));
    for (const state of states.flatMap((one) => compared(withoutTraces(one)) ?? [])) {
      const uuid = state.conflictOf ?? state.uuid;
      texts.set(uuid, (texts.get(uuid) ?? "") + JSON.stringify(state, readable));
    }
    return { index, texts };
  });
  const differences = new Map<string, readonly string[]>();
  for (const uuid of new Set(held.flatMap(({ texts }) => [...texts.keys()]))) {
    if (new Set(held.map(({ texts }) => texts.get(uuid))).size === 1) continue;
    differences.set(
      uuid,
      held.map(({ index, texts }) => `node ${index} stores ${texts.get(uuid) ?? "nothing"}`),
    );
  }
  return differences;
};

function readable(this: Record<string, unknown>, key: string, value: unknown): unknown {
  const original = this[key];
  if (original instanceof Uint8Array) return Buffer.from(original).toString("hex");
  return original instanceof Map ? [...original] : value;
}
