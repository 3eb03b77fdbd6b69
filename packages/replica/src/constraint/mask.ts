import { type AttributeState, type ElementKey, type EntryState, elementKey, visibleKind } from "@concordat/crdt";
import type { RowSource } from "../database/combined-rows.js";
import type { DeclaredMerges } from "../database/constraint-index.js";
import type { Database } from "../database/database.js";
import { visibleState } from "../merge-type/visible-state.js";
import { masksAnything } from "./constraints.js";
import { readTargets, referencesOf, targetsOf } from "./ruled-values.js";

/** The values of an entry that are hidden from readers, by attribute. */
export type Mask = ReadonlyMap<string, ReadonlySet<ElementKey>>;

export const NO_MASK: Mask = new Map();

/**
 * Computes the hidden values of each state, which are its references without a target.
 * This takes one read in total, or none if the schema hides nothing. See packages/crdt/src/README.md.
 */
export const masksOf = async (
  database: Database,
  source: RowSource,
  states: readonly (EntryState | undefined)[],
): Promise<readonly Mask[]> => {
  const { constraints } = database.index;
  if (!masksAnything(constraints)) return states.map(() => NO_MASK);
  const references = states.map((state) => referencesOf(state, constraints, constraints.hiding));
  const targets = await readTargets(database, source, targetsOf(references.flat()));
  return states.map((_, at) => {
    const dangling = (references[at] ?? []).filter(({ target }) => target === undefined || !targets.has(target));
    if (dangling.length === 0) return NO_MASK;
    const mask = new Map<string, Set<ElementKey>>();
    for (const { attribute, bytes } of dangling)
      mask.set(attribute, (mask.get(attribute) ?? new Set()).add(elementKey(bytes)));
    return mask;
  });
};

/**
 * Removes the hidden values from attributes. It also drops older values of other merge types, which must not become
 * visible instead.
 */
export const maskedAttributes = (
  attributes: ReadonlyMap<string, AttributeState>,
  mask: Mask,
  merges: DeclaredMerges,
): ReadonlyMap<string, AttributeState> => {
  if (mask.size === 0) return attributes;
  const visible = new Map(attributes);
  for (const [name, hidden] of mask) {
    const stored = attributes.get(name);
    const state = stored && visibleState(stored, merges.get(name));
    const isSet = state !== undefined && visibleKind(state) === "set";
    const elements = [...((isSet && state.set?.elements) || [])].filter(([key]) => !hidden.has(key));
    visible.set(name, isSet ? { set: { elements: new Map(elements) } } : {});
  }
  return visible;
};
