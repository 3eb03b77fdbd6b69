// The step of the strict profile in which a hub's last writes survive only on its sites.
import { CATALOGUE, mayRead, mayWrite } from "../model/rights.js";
import { describeRow, findRow, isSameRow, parentUuidOf, type Row, type Rows } from "../model/row.js";
import { check } from "../model/violation.js";
import { pull, refresh } from "../world/replication.js";
import type { RunContext } from "../world/run-context.js";
import type { Tablet } from "../world/tablet.js";
import type { TestNode } from "../world/test-node.js";
import { HUB_RIGHTS, type World } from "../world/world.js";
import { planOutage } from "./disaster-steps.js";
import { switchHub } from "./operator-steps.js";
import { resendDoubtedSales } from "./promise-limits.js";
import { assignOrder, handleOrder, sell } from "./sales.js";
import { acceptWaitingWrites, meet, mergeSplitEntries, settle } from "./settle.js";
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
  await mergeSplitEntries(world);
  const backup = partner ? undefined : await hub.backUp();
  const saved = await hub.rows();
  const counts = new Map([...ledger.entries].map(([uuid, { deletions, writes }]) => [uuid, deletions + writes]));

  const order = await trade(world, till, hub);
  const others = Array.from({ length: chance.below(3) }, () => chance.pick(tills));
  for (const other of others) await trade(world, other, hub);
  if (isStale) await outdateBackup(world, [till, ...others]);
  const written = [...ledger.entries].flatMap(([uuid, one]) =>
    one.deletions + one.writes === counts.get(uuid) ? [] : uuid,
  );
  for (const uuid of written) ledger.entry(uuid).hasOutlivedHub = true;
  const lost = await hub.rows();
  if (run.has("incidents")) observeLostMoves(run, hub, { saved, lost, written });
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

/**
 * Records the moves that may have survived only on the sites. A hub's move is lost with that hub if the site has taken
 * a new copy instead of pulling, because a copy does not say where an entry has gone.
 */
const observeLostMoves = (
  { events, ledger }: RunContext,
  hub: TestNode,
  { saved, lost, written }: { readonly saved: Rows; readonly lost: Rows; readonly written: readonly string[] },
): void => {
  for (const row of lost) {
    const entry = ledger.entry(row.uuid);
    if (written.includes(row.uuid) && entry.movedOn.has(hub.name)) entry.movedTo = undefined;
    // A child moves without a write of its own, and can follow its order into a shop and back.
    const parent = findRow(lost, parentUuidOf(row));
    const order = parent && ledger.entry((findRow(lost, parentUuidOf(parent)) ?? parent).uuid);
    if (order?.movedOn.has(hub.name)) entry.hasOutlivedHub ||= order.hasOutlivedHub;
    if (row.fields.area === findRow(saved, row.uuid)?.fields.area) continue;
    entry.hasOutlivedHub = true;
    entry.hasRelayedMove = true;
    if (new Set(ledger.areasOf(row.uuid)).size > 1) events.add("entries that a lost hub has moved");
  }
};

/** Lets a shop sell and its hub write, in areas that the shop's site reads. Returns the UUID of the sale's order. */
const trade = async ({ run }: World, till: Tablet, hub: TestNode): Promise<string> => {
  const { chance } = run;
  const site = till.server;
  const order = await sell(run, till, await assignOrder(run, hub, till));
  if (chance.is(0.5)) await writeTransaction(run, site);
  run.log(() => `${hub.name} pulls from ${site.name}`);
  await pull({ consumer: hub, supplier: site });
  const row = chance.pickByUuid((await hub.rows()).filter((one) => mayRead(site.rights, one)));
  if (row) await editNote(run, hub, row);
  hub.rights = { ...HUB_RIGHTS, writes: [CATALOGUE, ...site.rights.writes] };
  await writeTransaction(run, hub);
  hub.rights = HUB_RIGHTS;
  // The site receives nothing but the area of an entry that has left, so the hub's edits would have no other copy.
  if (run.has("incidents")) await pull({ consumer: site, supplier: hub });
  if (!run.has("incidents") || mayRead(site.rights, findRow(await hub.rows(), order)))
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
  // A site may change any entry that has moved. Unless the area is fixed, a new parent writes the area again, which
  // counts as a move. See docs/security.md.
  const hasMoved = ({ uuid }: Row): boolean =>
    new Set(run.ledger.areasOf(uuid)).size > 1 || (!run.has("fixed") && run.ledger.entry(uuid).reparentedOn.size > 0);
  const isForbidden = (row: Row): boolean =>
    !hasMoved(row) && !tills.some(({ server }) => mayWrite(server.rights, row));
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
