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
import { uniqueValuesOf, type VisibleValue } from "../constraint/ruled-values.js";
import { readUniqueRows } from "../constraint/unique-index.js";
import type { Database } from "../database/database.js";

/**
 * Makes sure that the entries in `into` keep their unique values when another domain is merged into it. The earliest
 * claim wins, so the contested values in `states` are rewritten at `changeId`, or just after their entry's newest
 * change. See docs/internals/recovery.md.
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
    // Do not rewrite a value that this entry already claims in `into`, because the next claimant would then win the
    // value.
    const isContested = (claimants: ReadonlyMap<Uuid, unknown> = new Map()): boolean =>
      claimants.size > 0 && !claimants.has(state.uuid);
    const contested = [...(claims[index] ?? [])].filter(([key]) => isContested(held.get(key)));
    const ts = Math.max(changeId.ts, newestChangeOfEntry(state).ts + 1);
    return contested.reduce((after, [, value]) => writtenAgain(after, value, { ...changeId, ts }), state);
  });
};

const writtenAgain = (state: EntryState, { attribute, bytes }: VisibleValue, changeId: ChangeId): EntryState => {
  const before = state.attributes.get(attribute) as AttributeState;
  const after: AttributeState =
    visibleKind(before) === "set"
      ? {
          ...before,
          set: { elements: new Map(before.set?.elements).set(elementKey(bytes), { changeId, present: true }) },
        }
      : { ...before, register: rewrittenRegister(before.register, changeId, bytes) };
  return { ...state, attributes: new Map(state.attributes).set(attribute, after) };
};

/** Rewrites only the winning version of a register, so that the losing versions remain as conflicts. */
const rewrittenRegister = (before: RegisterState | undefined, changeId: ChangeId, bytes: ValueBytes): RegisterState => {
  const written = writtenRegister(before && registerOf([before]), changeId, bytes);
  return before ? mergeRegisters(before, written) : written;
};
