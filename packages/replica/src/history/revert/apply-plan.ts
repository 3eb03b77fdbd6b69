import {
  type AttributeState,
  type ChangeId,
  COUNTED,
  deletedEntry,
  type ElementKey,
  type EntryState,
  type LiveEntry,
} from "@concordat/crdt";
import { visibleCopy } from "../../batch/write-attribute.js";
import type { DeclaredMerges } from "../../database/constraint-index.js";
import { carriedCounts } from "../../merge-type/client-counts.js";
import {
  changeElements,
  withPlainValue,
  writeCounts,
  writeKey,
  writeNamed,
} from "../../merge-type/merge-type-writes.js";
import { countedOnce } from "../../transaction/entry-transaction.js";
import type { HeldContent } from "../record/fields.js";
import type { EntryPlan } from "./plan-entry.js";

/**
 * Returns the state of an entry after a plan that does not keep it. Values are written as they were stored, without the
 * transforms of the schema, which have already been applied to them.
 *
 * @throws ReplicaError `invalid_change` or `unknown_merge_kind`.
 */
export const plannedState = (
  plan: EntryPlan,
  content: HeldContent,
  changeId: ChangeId,
  merges: DeclaredMerges,
): EntryState => {
  const { visible } = content;
  if (plan.action === "delete") return deletedEntry(visible, changeId);
  const changed = withFields(content.attributes, plan, changeId);
  const entry =
    visible.kind === "live"
      ? { ...visible, attributes: changed }
      : returnedEntry(visible, changed, plan, changeId, merges);
  const attributes = new Map(entry.attributes);
  for (const [name, totals] of plan.counts) {
    const state = writeCounts(attributes.get(name), totals, changeId);
    if (state) attributes.set(name, state);
  }
  return { ...entry, attributes };
};

const withFields = (
  before: HeldContent["attributes"],
  { fields }: EntryPlan,
  changeId: ChangeId,
): Map<string, AttributeState> => {
  const attributes = new Map(before);
  const sets = new Map<string, { readonly add: ElementKey[]; readonly remove: ElementKey[] }>();
  for (const { attribute, type, part, value, isDifferent } of fields) {
    if (!isDifferent) continue;
    const state = attributes.get(attribute) ?? {};
    if (type === "register") attributes.set(attribute, withPlainValue(state, value, changeId));
    else if (type === "map") attributes.set(attribute, writeKey(state, part, value, changeId));
    else {
      const elements = sets.get(attribute) ?? { add: [], remove: [] };
      elements[value ? "add" : "remove"].push(part as ElementKey);
      sets.set(attribute, elements);
    }
  }
  for (const [attribute, { add, remove }] of sets) {
    const state = changeElements(attributes.get(attribute), remove, add, changeId);
    if (state) attributes.set(attribute, state);
  }
  return attributes;
};

/** Creates a deleted entry again. Two nodes that do so at once create one entry, whose counters count once. */
const returnedEntry = (
  { uuid }: EntryState,
  values: ReadonlyMap<string, AttributeState>,
  { types }: EntryPlan,
  changeId: ChangeId,
  declared: DeclaredMerges,
): LiveEntry => {
  const merges = new Map(declared);
  for (const [name, type] of types) if (type !== "register" && type !== "custom") merges.set(name, type);
  const copy = visibleCopy(values, changeId, merges);
  const entry = countedOnce(
    { kind: "live", uuid, createdAt: changeId, conflictOf: undefined, attributes: copy },
    changeId,
    true,
  );
  const attributes = new Map(entry.attributes);
  for (const [name, state] of entry.attributes) {
    const counts = state.counter && carriedCounts(values.get(name) ?? {}, changeId);
    if (counts) attributes.set(name, writeNamed(state, COUNTED, counts, changeId));
  }
  return { ...entry, attributes };
};
