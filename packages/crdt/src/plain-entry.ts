import type { AttributeState } from "./attribute-state.js";
import type { EntryState } from "./entry-state.js";

/**
 * Returns whether an entry is plain: it is live, has no UUID conflict, and contains only single-value registers. Most
 * entries are plain, and a plain entry has no conflicts and nothing to purge.
 *
 * @internal
 */
export const isPlainEntry = (entry: EntryState): boolean => {
  if (entry.kind !== "live" || entry.conflictOf !== undefined) return false;
  for (const state of entry.attributes.values()) if (!isPlainAttribute(state)) return false;
  return true;
};

export const isPlainAttribute = ({ register, set, map, counter, named }: AttributeState): boolean =>
  register?.value !== undefined && register.siblings.length === 0 && !(set || map || counter || named?.size);
