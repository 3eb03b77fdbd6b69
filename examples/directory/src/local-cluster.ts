import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import type { Storage } from "concordat";
import { type DirectoryNode, startNode } from "./directory-node.js";

const TIMEOUT_MS = 60_000;
/** Most calls are made during a partition, so they give up on the other nodes early. */
const PARTNER_WAIT_MS = 100;

/** Three nodes in one process and a temporary folder. In production, each node has its own machine. */
export class LocalCluster {
  private constructor(
    private readonly folder: string,
    readonly nodes: readonly [DirectoryNode, DirectoryNode, DirectoryNode],
  ) {}

  /**
   * Follows Kanidm's deployment guide: starts the nodes, exchanges their certificates, and refreshes B and C from A.
   */
  static async start(storageOf?: (name: string) => Storage): Promise<LocalCluster> {
    const folder = await mkdtemp(join(tmpdir(), "directory-"));
    const start = async (name: string): Promise<DirectoryNode> =>
      startNode({
        folder: join(folder, name),
        origin: await findFreeOrigin(),
        storage: storageOf && (() => storageOf(name)),
        partnerWaitMs: PARTNER_WAIT_MS,
      });
    const cluster = new LocalCluster(folder, [await start("a"), await start("b"), await start("c")]);
    for (const node of cluster.nodes) {
      const partners = cluster.#partnersOf(node);
      await node.network.setPartners(
        partners.map(({ origin, network }) => ({ origin, certificate: network.certificate })),
      );
    }
    const [first, ...others] = cluster.nodes;
    for (const { db } of others) await db.refresh({ from: first.origin });
    await cluster.sync();
    return cluster;
  }

  /** Cuts a node off from the other two. */
  async isolate(node: DirectoryNode): Promise<void> {
    for (const { origin } of this.#partnersOf(node)) await node.db.pausePartner(origin);
  }

  /** Ends any partition, and waits until every node has all writes and is no longer stale. */
  async sync(): Promise<void> {
    for (const node of this.nodes) for (const { origin } of this.#partnersOf(node)) await node.db.resumePartner(origin);
    for (const node of this.nodes) {
      node.db.pullNow();
      for (const partner of this.#partnersOf(node))
        await node.db.waitFor(partner.db.token(), { timeoutMs: TIMEOUT_MS });
      await waitUntil(() => !node.db.status().isStale);
    }
  }

  async close(): Promise<void> {
    await Promise.all(this.nodes.map((node) => node.close()));
    await rm(this.folder, { recursive: true });
  }

  #partnersOf(node: DirectoryNode): DirectoryNode[] {
    return this.nodes.filter((other) => other !== node);
  }
}

/** Polls a condition, and throws if it does not hold within a minute. */
export const waitUntil = async (holds: () => boolean | undefined): Promise<void> => {
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  while (!holds()) await setTimeout(20, undefined, { signal });
};

export const findFreeOrigin = async (): Promise<string> => {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  await once(server.close(), "close");
  return `repl://127.0.0.1:${port}`;
};
