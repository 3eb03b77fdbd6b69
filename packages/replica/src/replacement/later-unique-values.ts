import {
  type AttributeState,
  type ChangeId,
  type EntryState,
  elementKey,
  mergeRegisters,
  newestChangeOfEntry,
  type RegisterState,
  registerOf,
  type Uuid,
  type ValueBytes,
  visibleKind,
  writtenRegister,
} from "@concordat/crdt";
import type { Database } from "../database/database.js";
import { type ShownValue, uniqueValuesOf } from "../schema/constraint/ruled-values.js";
import { readUniqueRows } from "../schema/constraint/unique-index.js";

/**
 * Lets the entries of `into` keep their unique values: the earlier claim wins, so the contested values of `states`,
 * which come from another domain, are written anew at `changeId`, or after a later write. Model, section 6.
 */
export const withLaterUniqueValues = async (
  states: readonly EntryState[],
  into: Database,
  changeId: ChangeId,
): Promise<readonly EntryState[]> => {
  const { constraints } = into.index;
  if (constraints.unique.length === 0) return states;
  const claims = states.map((state) => uniqueValuesOf(state, into.index, constraints.unique));
  const held = await readUniqueRows(into.store, [...new Set(claims.flatMap((one) => [...one.keys()]))]);
  return states.map((state, index) => {
    // A value that this entry claims in `into` stays: written anew, it would pass to the next claimant.
    const isContested = (claimants: ReadonlyMap<Uuid, unknown> = new Map()): boolean =>
      claimants.size > 0 && !claimants.has(state.uuid);
    const contested = [...(claims[index] ?? [])].filter(([key]) => isContested(held.get(key)));
    const ts = Math.max(changeId.ts, newestChangeOfEntry(state).ts + 1);
    return contested.reduce((after, [, value]) => writtenAgain(after, value, { ...changeId, ts }), state);
  });
};

const writtenAgain = (state: EntryState, { attribute, bytes }: ShownValue, changeId: ChangeId): EntryState => {
  const before = state.attributes.get(attribute) as AttributeState;
  const after: AttributeState =
    visibleKind(before) === "set"
      ? {
          ...before,
          set: { elements: new Map(before.set?.elements).set(elementKey(bytes), { changeId, present: true }) },
        }
      : { ...before, register: shownAgain(before.register, changeId, bytes) };
  return { ...state, attributes: new Map(state.attributes).set(attribute, after) };
};

/** Replaces only the shown version; the others belong to the domain, and have lost to it. */
const shownAgain = (before: RegisterState | undefined, changeId: ChangeId, bytes: ValueBytes): RegisterState => {
  const written = writtenRegister(before && registerOf([before]), changeId, bytes);
  return before ? mergeRegisters(before, written) : written;
};
