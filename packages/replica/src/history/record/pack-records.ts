import { type ChangeId, type Tombstone, UUID_BYTES, type Uuid, writeUuid } from "@concordat/crdt";
import { pieceState, type RecordArea, type RevertMark, recordState } from "../../database/history-record.js";
import { recordUuidFrom, transactionIdOf } from "../../database/record-uuid.js";
import { REPLICA_LIMITS } from "../../runtime/replica-limits.js";
import type { EntryDiff } from "./entry-diff.js";
import { encodeDetails, encodeItem } from "./record-details.js";

/** The fields that all records of one transaction share. */
export interface TransactionFacts {
  readonly changeId: ChangeId;
  readonly actor: string;
  readonly resolvesConflict: boolean;
  /** The ID of the revert that this transaction is part of. */
  readonly revert: Uuid | undefined;
}

/** A transaction's changes in one area of a site, or all of its changes if it ran on a full node. */
export interface AreaChanges {
  readonly area: RecordArea | undefined;
  readonly changes: (readonly [Uuid, EntryDiff])[];
  readonly marks: RevertMark[];
}

/**
 * The number of records at the start of a transaction whose new entries get no mention rows. Omitting those rows makes
 * inserts cheaper. The number must stay small, because looking up a new entry has to read all of these records.
 */
export const CREATION_RECORDS_MAX = 8;

/**
 * Builds the records of a transaction. Each record is smaller than `entryBytesMax`, regardless of the size of the
 * values.
 */
export const packRecords = (
  { changeId, actor, resolvesConflict, revert }: TransactionFacts,
  areas: Iterable<AreaChanges>,
  entryBytesMax: number,
): Tombstone[] => {
  const id = transactionIdOf(changeId);
  const bytesMax = Math.min(REPLICA_LIMITS.recordDetailsBytesMax, Math.ceil(entryBytesMax / 4));
  const entriesMax = Math.min(REPLICA_LIMITS.recordEntriesMax, Math.ceil(bytesMax / (2 * UUID_BYTES)));
  const states: Tombstone[] = [];
  for (const { area, changes, marks } of areas) {
    let [packedChanges, packedMarks] = [0, 0];
    for (let isLast = false; !isLast;) {
      const candidates = changes.slice(packedChanges, packedChanges + entriesMax);
      const { created, written, details } = packEntries(candidates, states.length < CREATION_RECORDS_MAX, bytesMax);
      packedChanges += created.length + written.length;
      packedMarks += entriesMax;
      isLast = packedChanges === changes.length && packedMarks >= marks.length;
      const pieces = Math.max(0, Math.ceil(details.length / bytesMax) - 1);
      for (let piece = 0; piece < pieces; piece += 1) {
        const bytes = details.subarray(piece * bytesMax, (piece + 1) * bytesMax);
        states.push(pieceState(recordUuidFrom(id, states.length), changeId, area, bytes));
      }
      states.push(
        recordState(recordUuidFrom(id, states.length), changeId, area, {
          position: states.length,
          actor,
          isLast,
          resolvesConflict,
          stampMicros: 0,
          revert,
          marks: marks.slice(packedMarks - entriesMax, packedMarks),
          created: uuidList(created),
          written: uuidList(written),
          pieces,
          details: pieces === 0 ? details : details.subarray(pieces * bytesMax),
        }),
      );
    }
  }
  return states;
};

/**
 * Packs as many changes from the start of `changes` as fit into one record. Their details fit into `bytesMax`, unless a
 * single change is larger than that.
 */
const packEntries = (changes: AreaChanges["changes"], mayOmitCreations: boolean, bytesMax: number) => {
  const [created, written]: [Uuid[], Uuid[]] = [[], []];
  const items: Uint8Array[] = [];
  const attributes = new Set<string>();
  const counts = { changed: 0, created: 0, returned: 0, deleted: 0, restored: 0 };
  let bytes = 0;
  for (const [uuid, change] of changes) {
    if (change.action === "created" && mayOmitCreations) {
      created.push(uuid);
      continue;
    }
    const item = encodeItem(change);
    // A large item gets its own record, because its overflow pieces would push the record with the new entries to a
    // later position.
    if (bytes + item.length > bytesMax / 3 && created.length + written.length > 0) break;
    written.push(uuid);
    items.push(item);
    bytes += item.length;
    counts[change.action] += 1;
    if (change.action === "changed")
      for (const rows of [change.fields, change.counts]) for (const { attribute } of rows) attributes.add(attribute);
    if (bytes > bytesMax / 3) break;
  }
  const details = encodeDetails({
    created: counts.created + counts.returned + counts.restored,
    deleted: counts.deleted,
    attributes: [...attributes],
    items,
  });
  return { created, written, details };
};

const uuidList = (uuids: readonly Uuid[]): Uint8Array => {
  const bytes = new Uint8Array(uuids.length * UUID_BYTES);
  for (const [at, uuid] of uuids.entries()) writeUuid(uuid, bytes, at * UUID_BYTES);
  return bytes;
};
