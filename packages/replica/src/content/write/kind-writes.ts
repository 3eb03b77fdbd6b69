import {
  type AttributeState,
  type ChangeId,
  causalChangesOfAttribute,
  contextOver,
  countedTotal,
  counterValue,
  type ElementKey,
  mergeRegisters,
  type NamedKind,
  type RegisterState,
  registerOf,
  type SetElement,
  sameValue,
  type Value,
  type ValueBytes,
  writtenRegister,
} from "@concordat/crdt";
import { encodeValue } from "@concordat/protocol";
import type { ClientCount } from "../../api/entry.js";
import { ReplicaError } from "../../api/replica-error.js";
import { COUNTED, newInCount, settledCounts } from "../../schema/kind/client-counts.js";
import { hasOtherKinds, JOINT, shownState } from "../../schema/kind/shown-state.js";

/**
 * Writes a plain value that replaces all that the attribute holds, of any kind, or removes it. Beside other kinds, a
 * note says so to every node, and what a counter had then. Model, section 2.
 */
export const withWhole = (state: AttributeState, value: ValueBytes | undefined, changeId: ChangeId): AttributeState => {
  const after = { ...state, register: writtenOver(state, value, changeId) };
  if (!hasOtherKinds(state, "register")) return after;
  const note = writtenOver(state, encodeValue([changeId.ts, sumOf(state)]), changeId);
  const noted = { ...after, named: new Map(state.named).set(JOINT, note) };
  const counts = settledCounts(state, changeId);
  return counts ? writeNamed(noted, COUNTED, counts, changeId) : noted;
};

/** Beside a note, no purge takes what removes a value of `state`, so that a default of another creation stays away. */
export const withKeptMarks = (state: AttributeState, changeId: ChangeId): AttributeState =>
  state.named ? state : writeNamed(state, JOINT, encodeValue([changeId.ts, 0]), changeId);

/** A register whose writer has seen all of `state`, of any kind. */
export const writtenOver = (state: AttributeState, value: ValueBytes | undefined, changeId: ChangeId): RegisterState =>
  registerOf([{ changeId, value, context: contextOver(causalChangesOfAttribute(state), changeId.server) }]);

/** Writes elements, whatever they had. */
export const withElements = (state: AttributeState, keys: readonly ElementKey[], to: SetElement): AttributeState => {
  const elements = new Map(state.set?.elements);
  for (const key of keys) elements.set(key, to);
  return { ...state, set: { elements } };
};

/** Removes, then adds: an element in both lists stays. */
export const changeElements = (
  state: AttributeState | undefined,
  remove: readonly ElementKey[],
  add: readonly ElementKey[],
  changeId: ChangeId,
): AttributeState | undefined => {
  const stored: ReadonlyMap<ElementKey, SetElement> = state?.set?.elements ?? new Map();
  const shown = shownElements(state);
  const after = new Map(stored);
  const adding = new Set(add);
  const isPresent = (key: ElementKey): boolean => stored.get(key)?.present === true;
  for (const key of remove)
    if (!adding.has(key) && (shown.get(key)?.present || isPresent(key))) after.set(key, { changeId, present: false });
  // An element that shows as part of a plain value is written as well: somebody may replace that value meanwhile.
  for (const key of adding)
    if (!shown.get(key)?.present || !isPresent(key)) after.set(key, { changeId, present: true });
  const changed = after.size !== stored.size || [...after].some(([key, element]) => stored.get(key) !== element);
  return changed ? { ...state, set: { elements: after } } : state;
};

export const writeKeys = (
  state: AttributeState | undefined,
  remove: readonly string[],
  set: Readonly<Record<string, Value>>,
  changeId: ChangeId,
): AttributeState | undefined => {
  let after = state;
  for (const key of remove)
    if (!Object.hasOwn(set, key) && shownKeys(after).get(key)?.value) after = writeKey(after, key, undefined, changeId);
  for (const [key, value] of Object.entries(set)) {
    const bytes = encodeValue(value);
    const isThere = [shownKeys(state), state?.map?.keys].every((keys) => sameValue(keys?.get(key)?.value, bytes));
    if (!isThere) after = writeKey(after, key, bytes, changeId);
  }
  return after;
};

/** Writes one key, whatever it had. */
export const writeKey = (
  state: AttributeState | undefined,
  key: string,
  value: ValueBytes | undefined,
  changeId: ChangeId,
): AttributeState => {
  const [shown, stored] = [shownKeys(state).get(key), state?.map?.keys.get(key)];
  const before = shown && stored && shown !== stored ? mergeRegisters(shown, stored) : (shown ?? stored);
  const keys = new Map(state?.map?.keys).set(key, writtenRegister(before, changeId, value));
  return { ...state, map: { keys } };
};

/** Changes only this server's own total; by 0, too, which gives the counter the time of `changeId`. */
export const withCounted = (state: AttributeState | undefined, amount: number, changeId: ChangeId): AttributeState => {
  const { server, ts } = changeId;
  const sum = sumOf(shownState(state ?? {}, "counter")) + amount;
  const total = countedTotal(state?.counter?.totals.get(server), amount, ts);
  if (![sum, total.increments, total.decrements].every(Number.isSafeInteger))
    throw new ReplicaError(
      "invalid_change",
      "The counter would exceed 2^53 - 1, the largest integer that can be represented exactly.",
    );
  return { ...state, counter: { totals: new Map(state?.counter?.totals).set(server, total) } };
};

export const addToCounter = (state: AttributeState | undefined, amount: number, changeId: ChangeId): AttributeState =>
  amount === 0 && state && shownState(state, "counter").counter ? state : withCounted(state, amount, changeId);

export const sumOf = ({ counter }: AttributeState): number => (counter ? counterValue(counter) : 0);

export const writeCount = (
  state: AttributeState | undefined,
  count: ClientCount,
  changeId: ChangeId,
): AttributeState | undefined => {
  const added = newInCount(state ?? {}, count, changeId);
  // The counter changes as well, or versions that do not know the note would show that.
  return added ? writeNamed(withCounted(state, added.amount, changeId), COUNTED, added.value, changeId) : state;
};

export const writeNamed = (
  state: AttributeState | undefined,
  kind: NamedKind,
  value: ValueBytes | undefined,
  changeId: ChangeId,
): AttributeState => ({
  ...state,
  named: new Map(state?.named).set(kind, writtenRegister(state?.named?.get(kind), changeId, value)),
});

export const presentElements = (state: AttributeState | undefined): ElementKey[] =>
  [...shownElements(state)].filter(([, { present }]) => present).map(([key]) => key);

const shownElements = (state: AttributeState | undefined): ReadonlyMap<ElementKey, SetElement> =>
  (state && shownState(state, "set").set?.elements) ?? new Map();

export const shownKeys = (state: AttributeState | undefined): ReadonlyMap<string, RegisterState> =>
  (state && shownState(state, "map").map?.keys) ?? new Map();
