import { expect } from "vitest";
import { type Chain, LMDB_HUB } from "./chain.js";
import type { ChainNode } from "./chain-node.js";
import { ManualSection } from "./manual-section.js";
import { confirmUnsentSales, sellAt, sellOnTablets } from "./operator-steps.js";
import { acknowledgeLoss } from "./resent-sets.js";
import type { Tablet } from "./tablet.js";

const BACKUP = new ManualSection("guides/backups.md", "Make a backup by hand");
const RESTORE = new ManualSection("guides/backups.md", "Restore a node");

const BACKUP_FILE = "running.concordat";
const BUSY_PAUSE_MS = 250;

/**
 * Restores a node without stopping it or disconnecting its tablets. Some sales since the backup have reached another
 * hub, and only the tablets have the others.
 */
export const restoreRunning = (chain: Chain, node: ChainNode): Promise<void> =>
  chain.operate(node.name, () =>
    node.settings.usesPostgres ? chain.operate("postgres", () => restore(chain, node)) : restore(chain, node),
  );

const restore = async (chain: Chain, node: ChainNode): Promise<void> => {
  const withFile = (words: readonly string[]): string[] => words.map((word) => word.replace(/^\/var\/.*/, BACKUP_FILE));
  await node.runPatiently(...withFile(BACKUP.command("backup")));
  await sellAt(chain, node);
  const reconnect = await confirmUnsentSales(chain, node);
  // Only one tablet sells continuously, so that a shop's other tablet is usually idle in a long poll.
  const busyTablet = chain.tabletsAt(node).at(-1) as Tablet;
  const { discarded } = JSON.parse(
    await sellDuring(chain, busyTablet, node.run(...withFile(RESTORE.command("restore")), "--json")),
  );
  expect(discarded, `the entries whose changes the restore of ${node.name} has discarded`).toBeGreaterThan(0);
  const { losses = [] } = await node.admin.status();
  reconnect();
  chain.writerAt(node).resume();
  await catchUp(chain, node);
  // A tablet resends only after its node has waited 30 seconds for replication. At a hub, no step depends on that.
  if (!node.settings.areas) return;
  await sellOnTablets(chain, node);
  // A site reports the sales that it has discarded. A gap or a write of unknown order must stay listed.
  for (const { gaps, id, origin, unorderedWrites } of losses)
    if (!gaps && !origin && !unorderedWrites) await acknowledgeLoss(chain.node(LMDB_HUB), id);
};

/** Makes a tablet sell several times a second until `work` has finished. */
const sellDuring = async <T>({ timeline }: Chain, tablet: Tablet, work: Promise<T>): Promise<T> => {
  let isWorking = true;
  const sell = async (): Promise<void> => {
    while (isWorking) {
      await tablet.transactNow();
      await timeline.pass(BUSY_PAUSE_MS);
    }
  };
  const finish = (): void => {
    isWorking = false;
  };
  const [result] = await Promise.all([work.finally(finish), sell()]);
  return result;
};

/**
 * Waits until a restored node has the others' writes again. Otherwise, a later procedure could destroy the only copy of
 * a write that the node had acknowledged before the restore.
 */
const catchUp = async (chain: Chain, node: ChainNode): Promise<void> => {
  const partners = (node.settings.areas ? chain.hubs : chain.openNodes).filter((other) => other !== node);
  await Promise.all(partners.map((partner) => chain.writerAt(partner).reach(node)));
};
