import { join } from "node:path";
import { type SharedReplicaOptions, serve, sharedReplica } from "@concordat/concordat";
import { SILENT_LOG } from "@concordat/replica";
import { expect } from "vitest";
import type { TestNode } from "./node.js";
import { applications, createCaller } from "./nodes.js";
import { shopToken } from "./sites.js";
import { TILL_KINDS } from "./sync-node.js";

type Settings = Pick<SharedReplicaOptions, "backup" | "storage">;

/** Runs an application in this process, in place of the daemon of `node`. The node's admin socket reaches it. */
export const startApplication = async (node: TestNode, settings: Settings = {}) => {
  const directory = join(node.directory, "data");
  const warnings: string[] = [];
  const warn = (event: string): void => void warnings.push(event);
  const log = { ...SILENT_LOG, warn, error: warn };
  const getDb = sharedReplica({ directory, kinds: TILL_KINDS, log, ...settings });
  applications.push(getDb);
  const db = await getDb();
  const { members } = await serve(db, { directory, origin: node.origin.includes("://") ? node.origin : undefined });
  return { db, directory, getDb, members, node, warnings };
};

export const startEmbeddedShop = async (hub: TestNode, name: string, settings?: Settings) => {
  const shop = await startApplication(await createCaller(name), settings);
  expect(await shop.members.join(await shopToken(hub, name))).toMatchObject({ isExchanging: true });
  return shop;
};

/** Returns the codes of the conditions that need an operator. */
export const problemsOf = async (node: TestNode): Promise<string[]> =>
  ((await node.status()).conditions ?? []).filter(({ severity }) => severity !== "note").map(({ code }) => code);
