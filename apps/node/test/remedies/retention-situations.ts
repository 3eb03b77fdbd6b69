import { mkdir, rmdir } from "node:fs/promises";
import { join } from "node:path";
import { addOrderRule, nodeWithOldOrders } from "../testing/old-orders.js";
import type { Situation } from "./follow-remedy.js";

const newRule = async (): Promise<Situation> => ({ node: await addOrderRule(await nodeWithOldOrders()) });

const missingArchive = async (): Promise<Situation> => {
  const node = await nodeWithOldOrders();
  const archive = join(node.directory, "archive");
  await rmdir(archive);
  return { node: await addOrderRule(node), acts: { decide: () => mkdir(archive) } };
};

const fullHistory = async (): Promise<Situation> => {
  const { node } = await newRule();
  await node.json("history", "on", "--max-size", "2KiB");
  await node.json("retention", "run", "--yes");
  return { node };
};

export const RETENTION_SITUATIONS = {
  "retention-waiting": [newRule],
  "retention-failed": [missingArchive],
  "retention-behind": [fullHistory],
} as const;
