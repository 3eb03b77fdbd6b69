import { type AttributeState, type ChangeId, compareChangeIds } from "@concordat/crdt";
import { encodeValue } from "@concordat/protocol";
import type { WriteAttribute } from "../batch/write-attribute.js";
import { withPlainValue } from "../merge-type/merge-type-writes.js";
import { visibleState } from "../merge-type/visible-state.js";
import { visibleValue } from "../merge-type/visible-value.js";

/**
 * Adapts `write` to an attribute that the transaction may already have written. After a change of the merge type, a
 * complete set or map is stored as a plain value, next to the elements or keys. All writes of a transaction share one
 * change ID, so readers could not tell which of the two came last. The transaction therefore keeps only the plain
 * value.
 *
 * @param readOriginal returns the attribute as it was before the transaction.
 */
export const repeatableWrite =
  (write: WriteAttribute, readOriginal: () => AttributeState | undefined): WriteAttribute =>
  (state, change, context) => {
    const { changeId, merge } = context;
    if (state === undefined) return write(state, change, context);
    if ((merge === "set" || merge === "map") && state.register?.value && isOwn(state.register, changeId)) {
      const value = visibleValue(write(visibleState(state, merge), change, context) ?? {}, merge);
      return withPlainValue(state, value === undefined ? undefined : encodeValue(value), changeId);
    }
    const written = write(state, change, context);
    if (!written?.register || written.register === state.register || !(state.set || state.map)) return written;
    const original = readOriginal();
    const { map, set, ...others } = state;
    const elements = withoutOwn(set?.elements, original?.set?.elements, changeId);
    const keys = withoutOwn(map?.keys, original?.map?.keys, changeId);
    if (elements === set?.elements && keys === map?.keys) return written;
    const earlier = { ...others, ...(elements && { set: { elements } }), ...(keys && { map: { keys } }) };
    return withPlainValue(earlier, written.register.value, changeId);
  };

interface Part {
  readonly changeId: ChangeId;
}

const isOwn = (part: Part, changeId: ChangeId): boolean => compareChangeIds(part.changeId, changeId) === 0;

/** Returns the elements or keys as they were before the change, or `undefined` if there were none. */
const withoutOwn = <Key, One extends Part>(
  parts: ReadonlyMap<Key, One> | undefined,
  original: ReadonlyMap<Key, One> | undefined,
  changeId: ChangeId,
): ReadonlyMap<Key, One> | undefined => {
  if (parts === undefined || ![...parts.values()].some((part) => isOwn(part, changeId))) return parts;
  const earlier = [...parts].flatMap(([key, part]): [Key, One][] => {
    const kept = isOwn(part, changeId) ? original?.get(key) : part;
    return kept ? [[key, kept]] : [];
  });
  return earlier.length > 0 ? new Map(earlier) : undefined;
};
