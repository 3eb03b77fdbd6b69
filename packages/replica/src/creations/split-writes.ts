import {
  type AttributeState,
  type ChangeId,
  type ElementKey,
  isKnownTo,
  liveCreations,
  lostUpdates,
  type RegisterState,
  type Tombstone,
  type Uuid,
  type ValueBytes,
  versionsOf,
} from "@concordat/crdt";
import type { WriteBatch } from "../batch/write-batch.js";
import { violationsOf } from "../constraint/violations.js";
import { placementOf } from "../database/area.js";
import { type KeyWrite, withElements, withKeys, withPlainValue } from "../merge-type/merge-type-writes.js";
import { hasOtherTypes } from "../merge-type/visible-state.js";

/**
 * Completes the writes to the entry `uuid` that a deletion has split. A write stores its value in the first creation,
 * and removes the old value from the others. If a concurrent deletion covers only the first creation, readers would see
 * neither value, so the new value is written to a surviving creation. See packages/crdt/src/README.md.
 *
 * A repair fills only a field that has no value, so it never triggers another repair.
 *
 * @param area the area attribute. A value is never copied to a creation in another area.
 */
export const completeSplitWrites = (
  batch: WriteBatch,
  uuid: Uuid,
  area: string | undefined,
  ownChange: () => ChangeId,
): void => {
  const creations = batch.creationsOf(uuid);
  const [first, ...others] = liveCreations(creations);
  if (first === undefined || creations.every(({ kind }) => kind === "live")) return;
  const attributes = new Map(first.attributes);
  for (const deleted of creations.filter((one) => one.kind === "tombstone")) {
    const updates = lostUpdates(deleted);
    if (!updates || (area && placementOf(deleted, area).area !== placementOf(first, area).area)) continue;
    const violations = violationsOf(batch.visible(uuid), batch.database.index.constraints);
    for (const [name, lost] of updates) {
      if (name === area) continue;
      const surviving = [attributes, ...others.map((other) => other.attributes)].map((all) => all.get(name));
      const isInvalid = violations.some(({ attribute }) => attribute === name);
      const completed = completedAttribute({ lost, deleted, surviving, isInvalid }, ownChange);
      if (completed) attributes.set(name, completed);
    }
  }
  if ([...attributes].some(([name, state]) => state !== first.attributes.get(name)))
    batch.stage({ ...first, attributes });
};

interface SplitAttribute {
  /** The updates that lost to the deletion. */
  readonly lost: AttributeState;
  readonly deleted: Tombstone;
  /** The attribute's state in each live creation, earliest first. */
  readonly surviving: readonly (AttributeState | undefined)[];
  /** Whether the attribute violates the schema in the visible entry. */
  readonly isInvalid: boolean;
}

/** Returns the attribute of the first live creation, with the missing values added. */
const completedAttribute = (split: SplitAttribute, ownChange: () => ChangeId): AttributeState | undefined => {
  const { lost, deleted, surviving } = split;
  const [first] = surviving;
  const plainValue = lost.register && lostValueOf(lost.register, deleted);
  if (plainValue && lacksPlainValue(split)) return withPlainValue(first ?? {}, plainValue, ownChange());
  const writes: KeyWrite[] = [];
  for (const [key, written] of lost.map?.keys ?? []) {
    const held = surviving.flatMap((state) => state?.map?.keys.get(key) ?? []);
    const value = lostValueOf(written, deleted);
    if (value && areRemovedBy(written, held)) writes.push({ key, value, changeId: ownChange() });
  }
  const after = withKeys(first, writes);
  const added = missingElements(split);
  return added.length > 0 ? withElements(after ?? {}, added, { changeId: ownChange(), present: true }) : after;
};

/** Returns the value of the newest write that no deletion had seen. A value that a deletion had seen stays deleted. */
const lostValueOf = (written: RegisterState, { deletion }: Tombstone): ValueBytes | undefined =>
  versionsOf(written).find(({ changeId }) => !versionsOf(deletion).some((one) => isKnownTo(one, changeId)))?.value;

const lacksPlainValue = ({ lost, surviving, isInvalid }: SplitAttribute): boolean => {
  if (lost.register === undefined || lost.counter) return false;
  if (surviving.some((state) => state && hasOtherTypes(state, "register"))) return false;
  const held = surviving.flatMap((state) => state?.register ?? []);
  // The removal may have been purged, but no writer can have removed a required value on purpose.
  const lacksRequiredValue = isInvalid && held.every(({ value }) => value === undefined);
  return lacksRequiredValue || areRemovedBy(lost.register, held);
};

/** Returns whether `held` consists of removals that were made by `written`, or by a write that it has replaced. */
const areRemovedBy = (written: RegisterState, held: readonly RegisterState[]): boolean => {
  const isKnown = (removal: ChangeId): boolean => versionsOf(written).some((version) => isKnownTo(version, removal));
  return held.length > 0 && held.every(({ changeId, value }) => value === undefined && isKnown(changeId));
};

/** Returns the lost set elements whose write has also removed an element from a surviving creation. */
const missingElements = ({ lost, surviving }: SplitAttribute): ElementKey[] => {
  const sets = surviving.flatMap((state) => state?.set?.elements ?? []);
  const removals = sets.flatMap((elements) => [...elements.values()].filter(({ present }) => !present));
  const nameOf = ({ server, ts }: ChangeId): string => `${server} ${ts}`;
  const removingChanges = new Set(removals.map(({ changeId }) => nameOf(changeId)));
  return [...(lost.set?.elements ?? [])]
    .filter(([key, { present }]) => present && !sets.some((elements) => elements.has(key)))
    .filter(([, { changeId }]) => removingChanges.has(nameOf(changeId)))
    .map(([key]) => key);
};
