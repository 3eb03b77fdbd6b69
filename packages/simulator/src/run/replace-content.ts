import type { Replica } from "@concordat/replica";
import { outcomeOf } from "@concordat/replica/internal";
import { isOfDisk } from "../disk/disk-error.js";
import type { KeptBackup, SimulatedNode } from "../node/simulated-node.js";
import type { World } from "./world.js";

/**
 * Refreshes `node` from its partner `from`, as an operator would. If `isAgreed` is true, discards the changes that only
 * `node` has. Otherwise, those changes must be kept or exported, or the refresh is rejected.
 *
 * Returns whether the refresh happened. If it failed with an error other than a disk fault, the trace records why.
 */
export const refreshNode = (world: World, node: SimulatedNode, from: string, isAgreed = true): Promise<boolean> =>
  replaceContent(world, node, isAgreed, async (replica) => {
    const { kind } = await outcomeOf(replica.refresh({ from, discardLocalChanges: isAgreed }));
    return kind === "refreshed";
  });

/** Refreshes `node` from a partner in another domain, and keeps the changes that only `node` has. */
export const joinDomain = (world: World, node: SimulatedNode, from: string): Promise<boolean> =>
  replaceContent(world, node, false, async (replica) => {
    const { kind } = await outcomeOf(replica.refresh({ from, keepLocalChanges: true }));
    return kind === "refreshed";
  });

/** Restores a backup made at `node`. Unless `isAgreed` is true, it does so only if no changes would be lost. */
export const restoreBackup = (
  world: World,
  node: SimulatedNode,
  { parts }: KeptBackup,
  isAgreed: boolean,
): Promise<boolean> =>
  replaceContent(world, node, isAgreed, async (replica) => {
    const { kind } = await outcomeOf(replica.restore({ backup: readParts(parts), discardLocalChanges: isAgreed }));
    return kind === "restored";
  });

async function* readParts(parts: readonly Uint8Array[]): AsyncGenerator<Uint8Array> {
  yield* parts;
}

const replaceContent = async (
  world: World,
  node: SimulatedNode,
  isAgreed: boolean,
  replace: (replica: Replica) => Promise<boolean>,
): Promise<boolean> => {
  const { process, replica } = node;
  if (process === undefined || replica === undefined || process.replacement !== undefined) return false;
  if (replica.status().refresh !== undefined) return false;
  const replacement = { isAgreed };
  process.replacement = replacement;
  try {
    return await replace(replica);
  } catch (error) {
    if (!isOfDisk(error)) world.say(`the content of node ${node.index} was not replaced: ${String(error)}`);
    return false;
  } finally {
    // Wait until the observer has seen the result.
    world.time.after(0, () => {
      if (process.replacement === replacement) process.replacement = undefined;
    });
  }
};
