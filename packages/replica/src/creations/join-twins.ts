import {
  deletedEntry,
  type EntryState,
  hasUndone,
  isRestoredBy,
  lostUpdates,
  restoresOf,
  type Tombstone,
  type Uuid,
  type Version,
  versionsOf,
} from "@concordat/crdt";
import { withArea } from "../areas/area-writes.js";
import { originalAreaOf, stageMoved } from "../areas/origin-notes.js";
import { withConcurrentRemovals } from "../areas/twin-removals.js";
import {
  isMereRepeat,
  placingAttributesOf,
  type TwinScope,
  twinsAmong,
  withoutReplacedValues,
} from "../areas/twins.js";
import { anonymousChangeIn } from "../batch/own-change.js";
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
    const deleted = twins.filter((other) => judgeDeletion(other, twin, scope) === "applies");
    if (deleted.length > 0) {
      const tombstone = deletedTwin(batch, twin, deleted, attribute, changes);
      if (tombstone) batch.stage(tombstone);
      continue;
    }
    for (const other of twins)
      if (attribute && judgeDeletion(other, twin, scope) === "disputed")
        disputeDeletion(batch, other, attribute, changes);
    const inSameArea = live.filter((other) => areaOf(other) === areaOf(twin));
    const trimmed = withoutReplacedValues(twin, inSameArea, scope, changes.ownChange);
    const anonymousChange = () => anonymousChangeIn(batch, trimmed);
    // A future timestamp under another server UUID could never be corrected.
    const joined = changes.isAhead
      ? trimmed
      : withConcurrentRemovals(trimmed, inSameArea, placingAttributesOf(twin, scope), { ...changes, anonymousChange });
    if (joined !== twin) batch.stage(joined);
  }
};

/**
 * Returns the tombstone for a twin of the `deleted` creations. If the twin has values or a restore that those creations
 * lack, the tombstone is listed as a conflict. Returns `undefined` if a partner has to make the deletion instead.
 */
export const deletedTwin = (
  batch: WriteBatch,
  twin: EntryState,
  deleted: readonly EntryState[],
  attribute: string | undefined,
  changes: RepairChanges,
): Tombstone | undefined => {
  const hasOwnRestore = restoresOf(twin).some(({ changeId }) => !deleted.some((one) => isRestoredBy(one, changeId)));
  const tombstone =
    !hasOwnRestore && isMereRepeat(twin, deleted, { database: batch.database, attribute })
      ? deletedEntry(twin, changes.ownChange())
      : deletedWithConflict(batch, twin, [], changes);
  return tombstone && withResentNote(tombstone, tombstone.deletion.changeId);
};

/** Decides whether a deletion of `source` applies to `twin` too. A site can forge the note, so rights decide. */
const judgeDeletion = (
  source: EntryState,
  twin: EntryState,
  { attribute, database }: TwinScope,
): "applies" | "disputed" | "none" => {
  if (source.kind === "live") return "none";
  const deletions = versionsOf(source.deletion).filter(
    ({ changeId }) => !hasUndone(twin, changeId) && !isConfined(source, changeId),
  );
  if (deletions.length === 0) return "none";
  if (attribute === undefined) return "applies";
  const placement = placementOf(twin, attribute);
  const [from, origin] = [source, twin].map((one) => originalAreaOf(database, one, attribute)?.value);
  const hasSameOrigin = origin !== undefined && origin === from;
  if (!hasSameOrigin && placementOf(source, attribute).area !== placement.area) return "disputed";
  // The entry has left this twin's area, and its new owner has deleted it.
  const isLeftBehind = hasSameOrigin && isResent(twin) && placement.movedMicros === 0;
  const isAllowed = ({ changeId }: Version): boolean => {
    const areas = database.siteAreas(changeId.server);
    return areas === undefined || isIn(areas, placement) || isLeftBehind;
  };
  return deletions.some(isAllowed) ? "applies" : "disputed";
};

/**
 * Lists a deletion as a conflict, because a twin lives on in another area. Writing the tombstone's area again is an
 * update that the deletion has not seen. If an operator confirms the deletion, it applies to all twins.
 */
const disputeDeletion = (batch: WriteBatch, source: EntryState, attribute: string, changes: RepairChanges): void => {
  const stored = batch.held(source);
  if (stored?.kind !== "tombstone" || lostUpdates(stored)) return;
  const area = stored.attributes.get(attribute)?.register?.value;
  if (area) stageMoved(batch, withArea(stored, attribute, area, changes.ownChange()), attribute);
};
