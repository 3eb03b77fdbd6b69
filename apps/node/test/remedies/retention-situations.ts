import { mkdir, rmdir } from "node:fs/promises";
import { join } from "node:path";
import { addOrderRule, archivingPair, nodeWithOldOrders, ORDER_RULE } from "../testing/old-orders.js";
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

const lostRule = async (): Promise<Situation> => {
  const [node, archiver] = await archivingPair();
  await archiver.stop();
  await node.json("members", "remove", archiver.origin);
  return { node, acts: { "edit-configuration": () => node.editConfig((text) => text + ORDER_RULE) } };
};

export const RETENTION_SITUATIONS = {
  "retention-waiting": [newRule],
  "retention-failed": [missingArchive],
  "retention-behind": [fullHistory],
  "retention-missing": [lostRule, lostRule],
} as const;
