import type { Uuid } from "@concordat/crdt";
import { storedRecords, storedStates } from "../disk/stored-states.js";
import type { SimulatedNode } from "../node/simulated-node.js";

/** An entry or a history record whose stored state differs between nodes. */
export interface StateDifference {
  readonly uuid: Uuid;
  /** One line of text per node, describing that node's state. */
  readonly lines: readonly string[];
}

/** Finds the first stored state in which the nodes differ, to explain a failed check. */
export const firstStateDifference = (nodes: readonly SimulatedNode[]): StateDifference | undefined => {
  const held = nodes.map(({ index, disk }) => {
    const states = [...storedStates(disk), ...storedRecords(disk).map(({ state }) => state)];
    return { index, texts: new Map(states.map((state) => [state.uuid, JSON.stringify(state, readable)])) };
  });
  const uuid = held
    .flatMap(({ texts }) => [...texts.keys()])
    .find((one) => new Set(held.map(({ texts }) => texts.get(one))).size > 1);
  if (uuid === undefined) return undefined;
  return { uuid, lines: held.map(({ index, texts }) => `node ${index} stores ${texts.get(uuid) ?? "nothing"}`) };
};

function readable(this: Record<string, unknown>, key: string, value: unknown): unknown {
  const original = this[key];
  if (original instanceof Uint8Array) return Buffer.from(original).toString("hex");
  return original instanceof Map ? Object.fromEntries(original) : value;
}
