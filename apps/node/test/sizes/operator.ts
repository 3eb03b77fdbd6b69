import type { TestNode } from "../testing/node.js";
import { createNode } from "../testing/nodes.js";
import type { Network } from "./network.js";

/** Starts a daemon with the configuration of `concordat init`, and joins it to the cluster of `inviter`. */
export const addFullNode = async (network: Network, inviter?: TestNode): Promise<TestNode> => {
  const node = await createNode();
  await node.start();
  await network.add(node);
  if (inviter) await node.json("join", (await inviter.json<{ token: string }>("invite")).token);
  return node;
};

/** Describes the conditions of the nodes that need an operator. */
export const findConditions = async (nodes: readonly TestNode[]): Promise<string[]> => {
  const found: string[] = [];
  for (const node of nodes)
    for (const { code, message, severity } of (await node.status()).conditions ?? [])
      if (severity !== "note") found.push(`${node.origin} reports ${code}: ${message}`);
  return found;
};

/** Describes the nodes that do not list exactly `count` members. */
export const findOtherMemberCounts = async (nodes: readonly TestNode[], count: number): Promise<string[]> => {
  const found: string[] = [];
  for (const node of nodes) {
    const { members } = await node.ask<{ members: unknown[] }>("GET", "/v1/admin/members");
    if (members.length !== count) found.push(`${node.origin} lists ${members.length} members instead of ${count}.`);
  }
  return found;
};

/** Returns the UUID of the entry of each unresolved conflict. */
export const listConflicts = async (node: TestNode): Promise<string[]> => {
  const uuids: string[] = [];
  for (let cursor: string | undefined = ""; cursor !== undefined;) {
    const query: string = cursor && `&after=${encodeURIComponent(cursor)}`;
    const page = await node.ask<ConflictPage>("GET", `/v1/conflicts?limit=1000${query}`);
    uuids.push(...page.conflicts.map(({ uuid }) => uuid));
    cursor = page.next ?? undefined;
  }
  return uuids;
};

interface ConflictPage {
  readonly conflicts: readonly { readonly uuid: string }[];
  readonly next?: string | null;
}

export const backUp = async (node: TestNode): Promise<void> => void (await node.json("backup", BACKUP_FILE));

/** Restores a running node from the file that `backUp` has written. */
export const restore = async (node: TestNode): Promise<void> =>
  void (await node.json("restore", BACKUP_FILE, "--discard-local-changes"));

const BACKUP_FILE = "earlier.concordat";
