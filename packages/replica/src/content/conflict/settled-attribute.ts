import {
  type AttributeState,
  type ChangeId,
  type EntryState,
  elementKey,
  settledRegister,
  type Value,
  type ValueBytes,
  visibleKind,
} from "@concordat/crdt";
import { encodeValue, readValue } from "@concordat/protocol";
import type { DeclaredMerge, DeclaredMerges } from "../../database/constraint-index.js";
import { shownValues } from "../../schema/constraint/ruled-values.js";
import { hasOtherKinds, STANDING, type Standing, shownState, standingsOf } from "../../schema/kind/shown-state.js";
import { withElements, withWhole, writeNamed } from "../write/kind-writes.js";

/**
 * `entry` with `state` in `attribute`. What it shows there as before has stood since then, also where `state` has it at
 * `changeId`. Pure.
 *
 * @param isAccepted whether references there stay, though their targets are gone.
 */
export const withSettled = (
  entry: EntryState,
  attribute: string,
  state: AttributeState,
  changeId: ChangeId,
  merges: DeclaredMerges,
  isAccepted = false,
): EntryState => {
  if (state === entry.attributes.get(attribute)) return entry;
  const attributes = new Map(entry.attributes).set(attribute, state);
  const shownBy = (one: EntryState) =>
    new Map(shownValues(one, [attribute], merges).map((value) => [elementKey(value.bytes), value]));
  const [before, after] = [shownBy(entry), shownBy({ ...entry, attributes })];
  const standings = new Map<string, Standing>();
  for (const one of standingsOf(state)) if (after.has(keyOf(one[0]))) standings.set(keyOf(one[0]), one);
  for (const [key, { bytes, changeId: written }] of after) {
    const since = written.ts === changeId.ts && before.get(key)?.changeId;
    if (since) standings.set(key, [readValue(bytes), changeId.ts, since.ts, since.server, isAccepted]);
  }
  if (standings.size > 0) {
    const noted = encodeValue([...standings.values()] as unknown as Value);
    attributes.set(attribute, writeNamed(state, STANDING, noted, changeId));
  }
  return { ...entry, attributes };
};

const keyOf = (value: Value): string => elementKey(encodeValue(value));

/**
 * Writes a value again, or removes it. Others that had lost to it stay: they are conflicts of their own. Written again,
 * it becomes a conflict with a removal elsewhere that had not seen this decision. Pure.
 */
export const settledValue = (
  state: AttributeState,
  bytes: ValueBytes,
  isKept: boolean,
  changeId: ChangeId,
  declared: DeclaredMerge,
): AttributeState => {
  if (visibleKind(shownState(state, declared)) === "set")
    return withElements(state, [elementKey(bytes)], { changeId, present: isKept });
  if (state.register && !hasOtherKinds(state, "register"))
    return { ...state, register: settledRegister(state.register, isKept ? undefined : bytes, changeId) };
  return withWhole(state, isKept ? bytes : undefined, changeId);
};
