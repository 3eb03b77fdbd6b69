import {
  type ChangeId,
  COUNTED,
  type EntryState,
  registerOf,
  type ServerUuid,
  type Version,
  versionsOf,
} from "@concordat/crdt";
import { type CreationKey, creationKeyOf, numbersOfKey } from "../database/creation-key.js";
import { isCopy } from "../database/line-note.js";
import { encodeRows, mergedRows, type Rows } from "../merge-type/client-counts.js";
import { memberRowKey, parseMemberRowKey } from "../merge-type/copy-rows.js";

/** Describes the changes that have moved to a new server UUID, after a fork or a timestamp correction. */
export interface MovedChanges {
  readonly writers: readonly ServerUuid[];
  /** Returns the cutoff time of one of the `writers`, in microseconds. All of its later changes have moved. */
  readonly cutoffOf: (writer: ServerUuid) => number;
  readonly to: ServerUuid;
  /** Returns the new ID of a change, or its existing ID if the change has not moved. */
  readonly changeOf: (changeId: ChangeId) => ChangeId;
}

/**
 * Updates the counters in an entry's restored copies after changes have moved to a new server UUID. Counter rows refer
 * to creations and totals by ID. With the old IDs, a moved creation would not be recognized, and its increments would
 * count twice. Returns the copies that change.
 *
 * @param creations all creations of a UUID, whose changes have already moved.
 */
export const withReannouncedCounters = (creations: readonly EntryState[], moved: MovedChanges): EntryState[] =>
  creations.filter(isCopy).flatMap((copy) => {
    const attributes = new Map(copy.attributes);
    for (const [name, state] of copy.attributes) {
      const note = state.named?.get(COUNTED);
      if (note === undefined || !versionsOf(note).some(({ changeId }) => changeId.server === moved.to)) continue;
      const versions = versionsOf(note).map((version): Version => {
        if (version.changeId.server !== moved.to || version.value === undefined) return version;
        const rows = withMovedTotals(withMovedNames(mergedRows([version.value]), moved), name, creations, moved);
        return { ...version, value: encodeRows(rows) };
      });
      const named = new Map(state.named).set(COUNTED, registerOf(versions as [Version, ...Version[]]));
      attributes.set(name, { ...state, named });
    }
    return [...attributes].some(([name, state]) => state !== copy.attributes.get(name)) ? { ...copy, attributes } : [];
  });

const withMovedNames = (rows: Rows, { writers, changeOf }: MovedChanges): Rows => {
  const renamed = (key: CreationKey): CreationKey => {
    const [ts] = numbersOfKey(key);
    const server = writers.find((writer) => creationKeyOf({ ts, server: writer }) === key);
    return server ? creationKeyOf(changeOf({ ts, server })) : key;
  };
  // Leave client keys unchanged, because a client name can be any string.
  const keyOf = (key: string): string => (key.startsWith("+") ? key : key.replace(/(?<=[=~])\d{16}[0-9a-f]+/, renamed));
  return new Map([...rows].map(([key, row]) => [keyOf(key), row]));
};

/**
 * Splits a counter row between the old and the new server UUID, in the same way that the corresponding counter total
 * was split. The sum of the rows stays the same.
 */
const withMovedTotals = (
  rows: Rows,
  attribute: string,
  creations: readonly EntryState[],
  { writers, cutoffOf, to }: MovedChanges,
): Rows => {
  const split: Rows = new Map(rows);
  for (const [key, [step, amount]] of rows) {
    const row = parseMemberRowKey(key);
    if (row === undefined || !writers.includes(row.server)) continue;
    const after = cutoffOf(row.server);
    if (step <= after) continue;
    const member = creations.find(({ createdAt }) => creationKeyOf(createdAt) === row.member);
    const totals = member?.attributes.get(attribute)?.counter?.totals;
    const kept = totals?.get(row.server);
    // A total that is newer than the cutoff belongs to the other branch of the fork, and has not moved to the new UUID.
    if (totals === undefined || (kept?.ts ?? 0) > after) continue;
    const keptAmount = kept ? kept.increments - kept.decrements : 0;
    if (kept) split.set(key, [kept.ts, keptAmount]);
    else split.delete(key);
    const [movedStep, movedAmount] = split.get(memberRowKey(row.member, to)) ?? [0, 0];
    split.set(memberRowKey(row.member, to), [Math.max(step, movedStep), movedAmount + amount - keptAmount]);
  }
  return split;
};
