import type { Value } from "@concordat/crdt";
import type { Attributes, Entry } from "@concordat/replica";

/** Returns an entry's attributes, including the values that a constraint hides because of other entries. */
export const withHiddenValues = ({ attributes, hiddenValues = {} }: Entry): Attributes => {
  const all: Record<string, Value> = { ...attributes };
  for (const [name, hidden] of Object.entries(hiddenValues)) {
    const shown = all[name];
    all[name] = Array.isArray(shown) && Array.isArray(hidden) ? [...shown, ...hidden] : hidden;
  }
  return all;
};
