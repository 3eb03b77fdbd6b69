import { join } from "node:path";
import { damageMetadata, dataOf, flipBitIn } from "../testing/damaged-files.js";
import { eventually } from "../testing/eventually.js";
import type { TestNode } from "../testing/node.js";
import type { Situation } from "./follow-remedy.js";
import { synced } from "./link-situations.js";
import type { Plants } from "./plant.js";
import { conditionAt, hurry, type SitePlant, startChain } from "./site-situation.js";

/** Stops a node, and damages the entry that contains `text`. */
const damage = async (node: TestNode, text: string): Promise<void> => {
  await node.stop();
  flipBitIn(dataOf(node), text);
};

const damagedWithBackup = (isRunning: boolean) => async (): Promise<Situation> => {
  const situation = await synced();
  const { node } = situation;
  const backup = join(node.directory, "kept.concordat");
  await node.json("backup", backup);
  await damage(node, "precious");
  damageMetadata(dataOf(node));
  if (isRunning) await node.start();
  return { ...situation, words: { FILE: backup } };
};

const loseUnsentWrite = async (node: TestNode, partner: TestNode): Promise<void> => {
  await partner.stop();
  await node.put({ title: "unreadable" });
  await damage(node, "unreadable");
  await partner.start();
  await node.start();
};

const NOTHING_TO_DO = { decide: async () => undefined };

export const DAMAGE_SITUATIONS = {
  "database-damaged": [damagedWithBackup(false), damagedWithBackup(true)],
  "disk-suspect": [
    async () => {
      const situation = await damagedWithBackup(true)();
      await situation.node.json("refresh-replication-consumer");
      return { ...situation, acts: NOTHING_TO_DO };
    },
  ],
  "writes-lost": [
    async () => {
      const situation = await synced();
      await loseUnsentWrite(situation.node, situation.others[0]);
      await situation.node.json("refresh-replication-consumer");
      return { ...situation, acts: NOTHING_TO_DO };
    },
  ],
} satisfies Readonly<Record<string, Plants>>;

export const SITE_DAMAGE_SITUATIONS = {
  "database-damaged": async () => {
    const chain = await startChain();
    const { hub, shop } = chain;
    await hub.pause(shop);
    await damage(shop, "precious");
    await shop.start();
    return { ...chain, acts: { "make-reachable": () => hub.resume(shop) } };
  },
  "disk-suspect": async () => {
    const chain = await startChain();
    await damage(chain.shop, "precious");
    await chain.shop.start();
    return { ...chain, acts: NOTHING_TO_DO };
  },
  "writes-lost": async () => {
    const chain = await startChain();
    await loseUnsentWrite(chain.shop, chain.hub);
    await eventually(() => {
      hurry(chain.shop);
      return conditionAt(chain.hub, "writes-lost");
    }, Boolean);
    return { ...chain, acts: NOTHING_TO_DO };
  },
} satisfies Readonly<Record<string, SitePlant>>;
