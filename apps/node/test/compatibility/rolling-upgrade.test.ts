// Upgrades a chain from the recorded program of 2.0.0, one node at a time, while the other nodes and the device keep
// selling. The first full node is killed in the middle of its migration. In the end, every sale must count once
// everywhere.
import { cp, rm } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { openClient } from "@concordat/client";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { afterAll, beforeAll, expect, it } from "vitest";
import { CLI } from "../testing/command.js";
import { dataOf } from "../testing/damaged-files.js";
import { eventually } from "../testing/eventually.js";
import { converge, type TestNode, useProcesses } from "../testing/node.js";
import { commandLineOf, syncLibraryOf, unpackProgram } from "../testing/released-program.js";
import { NODE_NAMES, type NodeName, ReleasedChain } from "./released-chain.js";
import { hashRows } from "./row-hash.js";

useProcesses();

/** The pause between two sales of one seller. It only limits the load. */
const SALE_INTERVAL_MS = 100;
const KILLING_ENVIRONMENT = { NODE_OPTIONS: `--import=${new URL("kill-during-migration.mjs", import.meta.url)}` };

let released: string;
beforeAll(async () => {
  released = await unpackProgram();
});
afterAll(() => rm(released, { recursive: true }));

/** Runs `work` while the device and the given nodes sell. Each of them sells at least once. */
const whileSelling = async (chain: ReleasedChain, names: readonly NodeName[], work: () => Promise<void>) => {
  let isDone = false;
  const keepSelling = async (sell: () => Promise<unknown>): Promise<void> => {
    do {
      await sell();
      await sleep(SALE_INTERVAL_MS);
    } while (!isDone);
  };
  await Promise.all([
    ...names.map((name) => keepSelling(() => chain.sellOnNode(name))),
    keepSelling(() => chain.sellOnDevice().then(() => chain.syncDevice())),
    work().finally(() => {
      isDone = true;
    }),
  ]);
};

const expectAllSales = async (chain: ReleasedChain): Promise<void> => {
  const readAll = async () => {
    await chain.syncDevice();
    return [...(await Promise.all(NODE_NAMES.map((name) => chain.readNode(name)))), await chain.readDevice()];
  };
  await expect.poll(readAll, { interval: 250, timeout: 100_000 }).toEqual(Array(4).fill(chain.sales));
  expect(chain.device.status()).toMatchObject({ unsent: 0, rejected: [] });
};

/** Returns the hash of a node's rows. Opening a database applies its write-ahead log, so this function opens a copy. */
const hashDatabases = async (node: TestNode): Promise<string> => {
  const copy = join(released, "copy");
  await rm(copy, { recursive: true, force: true });
  await cp(dataOf(node), copy, { recursive: true, filter: (path) => !path.endsWith(".sock") });
  return hashRows(lmdbStorage(copy));
};

const expectRejectionByRelease = async (node: TestNode): Promise<void> => {
  const before = await hashDatabases(node);
  node.program = commandLineOf(released);
  await expect(node.start()).rejects.toThrow(/newer version/);
  node.program = CLI;
  expect(await hashDatabases(node)).toEqual(before);
};

const upgrade = async (node: TestNode, isKilled: boolean): Promise<void> => {
  await node.stop();
  node.program = CLI;
  if (isKilled) {
    await expect(node.start(KILLING_ENVIRONMENT)).rejects.toThrow();
    expect(node.lastWords).toContain("exit status: SIGKILL");
    await expectRejectionByRelease(node);
  }
  await node.start();
  if (!isKilled) await node.daemon.logged("database_migrated");
};

/** Waits until both ends of a link between the two versions tell their operator which node to upgrade. */
const expectRefusedLink = async (...ends: readonly TestNode[]): Promise<void> => {
  const advice = `Upgrade ${ends.find(({ program }) => program !== CLI)?.origin} to Concordat 3.0`;
  for (const { daemon } of ends) await eventually(() => daemon.log().some(({ msg }) => msg.includes(advice)), Boolean);
};

it.for<{ order: readonly NodeName[] }>([
  { order: ["first", "second", "site"] },
  { order: ["site", "second", "first"] },
])(
  "every sale arrives once after an upgrade from 2.0.0 in the order $order",
  { timeout: 400_000 },
  async ({ order }) => {
    const chain = await ReleasedChain.start(commandLineOf(released), (await syncLibraryOf(released)).client.openClient);
    const { first, second, site } = chain.nodes;
    await whileSelling(chain, NODE_NAMES, async () => undefined);
    await expectAllSales(chain);

    for (const name of order) {
      const others = NODE_NAMES.filter((other) => other !== name);
      await whileSelling(chain, others, () => upgrade(chain.nodes[name], name === "first"));
      await whileSelling(chain, NODE_NAMES, async () => {
        if (first.program !== second.program) await expectRefusedLink(first, second);
      });
    }
    // The page of 2.0.0 has delivered its sales to the upgraded site, and has received all others.
    await expectAllSales(chain);

    await chain.sellOnDevice();
    await chain.loadPage(openClient);
    await whileSelling(chain, NODE_NAMES, async () => undefined);
    await expectAllSales(chain);
    await converge(first, second);
    expect((await site.verify()).problems).toEqual([]);

    await site.stop();
    await expectRejectionByRelease(site);
    await site.start();
    expect(await chain.readNode("site")).toEqual(chain.sales);
  },
);
