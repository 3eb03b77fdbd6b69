// Decides whether an entry may be older than its row. See packages/postgres-bridge/src/README.md.
import { type ChangeId, compareChangeIds } from "@concordat/crdt";
import type { EntryWrites, FoundEntry, LastWrite } from "@concordat/replica/internal";
import {
  hasAllIncrements,
  listDifferingFields,
  type StampParts,
  shortHash,
  toStampParts,
  withLostSteps,
} from "./stamp-parts.js";
import { encodeJson } from "./table-statements.js";

/** The last write to an attribute that has reached the row. Without `name`, it is the entry's creation or deletion. */
export interface Stamp extends StampParts {
  readonly name?: string;
  readonly changes: readonly ChangeId[];
  /** When the newest write that the row has ever had was first committed. */
  readonly micros: number;
  readonly hash?: string;
  /** Set if the node has the row's value, but has lost the write from `micros`. Devices may resend older writes. */
  readonly isAhead?: true;
  /** For a set or a map, the time up to which the node has lost writes. Devices may still resend some of them. */
  readonly lostMicros?: number;
}

export interface RowVersion {
  readonly created: ChangeId;
  readonly changedMicros: number;
  /** An entry that was only created needs no stamps. They are `undefined` in the records of earlier releases. */
  readonly stamps: readonly Stamp[] | undefined;
}

/** A live or deleted entry. */
export interface KnownEntry extends FoundEntry {
  readonly writes: EntryWrites;
}

export const isKnown = (entry: FoundEntry): entry is KnownEntry => entry.writes !== undefined;

const DELETED = "deleted";

/** A timestamp that is further in the future says nothing about the order of writes. */
const CLOCK_SKEW_MICROS_MAX = 300_000_000;

/** Returns whether the row has a write that the entry lacks, and that no later write has provably replaced. */
export const mayBeOlder = (entry: KnownEntry, version: RowVersion, nowMicros: number): boolean => {
  const { edited, existence, ofAttribute } = entry.writes;
  const stored = findExistence(version);
  if (entry.state === "tombstone") return stored.hash !== DELETED && isBehind(existence, stored, nowMicros);
  if (version.stamps === undefined)
    return (
      entry.changedMicros !== version.changedMicros &&
      [existence, ...edited.map(ofAttribute)].every(({ micros }) => micros < version.changedMicros)
    );
  // A resent creation has the same values as the original.
  const isRepeated = existence.origin === "resent" && stored.hash !== DELETED;
  if (!isRepeated && isBehind(existence, stored, nowMicros)) return true;
  return version.stamps.some(
    (stamp) =>
      stamp.name !== undefined &&
      lacksWrite(ofAttribute(stamp.name), stamp, nowMicros) &&
      hashValue(entry, stamp.name) !== stamp.hash,
  );
};

/** Like `isBehind`, but also compares the parts of a counter, a set or a map. */
const lacksWrite = (write: LastWrite, stamp: Stamp, nowMicros: number): boolean => {
  const isDoubtful = isBehind(write, stamp, nowMicros);
  if (stamp.counter) return isDoubtful && !hasAllIncrements(write, stamp.counter, stamp.changes);
  if (!stamp.fields || !write.fields) return isDoubtful;
  const differing = listDifferingFields(write.fields, stamp.fields);
  if (isDoubtful) return !differing.every((field) => field && replaces(field, stamp, nowMicros));
  return differing.some((field) => field?.origin === "resent" && field.micros < (stamp.lostMicros ?? 0));
};

const isBehind = (write: LastWrite, stamp: Stamp, nowMicros: number): boolean => {
  if (hasSameChanges(write, stamp)) return false;
  const isLater = isProvablyLater(write, stamp);
  const isMerged = stamp.changes.every(write.includes);
  if (!isMerged) return !(write.isWhole && replaces(write, stamp, nowMicros));
  if (stamp.isAhead) return !isLater;
  // The node has lost nothing, but a device may have resent a write to another node that had.
  const mayBeResent = write.origin === "resent" || write.origin === "arriving";
  return write.isWhole && mayBeResent && !isLater && !stamp.changes.every(write.follows);
};

type Place = Pick<LastWrite, "micros" | "origin">;

