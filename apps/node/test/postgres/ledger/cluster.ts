import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Archive } from "@concordat/concordat";
import type * as Client from "@concordat/concordat/client";
import type * as Http from "@concordat/concordat/http";
import { onTestFinished } from "vitest";
import { KINDS, type Node, openNode } from "../../../../../packages/postgres-bridge/test/databases/company-node.js";
import { freePort } from "../../testing/free-port.js";
import { concordat, importDependency, postgresBridge } from "../order-database.js";

export {
  KEEP_MS,
  KINDS,
  MAPPING,
  type Node,
} from "../../../../../packages/postgres-bridge/test/databases/company-node.js";

const { memoryClientStorage, openClient }: typeof Client = await importDependency("concordat/client");
const { createSync }: typeof Http = await importDependency("concordat/http");
const { memoryStorage, openReplica, serve, systemClock } = concordat;

export const BUILT_LIBRARY = { memoryStorage, openReplica, postgresBridge };

/** Opens two devices that write to the area "web" of `node`. */
export const openDevices = async (node: Node) => {
  /** `skippedMs` ends the route's waits for other devices. */
  const network = { losesResponses: false, skippedMs: 0 };
  const route = createSync(node, {
    rightsOf: () => ({
      user: "ann",
      reads: ["all", "web"],
      writes: ["web"],
      kinds: ["product", "customer", "order", "line", "status"],
    }),
    clock: { ...systemClock, wallMicros: () => systemClock.wallMicros() + 1_000 * network.skippedMs },
    replicationTimeoutMs: 20,
    onWarning: () => undefined,
    onRejection: () => undefined,
  });
  const open = async () => {
    const device = await openClient({
      url: "http://localhost/sync",
      user: "ann",
      kinds: KINDS,
      storage: memoryClientStorage(),
      autoSync: false,
      fetch: async (url, init) => {
        const response = await route(new Request(url, init));
        if (!network.losesResponses) return response;
        await response.arrayBuffer();
        throw new TypeError("The response was lost.");
      },
    });
    onTestFinished(() => device.close());
    await device.sync();
    return device;
  };
  return { devices: [await open(), await open()] as const, network };
};

/** Starts two hubs, a site and two devices. The first hub serves the devices, and has the adjustable clock. */
export const startCluster = async (archive: Archive | undefined) => {
  const directory = await mkdtemp(join(tmpdir(), "concordat-bridge-"));
  onTestFinished(() => rm(directory, { recursive: true, maxRetries: 3 }));
  const time = { aheadMs: 0 };
  const open = () => openNode(undefined, undefined, BUILT_LIBRARY);
  const [hub, second, site] = [await openNode(archive, time, BUILT_LIBRARY), await open(), await open()];
  const link = async (node: Node, name: string) => {
    const origin = node === site ? undefined : `repl://127.0.0.1:${await freePort()}`;
    return (await serve(node, { directory: join(directory, name), origin })).members;
  };
  const members = await link(hub, "hub");
  await (await link(second, "second")).join(await members.invite());
  const rights = { name: "north", reads: ["all", "north"], writes: ["north"], gives: [] };
  await (await link(site, "north")).join(await members.invite(rights));
  return { hub, second, site, time, ...(await openDevices(hub)) };
};

export type Cluster = Awaited<ReturnType<typeof startCluster>>;
