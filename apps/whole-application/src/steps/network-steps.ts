// The steps in which nodes and tablets exchange their writes.
import { mayWrite } from "../model/rights.js";
import { describeWrite, NO_CHANGES, type Write } from "../model/write.js";
import { changesOf } from "../world/conversions.js";
import { pull } from "../world/replication.js";
import type { RunContext } from "../world/run-context.js";
import type { Tablet } from "../world/tablet.js";
import type { NetworkFault } from "../world/tablet-network.js";
import { turns } from "../world/test-clock.js";
import type { World } from "../world/world.js";
import { maybePlanCrash } from "./plan-crash.js";
import { syncTablet } from "./sync-tablet.js";
import { codeOf } from "./write-transaction.js";

const FAULTS: readonly (NetworkFault | undefined)[] = [
  ...([undefined, undefined, undefined, "lose-response", "lose-response", "lose-response", "lose-response"] as const),
  ...(["lose-request", "delay", "sign-out", "other-user", "proxy-busy", "damage-upload", "damage-upload"] as const),
];

export const pullOnce = async ({ links, run }: World): Promise<void> => {
  const link = run.chance.pick(links);
  const messages = run.uses("interrupt", 0.2) ? 2 + run.chance.below(6) : undefined;
  run.log(() => `${link.consumer.name} pulls from ${link.supplier.name}${messages ? ` for ${messages} messages` : ""}`);
  maybePlanCrash(run, link.consumer, 3);
  await pull(link, messages);
};

export const syncOnce = async ({ hubs, run, sites, tablets }: World): Promise<void> => {
  const { chance } = run;
  const tablet = chance.pick(tablets);
  const ownSite = sites[tablets.indexOf(tablet)];
  const servers = ownSite ? [ownSite, ownSite, ...hubs] : [...hubs, ...hubs, ...hubs, chance.pick(sites)];
  if (run.uses("roam", 0.25) || tablet.isAtWrongSite) tablet.roamTo(chance.pick(servers));
  await syncWithFaults(run, tablet);
};

/** Syncs a tablet with its server, sometimes with network faults or a crash. */
export const syncWithFaults = async (run: RunContext, tablet: Tablet): Promise<void> => {
  const { chance } = run;
  const faults = run.uses("loss", 0.3) ? Array.from({ length: 4 }, () => chance.pick(FAULTS)) : [];
  run.log(() => `${tablet.name} syncs with ${tablet.server.name}${faults.length > 0 ? `, with ${faults.join()}` : ""}`);
  maybePlanCrash(run, chance.pick([tablet, tablet.server]), 4);
  await syncTablet(run, tablet, faults);
};

/** Lets a request reach its node long after the client has given up on it. */
export const deliverDelayed = async ({ run, tablets }: World): Promise<void> => {
  for (const { name, network } of tablets) {
    const deliver = network.delayed.shift();
    if (deliver) run.log(() => `a delayed request of ${name} arrives`);
    await deliver?.();
  }
};

/** Lets a node pull, serve a tablet and write, all at the same time. */
export const race = async ({ links, run, tablets }: World): Promise<void> => {
  const { chance, ledger } = run;
  const link = chance.pick(links);
  const node = link.consumer;
  const tablet = tablets.find(({ autoSync, server }) => server === node && !autoSync);
  const row = chance.pickByUuid(
    (await node.rows()).filter((one) => one.kind !== "photo" && mayWrite(node.rights, one)),
  );
  const change = row && { addedTags: [run.nextMarker()], increment: ledger.nextIncrement(row.uuid) };
  const write: Write | undefined = row && { ...NO_CHANGES, op: "modify", kind: row.kind, uuid: row.uuid, ...change };
  run.log(
    () =>
      `${node.name} pulls from ${link.supplier.name}, serves ${tablet?.name ?? "nobody"} and writes ${write ? describeWrite(write) : "nothing"}`,
  );
  const modify = async (): Promise<void> => {
    if (write === undefined) return;
    try {
      await node.kinds[write.kind].modify(write.uuid, changesOf(write, node.schemaVersion));
    } catch (error) {
      // The pull or the tablet may have deleted or moved the entry first.
      if (codeOf(error) === "entry_not_found" || codeOf(error) === "area_not_writable") return;
      throw error;
    }
    ledger.issue(write, node.name, run.nowMs);
    ledger.execute([write], node.name);
  };
  const soon = (work: () => Promise<unknown>): Promise<unknown> => turns(chance.below(4)).then(work);
  const work = Promise.all([soon(() => pull(link)), soon(modify)]).finally(() => {
    node.racingWork = undefined;
  });
  node.racingWork = work;
  await Promise.all([work, tablet && soon(() => syncTablet(run, tablet))]);
};
