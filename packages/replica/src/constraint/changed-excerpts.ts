import { type AttributeState, type EntryState, elementKey, type LiveEntry } from "@concordat/crdt";
import { encodeValue } from "@concordat/protocol";
import { KIND } from "../api/entry-kinds.js";
import { type AttributeSchema, rulesOf } from "../api/schema.js";
import type { Constraints } from "../database/constraint-index.js";
import { changedKeys, hasValue, largePartsFit, largePartsOf, pickParts } from "../merge-type/large-parts.js";
import { kindOfEntry } from "../merge-type/visible-value.js";
import type { CheckedEntry } from "./checked-entry.js";
import { columnPlanOf } from "./column-plan.js";
import { referencesOf, targetsOf } from "./ruled-values.js";
import { hasValidator } from "./violations.js";

/** What the excerpts are compared for: their index rows, references and unique values, or their violations. */
type Purpose = "rows" | "violations";

type Excerpts = readonly [before: CheckedEntry | undefined, after: CheckedEntry | undefined];

/** The keys of the parts that the excerpts keep, by attribute. */
type KeptKeys = ReadonlyMap<string, readonly string[]>;

/**
 * Leaves the unchanged parts of large sets and maps out of two states of an entry. The rows or violations of the two
 * excerpts differ exactly as those of the whole states do, so the usual checks apply to them.
 *
 * Two sorts of unchanged parts are kept. One value of each attribute stays, so that `required` and defaults behave the
 * same. A reference stays if the rest of an excerpt mentions its target, because an entry has one row per target.
 */
export const changedExcerpts = (
  before: EntryState | undefined,
  after: EntryState | undefined,
  constraints: Constraints,
  purpose: Purpose,
): Excerpts => {
  if (before?.kind !== "live" || after?.kind !== "live") return [before, after];
  // Only a declared set or map has rules that could be narrowed.
  if (constraints.merges.size === 0 && constraints.merges.ofKinds === undefined) return [before, after];
  let kept: Map<string, readonly string[]> | undefined;
  for (const [name, state] of after.attributes) {
    if (state.register || largePartsOf(state) === undefined) continue;
    const keys = changedKeys(before.attributes.get(name), state);
    if (keys === undefined || !arePartsIndependent({ before, after, name, keys }, constraints, purpose)) continue;
    kept ??= new Map();
    kept.set(name, withUnchangedValue(state, keys));
  }
  if (kept === undefined) return [before, after];
  const excerpts = cutExcerpts(before, after, kept, []);
  if (purpose === "violations") return excerpts;
  const targets = targetsOf(excerpts.flatMap((excerpt) => referencesOf(excerpt, constraints)));
  const targetKeys = [...targets].map((target) => elementKey(encodeValue(target)));
  return targetKeys.length === 0 ? excerpts : cutExcerpts(before, after, kept, targetKeys);
};

/** A change to the parts `keys` of the large set or map `name`. */
interface PartsChange {
  readonly before: LiveEntry;
  readonly after: LiveEntry;
  readonly name: string;
  readonly keys: readonly string[];
}

/** Returns whether each part of an attribute has its own rows or violations, whatever the other parts are. */
const arePartsIndependent = (change: PartsChange, constraints: Constraints, purpose: Purpose): boolean => {
  const { before, after, name, keys } = change;
  const { declared, former, merges, reference, ruling, schema } = constraints;
  if (former || name === KIND || before.attributes.get(KIND) !== after.attributes.get(KIND)) return false;
  const [had, has] = [before.attributes.get(name), after.attributes.get(name)];
  const merge = has?.set ? "set" : "map";
  if ((merges.get(name) ?? merge) !== merge) return false;
  const kinds = [kindOfEntry(after.attributes, { entryKinds: declared, merges }), declared.every];
  const attributes = kinds.flatMap((kind) => kind?.byStored.get(name) ?? []);
  const allRules: AttributeSchema[] = attributes.map(({ rules }) => rules).concat(rulesOf(schema, name) ?? []);
  // A validator is always given the whole value, and a violation names the first string that is not a day.
  if (purpose === "violations" && allRules.some((rules) => hasValidator(rules) || rules.format)) return false;
  if (ruling.has(name)) {
    // An index treats a map as one value, and so does a composite key or a compound index with a set. Long values can
    // share a row of an ordered index.
    if (merge === "map" || attributes.some(({ key }) => key)) return false;
    const plan = columnPlanOf(after, constraints);
    const dependent = [...plan.ordered, ...plan.compound, ...plan.unique.filter(({ inputs }) => inputs.length > 1)];
    if (dependent.some(({ inputs }) => inputs.includes(name))) return false;
    // Two spellings of a UUID share a reference row, and a float shares an index row with the equal bigint.
    if (reference.includes(name) || plan.reference.some(({ inputs }) => inputs.includes(name)))
      allRules.push({ merge, type: "uuid" });
    else if (!allRules.some(({ type }) => type === "uuid" || type === "integer"))
      allRules.push({ merge, type: "string" });
  }
  // A single value of the wrong type hides the whole attribute from its kind.
  return allRules.every((rules) => largePartsFit(had, rules) && largePartsFit(has, rules, keys));
};

/** Adds the key of one unchanged value to the changed keys, if there is such a value. */
const withUnchangedValue = (state: AttributeState, keys: readonly string[]): readonly string[] => {
  const changed = new Set(keys);
  for (const [key, part] of largePartsOf(state) ?? []) if (hasValue(part) && !changed.has(key)) return [...keys, key];
  return keys;
};

const cutExcerpts = (before: LiveEntry, after: LiveEntry, kept: KeptKeys, targetKeys: readonly string[]): Excerpts => {
  const [had, has] = [new Map(before.attributes), new Map(after.attributes)];
  for (const [name, ownKeys] of kept) {
    const keys = [...ownKeys, ...targetKeys];
    const [former, current] = [had.get(name) as AttributeState, has.get(name) as AttributeState];
    const excerpt = cutAttribute(current, keys);
    has.set(name, excerpt);
    // The checks recognize an unchanged attribute by its identity.
    had.set(name, former === current ? excerpt : cutAttribute(former, keys));
  }
  return [
    { kind: "live", uuid: before.uuid, createdAt: before.createdAt, attributes: had },
    { kind: "live", uuid: after.uuid, createdAt: after.createdAt, attributes: has },
  ];
};

const cutAttribute = ({ set, map }: AttributeState, keys: readonly string[]): AttributeState => ({
  set: set && { elements: pickParts(set.elements, keys) },
  map: map && { keys: pickParts(map.keys, keys) },
});
