import type { EntryState, LiveEntry, Uuid } from "@concordat/crdt";
import { elementKey, type MergeKind, type NamedKind, type Value, visibleKind } from "@concordat/crdt";
import { encodeValue } from "@concordat/protocol";
import { ofAttribute } from "../api/arguments.js";
import type { AttributeChange, AttributeChanges, Attributes, GivenAttributes } from "../api/entry.js";
import { type EntryKind, KIND } from "../api/entry-kinds.js";
import { storedValue } from "../api/given-value.js";
import { isRecord } from "../api/is-record.js";
import { ReplicaError } from "../api/replica-error.js";
import type { Mask } from "../constraint/mask.js";
import type { DeclaredMerges } from "../database/constraint-index.js";
import { visibleState } from "../merge-type/visible-state.js";
import { mergeInEntry, visibleValue } from "../merge-type/visible-value.js";
import { entryVersion, isAtVersion } from "../view/entry-version.js";
import { withheldOf } from "../view/entry-view.js";
import { isNamed } from "../view/kind-view.js";

/**
 * Returns `state` if it is a live entry, and of the writer's `kind` if one is given.
 *
 * @throws ReplicaError `entry_not_found`, `entry_deleted`.
 */
export const expectLive = (
  uuid: Uuid,
  state: EntryState | undefined,
  kind: EntryKind | undefined,
  merges: DeclaredMerges,
): LiveEntry => {
  if (state?.kind !== "live") {
    if (kind) throw otherKind(uuid, kind, undefined);
    throw state ? entryDeleted(uuid) : new ReplicaError("entry_not_found", `Entry ${uuid} does not exist.`);
  }
  const name = kind && visibleValue(state.attributes.get(KIND) ?? {}, merges.get(KIND));
  if (kind && !isNamed(kind, name)) throw otherKind(uuid, kind, String(name));
  return state;
};

/** Creates the error for a UUID that is not an entry of the expected kind. `found` is its actual kind, if it exists. */
export const otherKind = (uuid: Uuid, { name }: EntryKind, found: string | undefined): ReplicaError => {
  const instead = found === undefined ? "" : ` The entry with this UUID is of the kind ${found}.`;
  return new ReplicaError("entry_not_found", `There is no ${name} with the UUID ${uuid}.${instead}`);
};

export const entryDeleted = (uuid: Uuid): ReplicaError =>
  new ReplicaError(
    "entry_deleted",
    `Entry ${uuid} was deleted. To bring it back, create or put it with "again: true".`,
  );

/** Returns whether a reader of `version` has seen the entry's current state, given the values that `mask` hides. */
export const isSeen = (entry: LiveEntry, version: string, mask: Mask, merges: DeclaredMerges): boolean =>
  isAtVersion(entry, withheldOf(entry, merges, mask), version);

/** Throws ReplicaError `version_mismatch` if `version` is given and the entry is not at that version. */
export const expectVersion = (
  uuid: Uuid,
  entry: LiveEntry | undefined,
  version: string | undefined,
  mask: Mask,
  merges: DeclaredMerges,
): void => {
  if (version === undefined || (entry && isSeen(entry, version, mask, merges))) return;
  const found = entry ? `is at version ${entryVersion(entry, withheldOf(entry, merges, mask))}` : "does not exist";
  throw new ReplicaError(
    "version_mismatch",
    `Expected entry ${uuid} at version ${version}, but it ${found}. Read the entry again.`,
  );
};

/**
 * Works out what a client meant to change, by comparing the complete values that it wrote with those that it had
 * `seen`. The write is then safe to apply late. It is also safe to apply twice, unless it changes a counter by a number
 * or an increment.
 *
 * @throws ReplicaError `version_mismatch` if another writer has changed the same register to a different value since.
 */
export const meantChanges = (
  { uuid, attributes }: LiveEntry,
  given: AttributeChanges,
  seen: GivenAttributes,
  merges: DeclaredMerges,
): AttributeChanges => {
  const meant = (name: string, whole: AttributeChange): (readonly [string, AttributeChange])[] => {
    const [state, declared, had] = [attributes.get(name), mergeInEntry(attributes, name, merges), seen[name]];
    const now = state && visibleValue(state, declared);
    const kind =
      (state && visibleKind(visibleState(state, declared))) ?? (typeof declared === "string" ? declared : undefined);
    if (isSame(had, whole)) return [];
    const part = partsBetween(had, whole, kind);
    if (part) return [[name, part]];
    if (isSame(now, whole)) return [];
    if (isSame(now, had)) return [[name, whole]];
    const message = `Attribute ${JSON.stringify(name)} of entry ${uuid} has changed since it was read. Read the entry again.`;
    throw new ReplicaError("version_mismatch", message);
  };
  return Object.fromEntries(Object.entries(given).flatMap(([name, one]) => ofAttribute(name, () => meant(name, one))));
};

const isSame = (one: unknown, other: unknown): boolean => nameOf(one) === nameOf(other);
const nameOf = (value: unknown): string =>
  value === undefined ? "" : elementKey(encodeValue(storedValue(value) as Value));

/** Returns the change from `had` to `whole` for a set, map or counter, or `undefined` for any other value. */
const partsBetween = (
  had: GivenAttributes[string],
  whole: AttributeChange,
  kind: MergeKind | NamedKind | undefined,
): AttributeChange => {
  if (kind === "counter" && isRecord(whole)) return whole;
  if (kind === "counter" && typeof whole === "number") return { increment: whole - Number(had ?? 0) };
  if (kind === "set" && Array.isArray(whole)) {
    const before = Array.isArray(had) ? had : [];
    const without = (some: readonly Value[], others: readonly Value[]): Value[] =>
      some.filter((one) => !others.some((other) => isSame(one, other)));
    return { add: without(whole, before), remove: without(before, whole) };
  }
  if (kind !== "map" || !isRecord(whole)) return undefined;
  const before = isRecord(had) ? had : {};
  const set = Object.entries(whole).filter(([key, value]) => !isSame(value, before[key]));
  const remove = Object.keys(before).filter((key) => !Object.hasOwn(whole, key));
  return { set: Object.fromEntries(set) as Attributes, remove };
};
