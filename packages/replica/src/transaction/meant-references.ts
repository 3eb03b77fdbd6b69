import {
  type AttributeState,
  type ChangeId,
  compareChangeIds,
  type EntryState,
  MEANT,
  type Uuid,
  valuesIn,
} from "@concordat/crdt";
import { encodeValue } from "@concordat/protocol";
import type { WriteBatch } from "../batch/write-batch.js";
import { type Reference, referencesOf, targetsOf } from "../constraint/ruled-values.js";
import { combinedKey, entryKey } from "../database/key-space.js";
import { stateOf } from "../database/stored-state.js";
import { writtenOver } from "../merge-type/merge-type-writes.js";
import { noteRows } from "../merge-type/note-rows.js";

/**
 * Adds hidden metadata to each new reference whose target UUID was created more than once. Older versions need this
 * metadata to determine which creation the reference points to.
 */
export const sayWhoIsMeant = async (
  { database }: WriteBatch,
  entries: Map<Uuid, EntryState>,
  changeId: ChangeId,
): Promise<void> => {
  const { constraints } = database.index;
  const isNew = (reference: Reference): boolean => compareChangeIds(reference.changeId, changeId) === 0;
  for (const [uuid, state] of entries) {
    const references = referencesOf(state, constraints, constraints.reference).filter(isNew);
    const targets = [...targetsOf(references)];
    if (targets.length === 0) continue;
    const rows = await database.store.getMany([...targets.map(combinedKey), ...targets.map(entryKey)]);
    const attributes = new Map(state.attributes);
    for (const [at, target] of targets.entries()) {
      const [isCombined, holder] = [rows[at] !== undefined, rows[targets.length + at]];
      if (!isCombined || holder === undefined) continue;
      const meant: Meant = [target, stateOf(database, holder).createdAt.ts, changeId.ts];
      for (const { attribute } of references.filter((one) => one.target === target))
        attributes.set(attribute, withMeant(attributes.get(attribute) ?? {}, meant, changeId));
    }
    entries.set(uuid, { ...state, attributes });
  }
};

/** The target's UUID, the time of its creation, and the time of the reference. Times are in microseconds. */
type Meant = readonly [target: string, createdAt: number, writtenAt: number];

/** Records which creation of the target UUID the reference written at `changeId` points to. */
const withMeant = (state: AttributeState, one: Meant, changeId: ChangeId): AttributeState => {
  const known = noteRows<Meant>(valuesIn(state.named?.get(MEANT)), ([target]) => typeof target === "string");
  const meant = [...known.filter(([target]) => target !== one[0]), one];
  return { ...state, named: new Map(state.named).set(MEANT, writtenOver(state, encodeValue(meant), changeId)) };
};
