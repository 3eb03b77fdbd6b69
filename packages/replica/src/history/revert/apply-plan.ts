import type { AttributeState, ChangeId, ElementKey, LiveEntry } from "@concordat/crdt";
import { withRemovalStamp } from "../../batch/removal-stamp.js";
import {
  changeElements,
  type KeyWrite,
  withKeys,
  withPlainValue,
  writeCounts,
} from "../../merge-type/merge-type-writes.js";
import type { EntryPlan } from "./plan-entry.js";

/**
 * Returns a live entry with the plan's fields and counter changes applied. Values are written as they were stored,
 * without the schema's transforms, which have already been applied to them.
 *
 * @throws ReplicaError `invalid_change`.
 */
export const plannedState = (plan: EntryPlan, entry: LiveEntry, changeId: ChangeId): LiveEntry => {
  const attributes = withFields(entry.attributes, plan, changeId);
  for (const [name, totals] of plan.counts) {
    const state = writeCounts(attributes.get(name), totals, changeId);
    if (state) attributes.set(name, state);
  }
  return withRemovalStamp(entry, { ...entry, attributes }, changeId);
};

const withFields = (
  before: LiveEntry["attributes"],
  { fields }: EntryPlan,
  changeId: ChangeId,
): Map<string, AttributeState> => {
  const attributes = new Map(before);
  const sets = new Map<string, { readonly add: ElementKey[]; readonly remove: ElementKey[] }>();
  const maps = new Map<string, KeyWrite[]>();
  for (const { attribute, type, part, value, isDifferent } of fields) {
    if (!isDifferent) continue;
    const state = attributes.get(attribute) ?? {};
    if (type === "register") attributes.set(attribute, withPlainValue(state, value, changeId));
    else if (type === "map") {
      const writes = maps.get(attribute) ?? [];
      writes.push({ key: part, value, changeId });
      maps.set(attribute, writes);
    } else {
      const elements = sets.get(attribute) ?? { add: [], remove: [] };
      elements[value ? "add" : "remove"].push(part as ElementKey);
      sets.set(attribute, elements);
    }
  }
  for (const [attribute, writes] of maps) attributes.set(attribute, withKeys(attributes.get(attribute) ?? {}, writes));
  for (const [attribute, { add, remove }] of sets) {
    const state = changeElements(attributes.get(attribute), remove, add, changeId);
    if (state) attributes.set(attribute, state);
  }
  return attributes;
};
