// The step of the strict profile in which a hub's last writes survive only on its sites.
import { CATALOGUE, mayRead, mayWrite } from "../model/rights.js";
import { describeRow, findRow, isSameRow, type Row, type Rows } from "../model/row.js";
import { check } from "../model/violation.js";
import { pull, refresh } from "../world/replication.js";
import type { Tablet } from "../world/tablet.js";
import type { TestNode } from "../world/test-node.js";
import { HUB_RIGHTS, type World } from "../world/world.js";
import { planOutage } from "./disaster-steps.js";
import { switchHub } from "./operator-steps.js";
import { resendDoubtedSales } from "./promise-limits.js";
import { handleOrder, sell } from "./sales.js";
import { acceptWaitingWrites, meet, settle } from "./settle.js";
import { acceptRelayedReceipts, outdateBackup, repeatRemovals, withoutPurgedRemovals } from "./stale-backups.js";
import { editNote } from "./write-steps.js";
import { writeTransaction } from "./write-transaction.js";

/**
 * Destroys a hub whose last writes have reached only its sites. The spare is a copy of the other hub. An only hub is
 * restored from a backup that lacks those writes, and the sales of the same period.
 */
export const loseHubBehindSites = async (world: World): Promise<void> => {
  const { hubs, run, tablets } = world;
  const { chance, ledger } = run;
  const till = chance.pick(tablets.filter(({ server }) => server.role === "site"));
  const hub = till.server.hub ?? hubs[0];
  const partner = world.partnerOf(hub);
  const tills = tablets.filter(({ server }) => server.hub === hub);
  const delayMs = await planOutage(world);
  const isStale = run.has("stale") && partner === undefined;
  run.log(() => `all nodes meet, and the further writes of ${hub.name} will reach only its sites`);
  await (isStale ? settle : meet)(world);
  const backup = partner ? undefined : await hub.backUp();
  const saved = await hub.rows();
  const counts = new Map([...ledger.entries].map(([uuid, { deletions, writes }]) => [uuid, deletions + writes]));

  const order = await trade(world, till, hub);
  const others = Array.from({ length: chance.below(3) }, () => chance.pick(tills));
  for (const other of others) await trade(world, other, hub);
  if (isStale) await outdateBackup(world, [till, ...others]);
  for (const [uuid, entry] of ledger.entries)
    entry.hasOutlivedHub ||= entry.deletions + entry.writes !== counts.get(uuid);
  const lost = await hub.rows();
  await resendDoubtedSales(world);
  await hub.close();
  world.passTime(delayMs);

  run.log(() => `${hub.name} is replaced from ${partner?.name ?? "its backup"}`);
  const spare = world.createSpare(hub);
  await spare.open();
  world.replace(hub, spare);
  if (partner) await refresh({ consumer: spare, supplier: partner }, { discardLocalChanges: true });
  if (backup) await spare.restore(backup);
  if (chance.is(0.5)) await switchHub(world, till.server);
  if (chance.is(0.6) && !isStale) await sell(run, till, order);
  // The operator decides before the next incident, which could destroy the last copies.
  run.log(() => "all nodes meet");
  await meet(world);
  if (isStale) await acceptRelayedReceipts(world);
  await checkWaiting(world, tills, saved, isStale ? withoutPurgedRemovals(saved, lost) : lost);
  await acceptWaitingWrites(world);
  if (isStale) await repeatRemovals(world, saved, lost);
};

/** Lets a shop sell and its hub write, in areas that the shop's site reads. Returns the UUID of the sale's order. */
const trade = async ({ run }: World, till: Tablet, hub: TestNode): Promise<string> => {
  const { chance } = run;
  const site = till.server;
  const order = await sell(run, till);
  if (chance.is(0.5)) await writeTransaction(run, site);
  run.log(() => `${hub.name} pulls from ${site.name}`);
  await pull({ consumer: hub, supplier: site });
  const row = chance.pickByUuid((await hub.rows()).filter((one) => mayRead(site.rights, one)));
  if (row) await editNote(run, hub, row);
  hub.rights = { ...HUB_RIGHTS, writes: [CATALOGUE, ...site.rights.writes] };
  await writeTransaction(run, hub);
  hub.rights = HUB_RIGHTS;
  await handleOrder(run, hub, order);
  const isRefreshed = chance.is(0.4);
  run.log(() => `${site.name} pulls ${isRefreshed ? "a new copy " : ""}from ${hub.name}`);
  await (isRefreshed ? refresh : pull)({ consumer: site, supplier: hub });
  return order;
};

/**
 * Checks that a lost hub's change waits for an operator if none of the hub's sites could have made that change.
 *
 * @param saved the rows with which the spare has started.
 * @param lost the last rows of the lost hub.
 */
const checkWaiting = async ({ hubs, run }: World, tills: readonly Tablet[], saved: Rows, lost: Rows): Promise<void> => {
  const conflicts = (await Promise.all(hubs.map((hub) => hub.reviewConflicts()))).flat();
  const isForbidden = (row: Row): boolean => !tills.some(({ server }) => mayWrite(server.rights, row));
  for (const uuid of new Set([...saved, ...lost].filter(isForbidden).map((row) => row.uuid))) {
    const [old, row] = [findRow(saved, uuid), findRow(lost, uuid)];
    if (isSameRow(old, row)) continue;
    const isListed = conflicts.some((one) => one.kind === "waiting" && one.uuid === uuid);
    check(isListed, "a forbidden write is not listed as waiting", () => describeRow(row ?? old));
    for (const hub of hubs)
      check(isSameRow(findRow(await hub.rows(), uuid), old), "a hub applies a waiting write", () => uuid);
    run.events.add("certain conflicts: waiting");
  }
};
