import {
  ARRIVALS,
  type ChangeId,
  compareChangeIds,
  type EntryState,
  FIRST_PARENT,
  type NamedKind,
  ORIGIN,
  sameValue,
  type Value,
  type ValueBytes,
  type Version,
  versionsOf,
} from "@concordat/crdt";
import { encodeValue, readValue } from "@concordat/protocol";
import { ownChangeIn } from "../batch/own-change.js";
import type { WriteBatch } from "../batch/write-batch.js";
import { placementOf } from "../database/area.js";
import type { Database } from "../database/database.js";
import { writeNamed, writtenOver } from "../merge-type/merge-type-writes.js";
import { arrivalsAfter } from "./arrivals.js";
import { parentOf } from "./parents.js";

/*
 * A creation's origin is the area and the parent with which it was made. Once either has changed, the hidden attribute
 * `ORIGIN` stores the origin in a note. A removal with the same change ID hides that attribute in every release.
 */

/** The original area or parent of a creation. */
export interface Origin {
  readonly value: Value;
  /** When the creation left that area or parent, in microseconds. It is infinite if the creation is still there. */
  readonly leftMicros: number;
}

/** One version of an origin note that has a value. */
export interface OriginClaim extends Pick<Version, "changeId"> {
  readonly kind: NamedKind;
  readonly value: Value;
}

const NOTES = [ORIGIN, FIRST_PARENT];

/** Returns the area in which a creation was made, or `undefined` if that area is unknown. */
export const originalAreaOf = (database: Database, creation: EntryState, attribute: string): Origin | undefined => {
  if (noteOf(creation, ORIGIN)) return trustedNoteOf(database, creation, ORIGIN);
  const { area = "", movedMicros } = placementOf(creation, attribute);
  return movedMicros === 0 ? { value: area, leftMicros: Number.POSITIVE_INFINITY } : undefined;
};

/** Returns the first parent of a child to which a full node has given another parent. */
export const formerParentOf = (database: Database, creation: EntryState): Origin | undefined =>
  trustedNoteOf(database, creation, FIRST_PARENT);

/**
 * Adds the origin to the new state of a creation, if the change from `before` is the creation's first move or its first
 * change of parent. Also records its first arrival in an area. Otherwise, returns `after` itself.
 */
export const withOrigin = <E extends EntryState>(
  database: Database,
  after: E,
  before: EntryState,
  attribute: string,
): E => {
  const at = after.attributes.get(attribute)?.register?.changeId;
  if (at === undefined || at.ts <= after.createdAt.ts) return after;
  let noted = after;
  const area = noteOf(after, ORIGIN) ? undefined : originalAreaOf(database, before, attribute);
  if (area) noted = withNote(noted, ORIGIN, encodeValue(area.value), at);
  const arrivals = arrivalsAfter(before, after, attribute, at);
  if (arrivals) noted = withNote(noted, ARRIVALS, arrivals, at);
  // A site may not take a child away from a parent in another area, so its changes of parent prove nothing.
  const parent = database.site || noteOf(after, FIRST_PARENT) ? undefined : parentOf(database, before);
  if (parent && parent.changeId.ts <= before.createdAt.ts && parent.uuid !== parentOf(database, after)?.uuid)
    noted = withNote(noted, FIRST_PARENT, encodeValue(parent.uuid), at);
  return noted;
};

/** Stages a loaded creation that this node has moved, together with its origin. */
export const stageMoved = (batch: WriteBatch, moved: EntryState, attribute: string): void =>
  batch.stage(withOrigin(batch.database, moved, batch.held(moved) ?? moved, attribute));

/** Erases a creation's origin, so that the creation neither leads nor follows another creation. */
export const withoutOrigin = <E extends EntryState>(creation: E, at: ChangeId): E =>
  NOTES.reduce((erased, kind) => withNote(erased, kind, undefined, at), creation);

/** Returns the claims about a creation's origin that `after` has and `before` lacks. */
export const newClaimsIn = (after: EntryState, before: EntryState | undefined): OriginClaim[] => {
  const known = before ? claimsIn(before) : [];
  return claimsIn(after).filter(
    ({ changeId, kind }) => !known.some((one) => one.kind === kind && compareChangeIds(one.changeId, changeId) === 0),
  );
};

/** Returns whether `creation` has already recorded the origin that `claim` states. */
export const hasRecorded = (database: Database, creation: EntryState, { kind, value }: OriginClaim): boolean =>
  trustedNoteOf(database, creation, kind)?.value === value;

/**
 * Erases the origins in `batch` that no full node is known to have checked. A site could have planted such an origin in
 * order to make another area's entry follow its own creation.
 *
 * @param uncheckedMicros the time up to which the supplier may have unchecked origins.
 * @param mayWrite whether this node may write. Otherwise, the node only stops trusting the origins up to that time.
 */
export const eraseUncheckedOrigins = (batch: WriteBatch, uncheckedMicros: number, mayWrite: boolean): void => {
  if (uncheckedMicros === 0 || batch.database.site) return;
  const ownChange = ownChangeIn(batch);
  for (const { after, before } of batch.writesWith(ORIGIN)) {
    const times = newClaimsIn(after, before).flatMap(({ changeId: { ts } }) => (ts <= uncheckedMicros ? ts : []));
    if (times.length === 0) continue;
    if (mayWrite) batch.stage(withoutOrigin(after, ownChange()));
    else batch.database.distrustOriginsUntil(Math.max(...times));
  }
};

const noteOf = ({ attributes }: EntryState, kind: NamedKind) => attributes.get(ORIGIN)?.named?.get(kind);

const claimsIn = (creation: EntryState): OriginClaim[] =>
  NOTES.flatMap((kind) => {
    const note = noteOf(creation, kind);
    const versions = note ? versionsOf(note) : [];
    return versions.flatMap(({ changeId, value }) => (value ? { kind, changeId, value: readValue(value) } : []));
  });

/** Reads a note, unless it was erased, may be unchecked, or has concurrent versions that disagree. */
const trustedNoteOf = (database: Database, creation: EntryState, kind: NamedKind): Origin | undefined => {
  const note = noteOf(creation, kind);
  if (note?.value === undefined) return undefined;
  const isTrusted = ({ changeId, value }: Version): boolean =>
    changeId.ts > database.uncheckedOriginsMicros && sameValue(value, note.value);
  return versionsOf(note).every(isTrusted) ? { value: readValue(note.value), leftMicros: note.changeId.ts } : undefined;
};

const withNote = <E extends EntryState>(entry: E, kind: NamedKind, value: ValueBytes | undefined, at: ChangeId): E => {
  const before = entry.attributes.get(ORIGIN) ?? {};
  const state = { ...writeNamed(before, kind, value, at), register: writtenOver(before, undefined, at) };
  return { ...entry, attributes: new Map(entry.attributes).set(ORIGIN, state) };
};
