import { expect } from "vitest";
import { type Chain, LMDB_HUB } from "./chain.js";
import type { ChainNode } from "./chain-node.js";
import { ManualSection } from "./manual-section.js";

const LOSSES = new ManualSection("guides/backups.md", "Acknowledge lost writes");

export const acknowledgeLoss = (hub: ChainNode, id: string): Promise<string> =>
  hub.runPatiently(...LOSSES.command("acknowledge-loss").slice(0, -1), id);

/**
 * Acknowledges a node's findings about the sets that its own tablets have resent. Tablets resend after a restore, and
 * after their site has switched to a lagging hub. A node reports such a resend while a partner is not in sync, because
 * that partner may have a later change. A hub also reports such a tablet of another node, if the tablet's unanswered
 * sale has been executed twice. The audit compares the sets with the ledger. Any other write of unknown order fails the
 * run.
 *
 * Call this function after the node's tablets have resent their sales.
 */
export const reviewResentSets = async (chain: Chain, node: ChainNode): Promise<void> => {
  const homes = node.settings.areas
    ? [node]
    : chain.nodes.filter((one) => chain.restoredNodes.has(one) || one.settings.areas);
  const resent = homes
    .flatMap((home) => chain.tabletsAt(home))
    .map(({ settings, till }) => ({
      uuid: till,
      attribute: "unpaid",
      user: settings.name,
    }));
  const { losses = [] } = await node.admin.status();
  for (const { gaps, id, unlistedWrites, unorderedWrites } of losses) {
    if (unorderedWrites === undefined) continue;
    expect(gaps ?? unlistedWrites, `the other findings in the loss ${id} of ${node.name}`).toBeUndefined();
    for (const write of unorderedWrites) expect(resent, `the resent sets at ${node.name}`).toContainEqual(write);
    await acknowledgeLoss(node.settings.areas ? chain.node(LMDB_HUB) : node, id);
    for (const { admin, name } of chain.openNodes)
      await chain.timeline.until(`${name} has cleared the loss ${id}`, async () => {
        const { losses: remaining = [] } = await admin.status();
        return remaining.every((loss) => loss.id !== id);
      });
  }
};
