import { check } from "../model/violation.js";
import { type Link, pull } from "../world/replication.js";
import { HOUR_MS } from "../world/test-clock.js";
import type { TestNode } from "../world/test-node.js";
import type { World } from "../world/world.js";
import { syncTablet } from "./sync-tablet.js";

/** Repairs and the moves of children need several rounds, but must end. */
const ROUNDS_MAX = 8;

/** Replicates over all links until no node receives anything more. */
export const meet = async ({ hubs, links, run }: World): Promise<void> => {
  /** The state of each link's supplier at the link's last pull. */
  const pulledRevisions = new Map<Link, number>();
  const isDue = (link: Link): boolean => pulledRevisions.get(link) !== link.supplier.disk.revision;
  for (let round = 0; links.some(isDue); round += 1) {
    check(round < ROUNDS_MAX, "replication does not end", () => `after ${ROUNDS_MAX} rounds`);
    for (const link of links) {
      if (!isDue(link)) continue;
      const { revision } = link.supplier.disk;
      await pull(link);
      pulledRevisions.set(link, revision);
      run.throwErrors();
    }
  }
  // A hub has not merged a site's restored copy while that copy waits, so a deletion can still miss the copy.
  const conflicts = await Promise.all(hubs.map((hub) => hub.reviewConflicts()));
  if (!conflicts.flat().some(({ kind }) => kind === "waiting")) run.ledger.meetings += 1;
};

/** Delivers all writes to all nodes and tablets. */
export const settle = async (world: World): Promise<void> => {
  const { hubs, nodes, run, tablets } = world;
  const tokens = (): string => nodes.map(({ db }) => db.token()).join();
  for (const tablet of tablets) {
    tablet.network.delayed.length = 0;
    if (tablet.isAtWrongSite) tablet.roamTo(hubs[0]);
  }
  for (let round = 0, isBusy = true; isBusy; round += 1) {
    check(round < ROUNDS_MAX, "the tablets do not settle", () => `after ${ROUNDS_MAX} rounds`);
    await meet(world);
    await acceptWaitingWrites(world);
    isBusy = tablets.some(({ db }) => db.status().unsent > 0);
    const before = tokens();
    for (const tablet of tablets) await syncTablet(run, tablet);
    // A node also stores a receipt for the empty transaction that takes the place of a rejected one.
    isBusy ||= tokens() !== before;
    if (tablets.some(({ network }) => network.isHeldBack)) world.passTime(HOUR_MS);
  }
  world.settledAtMs = run.nowMs;
};

/**
 * A site's write may wait if it restores, creates again, or gives a new parent to, an entry that has been outside the
 * site's writable areas. So may its move of such an entry that was restored. The operator accepts the write.
 */
const acceptWaitingWrites = async (world: World): Promise<void> => {
  const { exemptions, ledger } = world.run;
  for (const hub of world.hubs) {
    for (const { id, kind, uuid } of await hub.reviewConflicts()) {
      if (kind !== "waiting" || !(await hub.db.conflict(id))) continue;
      const { createdOn, movedOn, reparentedOn, restoredOn } = ledger.entry(uuid);
      const mayWait = ({ name, rights }: TestNode): boolean =>
        (reparentedOn.has(name) ||
          restoredOn.has(name) ||
          (createdOn.has(name) && createdOn.size > 1) ||
          (movedOn.has(name) && restoredOn.size > 0)) &&
        ledger.areasOf(uuid).some((area) => !rights.writes.includes(area));
      if (!exemptions.cover({ "write-waits": world.sites.some(mayWait) })) continue;
      world.run.log(() => `  ${hub.name} accepts the waiting write to ${uuid}`);
      // A hub does not trust a site's claim that its restored copy belongs to a copy in another area.
      world.run.maySplit ||= restoredOn.size > 1;
      await hub.db.resolveConflict(id, { action: "keep-loser" });
      await hub.reviewConflicts();
      await meet(world);
    }
  }
};
