import type { Chain } from "./chain.js";
import type { ChainNode } from "./chain-node.js";
import { ManualSection } from "./manual-section.js";
import { reviewResentSets } from "./resent-sets.js";

export const UNSENT = new ManualSection("guides/operating-sites.md", "Check that the writes have been sent");

/**
 * Makes a node confirm sales that no other hub has, and returns the function that reconnects the node. To keep the run
 * within the promise, the node's API writes are sent first, because nobody would repeat them. The API writer stays
 * paused.
 */
export const confirmUnsentSales = async (chain: Chain, node: ChainNode, manual = UNSENT): Promise<() => void> => {
  // The findings of an earlier procedure would lose their details together with the node's data.
  await reviewResentSets(chain, node);
  chain.restoredNodes.add(node);
  await chain.writerAt(node).pause();
  await node.runPatiently(...manual.command("unsent --wait"));
  const survivors = chain.hubs.filter((hub) => hub !== node);
  const reconnections = survivors.map((hub) => chain.network.interrupt("refusing", node.name, hub.name));
  await sellOnTablets(chain, node);
  return () => {
    for (const reconnect of reconnections) reconnect();
  };
};

/** Makes every seller at a node complete a transaction, and waits until the node has confirmed them all. */
export const sellAt = (chain: Chain, node: ChainNode): Promise<unknown> =>
  Promise.all([chain.writerAt(node).transactNow(), sellOnTablets(chain, node)]);

export const sellOnTablets = (chain: Chain, node: ChainNode): Promise<unknown> =>
  Promise.all(chain.tabletsAt(node).map((tablet) => tablet.transactNow().then(() => tablet.sync())));
