import { deletedEntry, type EntryState, type ServerUuid, sameCreation } from "@concordat/crdt";
import { encodeValue } from "@concordat/protocol";
import { KIND } from "../api/entry-kinds.js";
import { withArea } from "../areas/area-writes.js";
import { type AreaViolation, findCreationViolation, findDeparture, fixedAttributeFor } from "../areas/fixed-areas.js";
import { placementOf } from "../database/area.js";
import type { Database } from "../database/database.js";
import { withPlainValue } from "../merge-type/merge-type-writes.js";
import { visibleValue } from "../merge-type/visible-value.js";
import { siteTagIn } from "../runtime/node-key.js";
import type { EntryTransaction } from "../transaction/entry-transaction.js";

/**
 * Returns how a site's waiting write would violate the rule `fixed`.
 *
 * @param creations the stored creations of the entry's UUID.
 * @param merged the creation with the site's changes.
 * @param site a server UUID of the site.
 */
export const findWaitingViolation = (
  database: Database,
  creations: readonly EntryState[],
  merged: EntryState,
  site: ServerUuid,
): AreaViolation | undefined => {
  const violation = findCreationViolation(database, creations, merged);
  const attribute = fixedAttributeFor(database, merged);
  if (violation || attribute === undefined) return violation;
  const departure = creations.some((one) => sameCreation(one, merged)) ? undefined : findDeparture(merged, attribute);
  if (typeof departure?.value !== "string" || siteTagIn(departure.changeId.server) !== siteTagIn(site))
    return undefined;
  // The site has created and moved the entry between two pulls. It must not claim another site's area as the origin.
  const isOwn = database.siteAreas(site)?.includes(departure.value) ?? true;
  return isOwn ? { kind: "move", attribute, area: departure.value } : undefined;
};

/** Explains what accepting a waiting write with this violation does. */
export const describeWaitingViolation = ({ area, kind }: AreaViolation): string =>
  kind === "reuse"
    ? `The UUID belongs to a deleted entry in the fixed area ${JSON.stringify(area)}.`
    : `The entry keeps its kind and its fixed area ${JSON.stringify(area)} even if you accept the other changes.`;

/** Writes the area and the kind of `merged` back, and keeps the site's other changes. */
export const withoutViolation = (
  { batch, changeId }: EntryTransaction,
  merged: EntryState,
  { area, attribute }: AreaViolation,
): EntryState => {
  const isMoved = placementOf(merged, attribute).area !== area;
  const attributes = new Map((isMoved ? withArea(merged, attribute, encodeValue(area), changeId) : merged).attributes);
  const before = batch.held(merged) ?? batch.visible(merged.conflictOf ?? merged.uuid) ?? merged;
  const [kind = {}, sentKind = {}] = [before, merged].map((one) => one.attributes.get(KIND));
  if (visibleValue(kind, undefined) !== visibleValue(sentKind, undefined))
    attributes.set(KIND, withPlainValue(sentKind, kind.register?.value, changeId));
  // A deletion must supersede these writes, which would otherwise be listed as lost updates.
  return merged.kind === "live" ? { ...merged, attributes } : deletedEntry({ ...merged, attributes }, changeId);
};
