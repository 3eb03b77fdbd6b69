// The parts of a run whose backups predate a purge or a change of areas.
import { CATALOGUE, SHOPS } from "../model/rights.js";
import { findRow, markersOf, type Rows } from "../model/row.js";
import { pull } from "../world/replication.js";
import type { Tablet } from "../world/tablet.js";
import type { World } from "../world/world.js";
import { repeatDeletion } from "./settle.js";
import { purge } from "./time-steps.js";

const BACKUP_STEP = 15;
const PURGE_STEP = 35;

/** Backs up every node early in the run, and later lets those backups become older than the purge. */
export const ageBackups = async (world: World): Promise<void> => {
  if (world.run.step === BACKUP_STEP) for (const node of world.nodes) await node.backUp();
  if (world.run.step === PURGE_STEP) await purge(world);
};

/**
 * Purges, and gives a site further areas. The only hub's spare will list the site's former areas again.
 *
 * @param tills the tablets that have sold since the backup.
 */
export const outdateBackup = async (world: World, tills: readonly Tablet[]): Promise<void> => {
  const { hubs, run } = world;
  run.events.add("stale backups of an only hub");
  await purge(world);
  for (const { outbox } of tills) outbox.hasPurgedSales = true;
  if (run.chance.is(0.5)) return;
  const site = run.chance.pick(tills).server;
  const former = site.rights;
  run.log(() => `${site.name} reads all areas until its hub is restored`);
  site.rights = { ...former, reads: [CATALOGUE, ...SHOPS] };
  world.listPartners();
  await pull({ consumer: site, supplier: hubs[0] });
  site.rights = former;
};

/** Accepts the receipts that their own site has purged, and that another site has returned from a read-only area. */
export const acceptRelayedReceipts = async ({ hubs: [hub], run }: World): Promise<void> => {
  for (const { id, kind, losers, uuid } of await hub.reviewConflicts()) {
    const isReceipt = run.ledger.entry(uuid).creations === 0 && losers[0]?.attributes === undefined;
    if (kind === "waiting" && isReceipt) await hub.db.resolveConflict(id, { action: "keep-loser" });
  }
};

/**
 * Returns the lost hub's rows as far as its sites can certainly return them. The sites have purged the removals, so a
 * saved row has certainly changed only if it has gained a value.
 */
export const withoutPurgedRemovals = (saved: Rows, lost: Rows): Rows => {
  const known = new Set(saved.flatMap(markersOf));
  const written = lost.filter((row) => !findRow(saved, row.uuid) || markersOf(row).some((one) => !known.has(one)));
  return [...written, ...saved.filter(({ uuid }) => !findRow(written, uuid))];
};

/**
 * Expects that the only hub's backup has undone the purged removals, and deletes the entries again. Only the entries
 * and values that were removed between the backup and the purge may be back.
 *
 * @param saved the rows in the backup.
 * @param lost the last rows of the lost hub.
 */
export const repeatRemovals = async (world: World, saved: Rows, lost: Rows): Promise<void> => {
  const { ledger } = world.run;
  const kept = new Set(lost.flatMap(markersOf));
  for (const marker of saved.flatMap(markersOf)) {
    const fact = ledger.facts.get(marker);
    if (fact && !kept.has(marker)) Object.assign(fact, { isReplaced: false, isReleased: true });
  }
  for (const { uuid } of saved) if (!findRow(lost, uuid)) await repeatDeletion(world, uuid);
};
