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
import { ruledAttribute } from "../constraint/constraints.js";
import { uniqueValuesOf } from "../constraint/ruled-values.js";
import { readUniqueRows } from "../constraint/unique-index.js";
import type { Database } from "../database/database.js";

/**
 * Makes sure that the entries in `into` keep their unique values when another domain is merged into it. The earliest
 * claim wins, so the contested values in `states` are rewritten at `changeId`, or just after their entry's newest
 * change. See ./README.md.
 */
export const withLaterUniqueValues = async (
  states: readonly EntryState[],
  into: Database,
  changeId: ChangeId,
): Promise<readonly EntryState[]> => {
  const { constraints } = into.index;
  if (constraints.claimed.length === 0) return states;
  const claims = states.map((state) => uniqueValuesOf(state, into.index));
  const held = await readUniqueRows(into.store, [...new Set(claims.flatMap((one) => [...one.keys()]))]);
  return states.map((state, index) => {
    // Do not rewrite a value that this entry already claims in `into`, because the next claimant would then win the
    // value.
    const isContested = (claimants: ReadonlyMap<Uuid, unknown> = new Map()): boolean =>
      claimants.size > 0 && !claimants.has(state.uuid);
    const contested = [...(claims[index] ?? [])].filter(([key]) => isContested(held.get(key)));
    const ts = Math.max(changeId.ts, newestChangeOfEntry(state).ts + 1);
    return contested.reduce(
      (after, [, { attribute, bytes }]) =>
        writtenAgain(after, ruledAttribute(attribute, constraints).name, bytes, { ...changeId, ts }),
      state,
    );
  });
};

/**
 * Rewrites an attribute's register, or the element `bytes` of its set. A composite key has the time of its latest part,
 * so one rewritten part is enough. A default that is not stored cannot be rewritten.
 */
const writtenAgain = (state: EntryState, attribute: string, bytes: ValueBytes, changeId: ChangeId): EntryState => {
  const before = state.attributes.get(attribute) ?? {};
  const { register, set } = before;
  const withAttribute = (after: AttributeState): EntryState => ({
    ...state,
    attributes: new Map(state.attributes).set(attribute, after),
  });
  const [kind, key] = [visibleKind(before), elementKey(bytes)];
  if (kind === "set" && set?.elements.get(key)?.present)
    return withAttribute({ ...before, set: { elements: new Map(set.elements).set(key, { changeId, present: true }) } });
  // Several constraints can apply to one attribute, which is rewritten only once.
  if (kind !== "register" || !register?.value || register.changeId.ts === changeId.ts) return state;
  return withAttribute({ ...before, register: rewrittenRegister(register, changeId, register.value) });
};

/** Rewrites only the winning version of a register, so that the losing versions remain as conflicts. */
const rewrittenRegister = (before: RegisterState, changeId: ChangeId, bytes: ValueBytes): RegisterState =>
  mergeRegisters(before, writtenRegister(registerOf([before]), changeId, bytes));
