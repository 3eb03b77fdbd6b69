import {
  type AttributeState,
  compareChangeIds,
  deletedAtOf,
  deletedWith,
  type EntryState,
  isElsewhere,
  isHiddenNote,
  liveCreations,
  type MergeKind,
  newestChangeOf,
  sameCreation,
  type ValueBytes,
  type Version,
  versionsOf,
  visibleKind,
} from "@concordat/crdt";
import { encodeValue } from "@concordat/protocol";
import { isDefinedKind } from "../../api/merge-kind.js";
import type { DeclaredMerge, DeclaredMerges } from "../../database/constraint-index.js";
import { pickParts } from "../../merge-type/large-parts.js";
import { partedType, storableState, visibleEntry, visibleState } from "../../merge-type/visible-state.js";
import { visibleValue } from "../../merge-type/visible-value.js";

/** The merge type that the history uses for an attribute. */
export type AttributeType = MergeKind | "custom";

/** A part of an entry that is overwritten as a whole: a register, one element of a set, or one key of a map. */
export interface Field {
  readonly attribute: string;
  readonly type: Exclude<AttributeType, "counter">;
  /** The `ElementKey` of an element, or the key of a map. It is empty for the other types. */
  readonly part: string;
}

export const fieldKey = ({ attribute, part }: Pick<Field, "attribute" | "part">): string =>
  `${attribute.length} ${attribute}${part}`;

/** The field value that marks an element as present in its set. */
export const PRESENT: ValueBytes = encodeValue(true);

export type FieldVersion = Pick<Version, "changeId" | "value">;

/** The current content of an entry, or its content at the time it was deleted. */
export interface HeldContent {
  /** The entry as readers see it, which may be a tombstone. */
  readonly visible: EntryState;
  /**
   * The creations that make up the entry. These are the live creations or, if the entry is deleted, the most recently
   * deleted ones.
   */
  readonly creations: readonly EntryState[];
  readonly attributes: ReadonlyMap<string, AttributeState>;
}

/**
 * Filters out the creations that were created and deleted in the same transaction. No reader has seen such a creation,
 * and it has no history record.
 */
export const everVisible = (creations: readonly EntryState[]): readonly EntryState[] => {
  const wasVisible = (one: EntryState): boolean =>
    one.kind === "live" || compareChangeIds(one.createdAt, deletedAtOf(one)) !== 0;
  return creations.every(wasVisible) ? creations : creations.filter(wasVisible);
};

/** Combines the creations of a UUID. Returns `undefined` if there are none, or if the entry has left a site's areas. */
export const heldContentOf = (held: readonly EntryState[], merges: DeclaredMerges): HeldContent | undefined => {
  const all = everVisible(held);
  const visible = all.length === 1 && !all[0]?.conflictOf ? all[0] : visibleEntry(all, merges);
  if (visible === undefined || isElsewhere(visible)) return undefined;
  if (all.length === 1) return { visible, creations: all, attributes: visible.attributes };
  if (visible.kind === "live") return { visible, creations: liveCreations(all), attributes: visible.attributes };
  const creations = deletedWith(visible, all).filter((one) => sameCreation(one, visible) || !isElsewhere(one));
  const undeleted = creations.map(({ deletion: _, ...creation }): EntryState => ({ ...creation, kind: "live" }));
  return { visible, creations, attributes: (visibleEntry(undeleted, merges) as EntryState).attributes };
};

/**
 * Returns the declared type of an attribute, or else the first type other than `register` that occurs in `states`.
 */
export const typeOf = (declared: DeclaredMerge, states: readonly (AttributeState | undefined)[]): AttributeType => {
  if (isDefinedKind(declared)) return "custom";
  const parted = partedType(declared);
  if (parted) return parted;
  for (const state of states) {
    const kind = (state && visibleKind(visibleState(state, undefined))) ?? "register";
    if (kind === "set" || kind === "map" || kind === "counter") return kind;
    if (kind !== "register" && !isHiddenNote(kind)) return "custom";
  }
  return "register";
};

/**
 * Returns the concurrent versions of each field of an attribute, newest first, by `Field.part`. A value that was
 * written again has the change ID of that write, because that change ID decides which concurrent write wins.
 *
 * @param keys if given, only these elements of a set or keys of a map are returned.
 */
export const versionsByPart = (
  state: AttributeState | undefined,
  type: Field["type"],
  declared: DeclaredMerge,
  keys?: readonly string[],
): Map<string, readonly FieldVersion[]> => {
  const parts = new Map<string, readonly FieldVersion[]>();
  if (state === undefined) return parts;
  if (type === "custom") {
    const changeId = newestChangeOf(state);
    return changeId ? parts.set("", [{ changeId, value: customValueOf(state, declared) }]) : parts;
  }
  const { register, set, map } = state.named ? storableState(state, type) : visibleState(state, type);
  if (type === "register" && register) parts.set("", versionsOf(register));
  if (type === "map" && map)
    for (const [key, one] of keys ? pickParts(map.keys, keys) : map.keys) parts.set(key, versionsOf(one));
  if (type === "set" && set)
    for (const [key, { changeId, present }] of keys ? pickParts(set.elements, keys) : set.elements)
      parts.set(key, [{ changeId, value: present ? PRESENT : undefined }]);
  return parts;
};

/** Like `versionsByPart`, but also returns the removals that are dropped when several creations are combined. */
export const heldVersions = (
  { attributes, creations }: HeldContent,
  { attribute, type }: Omit<Field, "part">,
  declared: DeclaredMerge,
): Map<string, readonly FieldVersion[]> => {
  const parts = versionsByPart(attributes.get(attribute), type, declared);
  if (creations.length === 1) return parts;
  for (const creation of creations)
    for (const [part, [removal]] of versionsByPart(creation.attributes.get(attribute), type, declared)) {
      const [held] = parts.get(part) ?? [];
      if (removal === undefined || removal.value || held?.value) continue;
      if (held === undefined || compareChangeIds(removal.changeId, held.changeId) > 0) parts.set(part, [removal]);
    }
  return parts;
};

/** Returns the value of a counter, or `undefined` if the attribute does not contain a number. */
export const counterIn = (state: AttributeState | undefined): number | undefined => {
  const value = state && visibleValue(state, "counter");
  return typeof value === "number" ? value : undefined;
};

const customValueOf = (state: AttributeState, declared: DeclaredMerge): ValueBytes | undefined => {
  const value = visibleValue(state, declared);
  try {
    return value === undefined ? undefined : encodeValue(value);
  } catch {
    // A custom merge type may produce a value that cannot be stored. Ignore the error, so that the write still
    // succeeds.
    return undefined;
  }
};
