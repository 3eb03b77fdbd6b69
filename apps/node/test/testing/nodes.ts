import { statSync } from "node:fs";
import { afterAll, afterEach, beforeEach } from "vitest";
import { TestNode } from "./node.js";

const ofFile: TestNode[] = [];
const ofTest: TestNode[] = [];
let created = ofFile;

/** The applications that run in the directories of nodes. They are closed before the directories are removed. */
export const applications: { close(): Promise<void> }[] = [];

const destroy = async (nodes: TestNode[]): Promise<void> => {
  await Promise.all(applications.splice(0).map((application) => application.close()));
  await Promise.all(nodes.splice(0).map((node) => node.destroy()));
  // Removing a directory can end with a stat of the admin socket. Until its next stat, Node.js then resolves no links
  // in the paths of imported modules, so that a package in pnpm's store cannot find its dependencies.
  statSync("/");
};

/** Registers hooks that destroy each node after the test or the file that created it. */
export const destroyNodesAfterwards = (): void => {
  beforeEach(() => {
    created = ofTest;
  });
  afterEach(async ({ task }) => {
    created = ofFile;
    if (task.result?.state === "fail") for (const node of [...ofTest, ...ofFile]) tellLastWords(node);
    await destroy(ofTest);
  });
  afterAll(() => destroy(ofFile));
};

/** Prints the daemon's last log lines, because a failed assertion seldom explains what happened. */
const tellLastWords = ({ origin, lastWords }: TestNode): void => {
  if (lastWords !== undefined) process.stderr.write(`Daemon ${origin}, ${lastWords}\n`);
};

/**
 * Creates nodes without starting them. They are destroyed after the test, or after the file if `beforeAll` creates
 * them.
 */
export const createNodes = async (count: number): Promise<TestNode[]> => {
  const nodes = await Promise.all(Array.from({ length: count }, () => TestNode.create()));
  created.push(...nodes);
  return nodes;
};

export const createNode = async (): Promise<TestNode> => (await createNodes(1))[0] as TestNode;

/** Makes sure that a node which was created elsewhere is destroyed like the others. */
export const adoptNode = (node: TestNode): TestNode => {
  created.push(node);
  return node;
};

/** Creates an empty directory for an outbound-only node that is about to join under the given name. */
export const createCaller = async (name: string): Promise<TestNode> => adoptNode(await TestNode.caller(name));

export const createPair = async (): Promise<[TestNode, TestNode]> => (await createNodes(2)) as [TestNode, TestNode];

/**
 * Starts two nodes in one domain and waits until they are in sync. `replication` and `settings` are added to their
 * configuration files.
 */
export const createSyncedPair = async (replication = "", settings = ""): Promise<[TestNode, TestNode]> => {
  const pair = await createPair();
  const [a, b] = pair;
  for (const node of pair) {
    await node.addReplicationLines(replication);
    await node.editConfig((text) => `${text}\n${settings}`);
  }
  await a.addPartner(b);
  await b.addPartner(a, { automaticRefresh: true });
  await a.start();
  await b.start();
  await b.linkIs(a, "in-sync");
  await a.linkIs(b, "in-sync");
  return pair;
};

export const createLine = async (): Promise<[TestNode, TestNode, TestNode]> =>
  (await createNodes(3)) as [TestNode, TestNode, TestNode];
