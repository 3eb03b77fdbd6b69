import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { eventually } from "./eventually.js";
import type { TestNode } from "./node.js";
import { createNode } from "./nodes.js";

export const ORDER_RULE = `
[retention.order]
by = "placedAt"
keep = "1ms"
filter = 'status eq "paid"'
archive = "archive"
`;

/** Creates an order, and waits until it is older than the rule's `keep`. Returns its UUID. */
export const putOldOrder = async (node: TestNode, attributes: object = {}): Promise<string> => {
  const uuid = crypto.randomUUID();
  const order = { kind: "order", placedAt: "2020-01-01T00:00:00.000Z", status: "paid", ...attributes };
  // `node.put` can add references between entries, which would hold them.
  await node.json("entry", "put", uuid, JSON.stringify(order));
  const { createdAt } = await node.entry(uuid);
  await eventually(async () => Date.now() > Date.parse(createdAt) + 5, Boolean);
  return uuid;
};

/** Starts a node that has two paid orders and one open order from 2020, and an empty folder `archive`. */
export const nodeWithOldOrders = async (given?: TestNode): Promise<TestNode> => {
  const node = given ?? (await createNode());
  await mkdir(join(node.directory, "archive"), { recursive: true });
  await node.start();
  await node.json("history", "on");
  await node.json("schema", "set", "order.placedAt", "type=date", "ordered");
  await node.json("schema", "set", "order.status", "type=string");
  await node.json("schema", "set", "order.cents", "type=integer");
  for (const [at, status] of ["paid", "paid", "open"].entries())
    await putOldOrder(node, { placedAt: `2020-0${at + 1}-15T12:00:00.000Z`, status, cents: 100 * (at + 1) });
  return node;
};

export const addOrderRule = async (node: TestNode): Promise<TestNode> => {
  await node.editConfig((text) => text + ORDER_RULE);
  await node.reload();
  return node;
};

/** Starts two members with old orders. Only the second has a rule, and the first knows that. */
export const archivingPair = async (): Promise<[TestNode, TestNode]> => {
  const [node, archiver] = [await nodeWithOldOrders(), await createNode()];
  await mkdir(join(archiver.directory, "archive"));
  await archiver.start();
  await archiver.json("join", (await node.run("invite")).stdout.trim());
  await addOrderRule(archiver);
  await learnsRules(node, archiver);
  return [node, archiver];
};

/** Waits until a node has everything that another node has published, which includes its retention rules. */
export const learnsRules = async (node: TestNode, from: TestNode): Promise<void> => {
  await from.json("retention");
  const marker = await from.put({ title: "written after the rules" });
  await eventually(() => node.has(marker), Boolean);
};
