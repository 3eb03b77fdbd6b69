import { rm } from "node:fs/promises";
import type { Step } from "@concordat/http-api/json";
import { expect, onTestFinished } from "vitest";
import { CLI } from "../testing/command.js";
import { eventually } from "../testing/eventually.js";
import type { TestNode } from "../testing/node.js";
import { commandLineOf, unpackProgram } from "../testing/released-program.js";
import { advanceChainClock, type Chain, type SitePlant, type SiteSituation, startChain } from "./site-situation.js";

/** Adds the remedy step that schedules backups on the hub. Only a full node can back up the cluster. */
const withBackupRemedy = (chain: Chain): SiteSituation => {
  const schedule = ({ on }: Step): Promise<void> => {
    expect(on).toBe(chain.hub.origin);
    return chain.hub.editConfig((text) => `${text}\n[backup]\n`);
  };
  return { ...chain, acts: { "edit-configuration": schedule } };
};

/**
 * Sets up a cluster that has lost its only administrator, and in which another node has promoted itself to
 * administrator.
 */
const withNewAdministrator = async (): Promise<SiteSituation> => {
  const { headquarters, hub, shop } = await startChain({ hasTwoHubs: true, inviting: ["--read-only"] });
  await hub.stop();
  await headquarters.json("members", "recover", "--yes");
  await shop.editConfig((text) => text.replace('switch_after = "30d"', 'switch_after = "1s"'));
  await shop.restart();
  return { shop, hub: headquarters, headquarters };
};

/** Starts a chain in which `command` turns on a feature that the release of the shop's hub lacks. */
const withOlderHub = async (commit: Parameters<typeof unpackProgram>[0], ...command: string[]) => {
  const released = await unpackProgram(commit);
  onTestFinished(() => rm(released, { recursive: true }));
  const beforeHub = async (hub: TestNode): Promise<void> => {
    hub.program = commandLineOf(released);
  };
  const chain = await startChain({ hasTwoHubs: true, beforeHub });
  const { headquarters, hub, shop } = chain;
  // Pause this link, because the shop would otherwise switch to the full node that runs the newer version.
  await headquarters.pause(shop);
  await headquarters.json(...command);
  const upgrade = (): Promise<void> => {
    hub.program = CLI;
    return hub.restart();
  };
  return { ...chain, acts: { "replace-program": upgrade } };
};

/** The conditions that a shop reports but that are caused by the full nodes. */
export const SITE_CLUSTER_SITUATIONS = {
  "history-unsupported": () => withOlderHub("700e82c", "history", "on"),
  "fixed-areas-unsupported": () => withOlderHub("7339533", "schema", "set", "order.area", "fixed"),
  "fixed-area-removed": async () => {
    const chain = await startChain();
    const { hub, shop } = chain;
    await hub.json("schema", "set", "order.area", "fixed");
    await eventually(
      () => shop.run("schema"),
      ({ stdout }) => stdout.includes("fixed"),
    );
    await hub.json("schema", "unset", "order.area");
    return chain;
  },
  "administrator-missing": withNewAdministrator,
  "backup-missing": async () => {
    let before = "";
    const beforeHub = async (hub: TestNode): Promise<void> => {
      before = await hub.config();
      await hub.writeConfig(`${before}\n[backup]\nevery = "1m"\n`);
    };
    const chain = await startChain({ beforeHub });
    await chain.hub.writeConfig(before);
    await chain.hub.reload();
    advanceChainClock(3 * 60_000);
    return withBackupRemedy(chain);
  },
  "no-backups": async () => withBackupRemedy(await startChain()),
} satisfies Readonly<Record<string, SitePlant>>;
