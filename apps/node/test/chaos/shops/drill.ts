import { copyFile, mkdir, rename, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect } from "vitest";
import { expectBridgedTables } from "./back-office.js";
import { type Chain, DAEMON_SHOP, EMBEDDED_SHOP, LMDB_HUB, POSTGRES_HUB, SHOPS } from "./chain.js";
import { type ChainNode, wifi } from "./chain-node.js";
import { followDoctor } from "./follow-doctor.js";
import { ManualSection } from "./manual-section.js";
import { confirmUnsentSales, sellAt } from "./operator-steps.js";
import { moveToSpare, restoreShop } from "./procedures.js";
import { reviewResentSets } from "./resent-sets.js";

const REPLACEMENT = new ManualSection("guides/disaster-recovery.md", "Replace a lost node");
const REBUILD = new ManualSection("guides/disaster-recovery.md", "Rebuild headquarters");
const CHAIN_REBUILD = new ManualSection("../examples/starter/deploy/README.md", "Replace headquarters");
const RESTORE = new ManualSection("guides/backups.md", "Restore a node");

/** Returns the storage of a headquarters on PostgreSQL. */
export const headquartersUrlOf = ({ postgres }: Chain): string => `${postgres.url}?schema=headquarters`;

/** Returns the step of an operator who follows `doctor` without waiting for the devices. */
const followDoctorEarly = (chain: Chain, node: ChainNode) => () => followDoctor(chain, node, "offline");

/** Destroys a node's machine, and prepares a new one that has only the node's configuration. */
const replaceMachine = async (node: ChainNode): Promise<void> => {
  const { directory } = node.settings;
  await node.stop("SIGKILL");
  await rename(directory, `${directory}.lost`);
  await mkdir(directory);
  await copyFile(join(`${directory}.lost`, node.configName), join(directory, node.configName));
};

/** Replaces the second hub, whose machine and database are lost, while headquarters survives. */
const replaceLostHub = (chain: Chain, hub: ChainNode): Promise<void> =>
  chain.operate(hub.name, async () => {
    const headquarters = chain.node(LMDB_HUB);
    const reconnect = await confirmUnsentSales(chain, hub);
    const admitTablets = chain.network.interrupt("refusing", wifi(hub));
    await replaceMachine(hub);
    await chain.operate("postgres", () => chain.postgres.query("drop schema hub cascade"));
    reconnect();
    await chain.operate(headquarters.name, async () => {
      const token = (await headquarters.run(...REPLACEMENT.command("invite"))).trim();
      await hub.run(...REPLACEMENT.command("join", { TOKEN: token, ORIGIN: String(hub.origin) }));
    });
    await hub.start();
    chain.writerAt(hub).resume();
    await followDoctor(chain, hub, "offline");
    admitTablets();
  });

/**
 * Rebuilds headquarters from a backup with its identity. The other hub stays unreachable until a shop has returned its
 * writes, as if headquarters were the only full node.
 *
 * @param advisor The command whose advice makes the operator take over the bridge.
 */
const rebuildHeadquarters = (chain: Chain, hub: ChainNode, advisor: "restore" | "doctor"): Promise<void> =>
  chain.operate(hub.name, async () => {
    const backup = `${hub.settings.directory}.concordat`;
    await hub.runPatiently("backup", backup, "--with-identity");
    await Promise.all([sellAt(chain, hub), chain.backOffice?.transactNow()]);
    await chain.writerAt(chain.node(DAEMON_SHOP)).reach(hub);
    const reconnect = await confirmUnsentSales(chain, hub);
    const admitTablets = chain.network.interrupt("refusing", wifi(hub));
    await replaceMachine(hub);
    // The manual says to omit the last option, `--key-file`, if the backup is not encrypted.
    const restore = REBUILD.command("restore", { "NEWEST-BACKUP": backup }).slice(0, -2);
    if (hub.settings.usesPostgres) {
      await chain.operate("postgres", () => chain.postgres.query("drop schema headquarters cascade"));
      restore.push(CHAIN_REBUILD.option("--postgres"), headquartersUrlOf(chain));
    }
    const { exitCode, stderr } = await hub.attempt(...restore);
    expect(exitCode, stderr).toBe(0);
    if (advisor === "restore") {
      expect(stderr, "the steps that restore prints").toContain("bridge.takeOver(db)");
      await writeFile(join(hub.settings.directory, "take-over"), "");
    }
    await hub.start();
    chain.writerAt(hub).resume();
    await chain.writerAt(chain.node(DAEMON_SHOP)).reach(hub);
    await followDoctor(chain, hub, "offline");
    admitTablets();
    reconnect();
    await chain.writerAt(chain.node(POSTGRES_HUB)).reach(hub);
  });

