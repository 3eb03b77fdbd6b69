import { deletedEntry, type EntryState, type Uuid, type Version, versionsOf } from "@concordat/crdt";
import { originalAreaOf } from "../areas/origin-notes.js";
import { isMereRepeat, type TwinScope, twinsAmong, withoutReplacedValues } from "../areas/twins.js";
import { isConfined, isResent, withResentNote } from "../batch/resent-note.js";
import type { WriteBatch } from "../batch/write-batch.js";
import { isIn, placementOf } from "../database/area.js";
import { deletedWithConflict, type RepairChanges } from "./deleted-with-conflict.js";

/**
 * Makes the twins of a loaded UUID behave as one entry. A deletion of one twin deletes the others, and an edit removes
 * the initial value from the other twins in its area. These repairs are confined, so they trigger no further repairs.
 */
export const joinTwins = (
  batch: WriteBatch,
  uuid: Uuid,
  attribute: string | undefined,
  changes: RepairChanges,
): void => {
  const scope = { database: batch.database, attribute };
  const twins = twinsAmong(batch.creationsOf(uuid));
  const live = twins.filter(({ kind }) => kind === "live");
  const areaOf = (twin: EntryState) => attribute && placementOf(twin, attribute).area;
  for (const twin of live) {
    const deleted = twins.filter((other) => deletes(other, twin, scope));
    if (deleted.length > 0) {
      const tombstone = isMereRepeat(twin, deleted, scope)
        ? deletedEntry(twin, changes.ownChange())
        : deletedWithConflict(batch, twin, [], changes);
      if (tombstone) batch.stage(withResentNote(tombstone, tombstone.deletion.changeId));
      continue;
    }
    const inSameArea = live.filter((other) => areaOf(other) === areaOf(twin));
    const trimmed = withoutReplacedValues(twin, inSameArea, scope, changes.ownChange);
    if (trimmed !== twin) batch.stage(trimmed);
  }
};

/** Returns whether `source` has a deletion that applies to `twin` too. A site can forge the note, so rights decide. */
const deletes = (source: EntryState, twin: EntryState, { attribute, database }: TwinScope): boolean => {
  if (source.kind === "live") return false;
  const deletions = versionsOf(source.deletion).filter(({ changeId }) => !isConfined(source, changeId));
  if (attribute === undefined) return deletions.length > 0;
  const placement = placementOf(twin, attribute);
  const [from, origin] = [source, twin].map((one) => originalAreaOf(database, one, attribute)?.value);
  const hasSameOrigin = origin !== undefined && origin === from;
  if (!hasSameOrigin && placementOf(source, attribute).area !== placement.area) return false;
  // The entry has left this twin's area, and its new owner has deleted it.
  const isLeftBehind = hasSameOrigin && isResent(twin) && placement.movedMicros === 0;
  const isAllowed = ({ changeId }: Version): boolean => {
    const areas = database.siteAreas(changeId.server);
    return areas === undefined || isIn(areas, placement) || isLeftBehind;
  };
  return deletions.some(isAllowed);
};
