import { LIVE_DEFAULTS } from "../../api/live-settings.js";
import type { WriteBatch } from "../../batch/write-batch.js";
import { readLocalNotes } from "../../database/local-notes.js";
import type { ReplicaContext } from "../../database/replica-context.js";
import { newestDeliveredMicros } from "./live-writers.js";
import type { KnownSite } from "./site-rights.js";

/** Returns the name of the local note that records since when a site has had no write access to its former areas. */
export const formerAreasName = (tag: string): string => `x.concordat/former-areas/${tag}`;

/**
 * Returns a site's rights without those that have expired.
 *
 * A site may change moved entries and former areas only so that it can deliver the writes that it made while offline.
 * Each such right ends once the site has delivered a write that is dated a grace period after the move or the loss of
 * the area. No right expires while the site is offline.
 */
export const unexpiredRights = async (
  site: KnownSite,
  batch: WriteBatch,
  { clock, live }: Pick<ReplicaContext, "clock" | "live">,
): Promise<KnownSite> => {
  if (site.was.length === 0) return { ...site, sinceMicros: Number.POSITIVE_INFINITY };
  // A short retention period for tombstones does not make a move reach the site any sooner.
  const graceMicros = Math.max(live().changelogMaxAgeMs, LIVE_DEFAULTS.changelogMaxAgeMs) * 1_000;
  const expiredMicros = newestDeliveredMicros(batch.database.state.ruv, site.tag) - graceMicros;
  const lostAt = await trackFormerAreas(site, batch, Math.max(clock.wallMicros(), batch.builder.clockMicros));
  return {
    ...site,
    sinceMicros: Math.max(site.sinceMicros, expiredMicros),
    was: site.was.filter((area) => (lostAt.get(area) ?? Number.POSITIVE_INFINITY) > expiredMicros),
  };
};

/** Returns, for each former area, when this node first pulled from the site after the site had lost that area. */
const trackFormerAreas = async (
  { tag, was, writes }: KnownSite,
  { localNotes, source }: WriteBatch,
  nowMicros: number,
): Promise<ReadonlyMap<string, number>> => {
  const name = formerAreasName(tag);
  const [stored = "[]"] = await readLocalNotes(source, [name]);
  const before = new Map<string, number>(JSON.parse(stored));
  const former = was.filter((area) => !writes.includes(area));
  const lostAt = new Map(former.map((area) => [area, before.get(area) ?? nowMicros]));
  const note = JSON.stringify([...lostAt]);
  if (note !== stored) localNotes.set(name, note);
  return lostAt;
};