/**
 * Restores a running shop that reaches no hub. The operator imports its discarded sales before the tablets resend them.
 */
const restoreOfflineShop = (chain: Chain, shop: ChainNode): Promise<void> =>
  chain.operate(shop.name, async () => {
    const backup = `${shop.settings.directory}.concordat`;
    await shop.runPatiently("backup", backup);
    // The discarded entries then also include a product, which the shop may only read.
    await Promise.all([sellAt(chain, shop), chain.writerAt(chain.node(LMDB_HUB)).reach(shop)]);
    const reconnect = await confirmUnsentSales(chain, shop);
    const admitTablets = chain.network.interrupt("refusing", wifi(shop));
    await shop.run(...RESTORE.command("restore", { "/var/backups/node-a.concordat": backup }));
    reconnect();
    chain.writerAt(shop).resume();
    // The remedy begins with this wait.
    await Promise.all(chain.hubs.map((hub) => chain.writerAt(hub).reach(shop)));
    const findings = await followDoctor(chain, shop, "offline");
    expect(findings.map(({ code }) => code)).toContain("discarded-entries-kept");
    admitTablets();
  });

/** The runbooks of a drill. A seed chooses their order. */
export const RUNBOOKS = {
  "lost-hub": { targets: [POSTGRES_HUB], run: replaceLostHub },
  headquarters: {
    targets: [LMDB_HUB],
    run: (chain: Chain, hub: ChainNode, seed: number) =>
      rebuildHeadquarters(chain, hub, seed % 2 ? "restore" : "doctor"),
  },
  "offline-shop": { targets: SHOPS, run: restoreOfflineShop },
  spare: {
    targets: SHOPS,
    run: (chain: Chain, shop: ChainNode) => moveToSpare(chain, shop, followDoctorEarly(chain, shop)),
  },
  restore: {
    targets: [EMBEDDED_SHOP],
    run: (chain: Chain, shop: ChainNode) => restoreShop(chain, shop, followDoctorEarly(chain, shop)),
  },
};

/** Lets every device sync, and follows `doctor` until no node has a finding and the SQL tables equal the ledger. */
export const finishDrill = async (chain: Chain): Promise<void> => {
  const { timeline } = chain;
  await Promise.all(chain.tablets.map((tablet) => tablet.sync()));
  for (const node of chain.openNodes) await reviewResentSets(chain, node);
  // A shop comes before the hubs, which only repeat its findings.
  const nodes = [...SHOPS.map((name) => chain.node(name)), ...chain.hubs];
  await timeline.until("no condition is open, and the SQL tables agree with the ledger", async () => {
    const open: string[] = [];
    for (const node of nodes) {
      const following = followDoctor(chain, node, "synced");
      // A remedy that fails ends the run, instead of being repeated.
      timeline.watch(following);
      open.push(...(await following).map(({ code }) => `${code} on ${node.name}`));
    }
    if (open.length > 0) throw new Error(`These conditions are open: ${open.join(", ")}.`);
    await expectBridgedTables(chain);
  });
};
