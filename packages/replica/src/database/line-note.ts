import {
  type AttributeState,
  type ChangeId,
  compareChangeIds,
  type EntryState,
  LINE,
  parseUuid,
  type ServerUuid,
  type Tombstone,
  type Value,
  type Version,
  versionsOf,
  writtenRegister,
} from "@concordat/crdt";
import { encodeValue, readValue } from "@concordat/protocol";

/*
 * A restored copy of an entry stores hidden metadata, the `LINE` note, in an attribute of the same name:
 *
 *     note  [role, is deleted, [[time, server, role], ...]]
 *
 * A removal with the same change ID hides the attribute from readers in every Concordat version. Sites write these
 * notes too, so a malformed note is ignored.
 */

/**
 * Whether a stored state is the original entry, a copy made to restore a deleted entry, or a copy made to merge late
 * writes.
 */
export type MemberRole = "original" | "restore" | "merge";

const ROLES: readonly MemberRole[] = ["original", "restore", "merge"];

export interface MemberName {
  readonly createdAt: ChangeId;
  readonly role: MemberRole;
}

export interface LineNote {
  readonly role: MemberRole;
  /**
   * Whether a transaction has deleted the copy. Deletions that replication writes automatically never set this flag.
   */
  readonly isDeleted: boolean;
  /** The creations that the copy was made from, directly or through other copies. At least one is an original. */
  readonly sources: readonly MemberName[];
}

/** Returns a restored copy's `LINE` metadata, or `undefined` if the creation is not a copy. */
export const lineNoteOf = ({ attributes }: EntryState): LineNote | undefined =>
  versionsIn(attributes.get(LINE))
    .map(parseNote)
    .find((note) => note !== undefined);

/** Returns the earliest creation that a restored copy stems from, or `undefined` if the creation is not a copy. */
export const firstCreationOf = (creation: EntryState): ChangeId | undefined =>
  lineNoteOf(creation)
    ?.sources.map(({ createdAt }) => createdAt)
    .sort(compareChangeIds)[0];

export const isCopy = (creation: EntryState): boolean =>
  creation.attributes.has(LINE) && lineNoteOf(creation) !== undefined;

/** Returns whether `creation` is a copy that was made by the change `changeId`. */
export const isNewCopy = (creation: EntryState, changeId: ChangeId): boolean =>
  isCopy(creation) && compareChangeIds(creation.createdAt, changeId) === 0;

/** Returns the versions of the `LINE` metadata that mark the entry as deleted by a transaction. */
export const deletionMarksIn = (state: AttributeState | undefined): Version[] =>
  versionsIn(state).filter((version) => parseNote(version)?.isDeleted);

/** Returns a new state for the `LINE` attribute, in which `note` supersedes the metadata in `before`. */
export const writtenLineNote = (
  before: AttributeState | undefined,
  { role, isDeleted, sources }: LineNote,
  changeId: ChangeId,
): AttributeState => {
  const rows = sources.map((one) => [one.createdAt.ts, one.createdAt.server, ROLES.indexOf(one.role)]);
  return withNoteValue(before, encodeValue([ROLES.indexOf(role), isDeleted, rows]), changeId);
};

/** Returns a new state for the `LINE` attribute, in which the note of `before` supersedes the notes in `state`. */
export const revertedLineNote = (
  state: AttributeState,
  before: AttributeState | undefined,
  changeId: ChangeId,
): AttributeState => withNoteValue(state, versionsIn(before).find(parseNote)?.value, changeId);

const withNoteValue = (
  before: AttributeState | undefined,
  value: Version["value"],
  changeId: ChangeId,
): AttributeState => ({
  register: writtenRegister(before?.register, changeId, undefined),
  named: new Map([[LINE, writtenRegister(before?.named?.get(LINE), changeId, value)]]),
});

/** Marks a copy as deleted by a transaction, so that the deletion propagates to the entry's other copies. */
export const markedDeleted = (copy: Tombstone, note: LineNote): Tombstone => {
  const marked = writtenLineNote(copy.attributes.get(LINE), { ...note, isDeleted: true }, copy.deletion.changeId);
  return { ...copy, attributes: new Map(copy.attributes).set(LINE, marked) };
};

const versionsIn = (state: AttributeState | undefined): readonly Version[] => {
  const register = state?.named?.get(LINE);
  return register ? versionsOf(register) : [];
};

const PARSED = new WeakMap<Version, LineNote | undefined>();

const parseNote = (version: Version): LineNote | undefined => {
  if (!PARSED.has(version)) PARSED.set(version, version.value && noteIn(readValue(version.value), version.changeId));
  return PARSED.get(version);
};

const noteIn = (cells: Value, writtenAt: ChangeId): LineNote | undefined => {
  const [roleCell, isDeleted, rows] = Array.isArray(cells) ? cells : [];
  const role = roleIn(roleCell);
  if (role === undefined || role === "original" || !Array.isArray(rows)) return undefined;
  const sources = rows.flatMap((row: Value) => sourceIn(row, writtenAt) ?? []);
  const isValid = sources.length === rows.length && sources.some((one) => one.role === "original");
  return isValid ? { role, isDeleted: isDeleted === true, sources } : undefined;
};

const sourceIn = (row: Value, writtenAt: ChangeId): MemberName | undefined => {
  const [ts, serverCell, roleCell] = Array.isArray(row) ? row : [];
  const [server, role] = [typeof serverCell === "string" && parseUuid(serverCell), roleIn(roleCell)];
  const isTime = Number.isSafeInteger(ts) && ts >= 0 && ts < writtenAt.ts;
  return isTime && server && role ? { createdAt: { ts, server: server as string as ServerUuid }, role } : undefined;
};

const roleIn = (cell: unknown): MemberRole | undefined => (typeof cell === "number" ? ROLES[cell] : undefined);