/**
 * Returns whether a write to a register or to a field supersedes the row's value, although the node has lost that
 * value.
 */
const replaces = (write: Place, stamp: Stamp, nowMicros: number): boolean =>
  isProvablyLater(write, stamp) && write.micros <= nowMicros + CLOCK_SKEW_MICROS_MAX;

const isProvablyLater = ({ micros, origin }: Place, stamp: Stamp): boolean =>
  (origin === "new" || origin === "resent") && micros >= stamp.micros;

/** Returns the version of a row that agrees with `entry`. It remembers the time of each write that the node lacks. */
export const nextVersion = (entry: KnownEntry, before: RowVersion | undefined, nowMicros: number): RowVersion => {
  const { createdAt, edited, existence, ofAttribute } = entry.writes;
  const ofExistence = nextStamp(existence, before && findExistence(before), nowMicros);
  const stamps: Stamp[] = [];
  if (entry.state === "tombstone") stamps.push({ ...ofExistence, hash: DELETED });
  else {
    if (ofExistence.isAhead || ofExistence.micros !== createdAt.ts) stamps.push(ofExistence);
    const earlier = before?.stamps ?? [];
    for (const name of new Set([...earlier.flatMap((stamp) => stamp.name ?? []), ...edited])) {
      const stamp = earlier.find((one) => one.name === name);
      stamps.push({ ...nextAttributeStamp(ofAttribute(name), stamp, nowMicros), name, hash: hashValue(entry, name) });
    }
  }
  return { created: { server: createdAt.server, ts: createdAt.ts }, changedMicros: entry.changedMicros, stamps };
};

const nextAttributeStamp = (write: LastWrite, before: Stamp | undefined, nowMicros: number): Stamp => {
  const { changes, isAhead, micros } = nextStamp(write, before, nowMicros);
  const stamp = { changes, micros, ...(isAhead && { isAhead }) };
  const { counter, fields } = toStampParts(write);
  if (counter && !isAhead) return { ...stamp, counter };
  // Without the earlier steps, nothing tells which increments the node still lacks.
  if (counter) return before?.counter ? { ...stamp, counter: withLostSteps(counter, before.counter) } : stamp;
  if (!fields || !write.fields) return stamp;
  const isLost = before && !before.changes.every(write.includes);
  const lostMicros = isLost ? Math.min(before.micros, nowMicros) : before?.lostMicros;
  // The newest change can be the resend of a write that precedes another field's write.
  const newestMicros = Math.max(micros, ...write.fields.map((field) => field.micros));
  return { ...stamp, micros: newestMicros, fields, ...(lostMicros && { lostMicros }) };
};

const nextStamp = (write: LastWrite, before: Stamp | undefined, nowMicros: number): Stamp => {
  const stamp = { changes: write.changes.map(({ server, ts }) => ({ server, ts })), micros: write.micros };
  if (before === undefined) return stamp;
  if (hasSameChanges(write, before)) return before;
  const isMerged = before.changes.every(write.includes);
  // The purge of a removal leaves no changes, but an old backup still has the removed value.
  if (isMerged && write.changes.length === 0) return before;
  if (isMerged && !before.isAhead) return stamp;
  if (isProvablyLater(write, before)) return stamp;
  // The lost write is in the past, even if a wrong clock has dated it in the future.
  return { ...stamp, micros: Math.min(before.micros, nowMicros), isAhead: true };
};

/** Returns the version of a row whose tombstone has been purged. Only a later creation is newer. */
export const purgedVersion = ({ changedMicros, created }: RowVersion): RowVersion => ({
  created,
  changedMicros,
  stamps: [{ changes: [], micros: changedMicros + 1, hash: DELETED, isAhead: true }],
});

const findExistence = ({ created, stamps }: RowVersion): Stamp =>
  stamps?.find(({ name }) => name === undefined) ?? { changes: [created], micros: created.ts };

const hasSameChanges = ({ changes }: LastWrite, stamp: Stamp): boolean =>
  changes.length === stamp.changes.length &&
  changes.every((change, at) => compareChangeIds(change, stamp.changes[at] as ChangeId) === 0);

const hashValue = ({ row }: FoundEntry, name: string): string =>
  shortHash(encodeJson([row?.attributes[name] ?? row?.rest[name]]));
