// Keeps a run within the limits of the promise, which docs/guarantees.md lists.
import { pull } from "../world/replication.js";
import { RESEND_MS, START_MS } from "../world/run-context.js";
import { DAY_MS, HOUR_MS } from "../world/test-clock.js";
import type { TestNode } from "../world/test-node.js";
import type { World } from "../world/world.js";
import { meet, settle } from "./settle.js";
import { syncTablet } from "./sync-tablet.js";

/** Writes stay unreplicated for at most about this long. Nodes keep tombstones and receipts for seven days. */
export const OUTAGE_MS_MAX = 6 * DAY_MS + 14 * HOUR_MS;

/**
 * Avoids the first limit. No device keeps the writes that were made on a node itself, so its partner pulls them before
 * the node is destroyed. Returns false if the node is still needed, because one of its writes is waiting.
 */
export const saveLastCopies = async (node: TestNode, partner: TestNode): Promise<boolean> => {
  await pull({ consumer: partner, supplier: node });
  return node.role === "hub" || !(await partner.reviewConflicts()).some(({ kind }) => kind === "waiting");
};

/** Avoids the second limit. A restored node catches up if it would otherwise add a removed set element again. */
export const avoidReturningElements = async (world: World): Promise<void> => {
  const { run, tablets } = world;
  // A removal in the next steps must not get an earlier timestamp than the second execution.
  if (run.readdedInStep === run.step && run.has("skew")) world.passTime(HOUR_MS);
  for (const { addedBy, author, id, isReplaced } of run.ledger.facts.values()) {
    const home = tablets.find(({ name }) => name === author)?.server;
    if (addedBy === undefined || !isReplaced || !home?.isRestored || (await home.covers(addedBy))) continue;
    run.log(() => `all nodes meet, because ${home.name} would add ${id} again`);
    run.events.add("restored nodes that catch up to avoid the second limit");
    return meet(world);
  }
};

/** Avoids the third limit. All responses and writes are delivered before their receipts can be purged. */
export const endLongOutage = async (world: World): Promise<void> => {
  if (world.run.nowMs - world.settledAtMs <= OUTAGE_MS_MAX) return;
  world.run.log(() => "everybody meets, because the outage has lasted almost a week");
  await settle(world);
};

/**
 * Avoids a false gap, which is a limit of the promise to sites. A replaced site cannot vouch for its sales after a copy
 * from a lagging hub. Its till therefore resends them. If the till may no longer keep them, the hub catches up first.
 */
export const avoidFalseGap = async (world: World, site: TestNode, hub: TestNode): Promise<void> => {
  const partner = world.partnerOf(hub);
  if (partner === undefined) return;
  if (world.run.nowMs - START_MS < RESEND_MS - DAY_MS) site.mayDoubtSales = true;
  else await pull({ consumer: hub, supplier: partner });
};

/** Lets the tills resend their sales for `avoidFalseGap`. Call it before days pass. */
export const resendDoubtedSales = async ({ run, tablets }: World): Promise<void> => {
  for (const tablet of tablets.filter(({ server }) => server.mayDoubtSales)) {
    run.log(() => `${tablet.name} syncs, because its replaced site has taken a new copy`);
    await syncTablet(run, tablet);
    tablet.server.mayDoubtSales = tablet.network.isHeldBack;
  }
};
