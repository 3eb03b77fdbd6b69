import {
  type AttributeState,
  type ChangeId,
  type MergeKind,
  type ShownNamed,
  shownNamed,
  type ValueBytes,
  visibleKind,
} from "@concordat/crdt";
import { ReplicaError } from "../../api/replica-error.js";
import type { DeclaredMerge, DeclaredMerges } from "../../database/constraint-index.js";
import { shownState } from "../../schema/kind/shown-state.js";
import { encodedValue, joinedValue, visibleValue } from "../../schema/kind/visible-value.js";
import { writeNamed } from "./kind-writes.js";
import { replacedAttribute } from "./write-attribute.js";

/**
 * Copies what `attributes` show into a new entry, as if the change `changeId` had written all of it.
 *
 * @throws ReplicaError `unknown_merge_kind`, as `oneValue` does.
 */
export const visibleCopy = (
  attributes: ReadonlyMap<string, AttributeState>,
  changeId: ChangeId,
  merges: DeclaredMerges,
): Map<string, AttributeState> => {
  const copies = new Map<string, AttributeState>();
  for (const [name, stored] of attributes) {
    const state = shownState(stored, merges.get(name));
    const [named, value] = [shownNamed(state), visibleValue(state, undefined)];
    if (named === undefined && value === undefined) continue;
    const copy = named
      ? writeNamed(undefined, named.kind, oneValue(name, named, merges.get(name)), changeId)
      : replacedAttribute(undefined, value, { changeId, merge: visibleKind(state) as MergeKind });
    if (copy) copies.set(name, copy);
  }
  return copies;
};

/**
 * Reduces the versions in an attribute of a program's own kind to one value. Several can be joined only if the schema
 * has the kind.
 *
 * @throws ReplicaError `unknown_merge_kind`.
 */
const oneValue = (attribute: string, { kind, values }: ShownNamed, known: DeclaredMerge): ValueBytes => {
  const [value, ...others] = values;
  if (others.length === 0) return value;
  if (typeof known === "object" && known.name === kind) return encodedValue(known, joinedValue(known, values));
  throw new ReplicaError(
    "unknown_merge_kind",
    `attribute ${JSON.stringify(attribute)} holds ${values.length} values of the merge kind ${kind}, which is not known here, so that they cannot be joined into one: settle the conflict where it is known, or keep the winner`,
  );
};
