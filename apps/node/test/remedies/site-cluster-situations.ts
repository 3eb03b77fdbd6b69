import type { Step } from "@concordat/http-api/json";
import { expect } from "vitest";
import { eventually } from "../testing/eventually.js";
import type { TestNode } from "../testing/node.js";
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

/** The conditions that a shop reports but that are caused by the full nodes. */
export const SITE_CLUSTER_SITUATIONS = {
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
