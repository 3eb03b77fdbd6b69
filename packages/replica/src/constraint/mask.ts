import { type AttributeState, type ElementKey, type EntryState, elementKey, visibleKind } from "@concordat/crdt";
import type { RowSource } from "../database/combined-rows.js";
import type { DeclaredMerges } from "../database/constraint-index.js";
import type { Database } from "../database/database.js";
import { visibleState } from "../merge-type/visible-state.js";
import { masksAnything } from "./constraints.js";
import { readTargets, referencesOf, targetsOf, uniqueValuesOf } from "./ruled-values.js";
import { maskedHolders, readUniqueRows } from "./unique-index.js";

/** The values of an entry that are hidden from readers, by attribute. */
export type Mask = ReadonlyMap<string, ReadonlySet<ElementKey>>;

export const NO_MASK: Mask = new Map();

/**
 * Computes the hidden values of each state: unique values that another entry holds, and references without a target.
 * This takes two reads in total, or none if the schema hides nothing. See docs/internals/merging.md.
 */
export const masksOf = async (
  database: Database,
  source: RowSource,
  states: readonly (EntryState | undefined)[],
): Promise<readonly Mask[]> => {
  const { constraints } = database.index;
  if (!masksAnything(constraints)) return states.map(() => NO_MASK);
  const claims = states.map((state) => uniqueValuesOf(state, database.index, constraints.unique));
  const references = states.map((state) => referencesOf(state, constraints, constraints.reference));
  const claimants = await readUniqueRows(source, [...new Set(claims.flatMap((ours) => [...ours.keys()]))]);
  const targets = await readTargets(database, source, targetsOf(references.flat()));
  // Check each value only once, because thousands of entries may share it.
  const maskedByKey = new Map(
    [...claimants].map(([key, claims]) => [key, maskedHolders(claims, constraints.uniquePolicy)]),
  );
  return states.map((_, at) => {
    const lost = [...(claims[at] ?? [])].filter(([key, { uuid }]) => maskedByKey.get(key)?.has(uuid));
    const dangling = (references[at] ?? []).filter(({ target }) => target === undefined || !targets.has(target));
    if (lost.length + dangling.length === 0) return NO_MASK;
    const mask = new Map<string, Set<ElementKey>>();
    for (const { attribute, bytes } of [...lost.map(([, claim]) => claim), ...dangling])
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
