import { type AttributeState, mergeAttributes } from "./attribute-state.js";
import type { ChangeId } from "./change-id.js";
import type { EntryState } from "./entry-state.js";
import { isHiddenNote } from "./hidden-notes.js";
import type { Field } from "./purge-traces.js";
import { type RegisterState, writtenRegister } from "./register-state.js";
import type { SetElement } from "./set-state.js";
import type { ServerUuid } from "./uuid.js";

/*
 * A write is late if the merge never meets the removal that should win over it, because that removal has been purged or
 * is stored in another creation. A node withholds such a write: it removes the value, and lists it as a conflict. See
 * packages/replica/src/purge/README.md.
 */

/**
 * The latest write to a field.
 *
 * @internal
 */
export type FieldState = RegisterState | SetElement;

/**
 * Returns the fields that an attribute has under one merge type, by key.
 *
 * @internal
 */
export type ReadFields = (state: AttributeState, type: Field["type"]) => ReadonlyMap<string, FieldState> | undefined;

/**
 * A value that is older than a removal of its field.
 *
 * @internal
 */
export interface LateWrite extends Field {
  readonly written: FieldState;
  readonly removal: ChangeId;
}

/**
 * Returns whether a field has a value, rather than a removal.
 *
 * @internal
 */
export const hasFieldValue = (field: FieldState): boolean =>
  "present" in field ? field.present : field.value !== undefined;

/**
 * Returns the values in `entry` that are older than the removal which `findRemoval` returns for their field. The write
 * with the oldest removal comes first.
 *
 * @internal
 */
export const findLateWrites = (
  entry: EntryState,
  readFields: ReadFields,
  findRemoval: (field: Field) => ChangeId | undefined,
): LateWrite[] => {
  const late: LateWrite[] = [];
  for (const [attribute, state] of entry.attributes)
    for (const type of isHiddenNote(attribute) ? [] : (["register", "set", "map"] as const))
      for (const [key, written] of readFields(state, type) ?? []) {
        const removal = hasFieldValue(written) && findRemoval({ attribute, type, key });
        if (removal && removal.ts > written.changeId.ts) late.push({ attribute, type, key, written, removal });
      }
  return late.sort((one, other) => one.removal.ts - other.removal.ts);
};

/**
 * Removes late writes. A register or a map key keeps the value as the loser of a conflict, unless `isReplacing` is set.
 *
 * @param changeAfter returns a new change ID that is later than a removal, but as early as possible. The writes that
 * are later than the removal then still win.
 *
 * @internal
 */
export const withoutLateWrites = (
  entry: EntryState,
  late: readonly LateWrite[],
  changeAfter: (removal: ChangeId) => ChangeId,
  isReplacing = false,
): EntryState => {
  if (late.length === 0) return entry;
  const removals = new Map<
    string,
    { register?: RegisterState; elements: Map<string, SetElement>; keys: Map<string, RegisterState> }
  >();
  for (const { attribute, key, removal, type, written } of late) {
    const changeId = changeAfter(removal);
    const removed = removals.get(attribute) ?? { elements: new Map(), keys: new Map() };
    removals.set(attribute, removed);
    if ("present" in written) removed.elements.set(key, { changeId, present: false });
    else {
      const register = writtenRegister(isReplacing ? written : undefined, changeId, undefined);
      if (type === "map") removed.keys.set(key, register);
      else removals.set(attribute, { ...removed, register });
    }
  }
  const attributes = new Map(entry.attributes);
  for (const [name, { register, elements, keys }] of removals) {
    const [set, map] = [elements.size > 0 ? { elements } : undefined, keys.size > 0 ? { keys } : undefined];
    attributes.set(name, mergeAttributes(attributes.get(name) ?? {}, { register, set, map }));
  }
  return { ...entry, attributes };
};

const WITHHOLDING_SUFFIX = "1a7e1a7e1a7e";

/**
 * Turns a random UUID into that of a temporary server whose removals withhold late writes. A set has no losing
 * versions, so only the server UUID tells such a removal from an ordinary one.
 *
 * @internal
 */
export const asWithholding = (server: ServerUuid): ServerUuid =>
  (server.slice(0, -WITHHOLDING_SUFFIX.length) + WITHHOLDING_SUFFIX) as ServerUuid;

/**
 * Returns whether a removal withholds a late write. It is listed as a conflict, and kept until a write replaces it.
 *
 * @internal
 */
export const isWithholding = ({ server }: ChangeId): boolean => server.endsWith(WITHHOLDING_SUFFIX);
