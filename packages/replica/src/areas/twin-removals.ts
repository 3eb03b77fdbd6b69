import {
  type AttributeState,
  type ChangeId,
  compareChangeIds,
  type EntryState,
  mergeRegisters,
  type RegisterState,
  sameValue,
  valuesIn,
  versionsOf,
  writtenRegister,
} from "@concordat/crdt";
import { isConfined } from "../batch/resent-note.js";
import { hasOtherTypes } from "../merge-type/visible-state.js";

export interface RemovalChanges {
  /** Returns a change ID of a server that has written no value, so that the change replaces nothing. */
  readonly anonymousChange: () => ChangeId;
  /** Returns a later change ID. */
  readonly ownChange: () => ChangeId;
}

type FindRegister = (state: AttributeState) => RegisterState | undefined;

/**
 * Copies into `twin` the removals that other twins have made concurrently with its register values and map keys. As
 * within one creation, the later write then wins, and the other is listed as a conflict. A value that two nodes have
 * written for the same transaction would otherwise survive its removal silently.
 *
 * @param kept the attributes to leave unchanged.
 */
export const withConcurrentRemovals = (
  twin: EntryState,
  twins: readonly EntryState[],
  kept: readonly string[],
  changes: RemovalChanges,
): EntryState => {
  const others = twins.filter(({ createdAt }) => compareChangeIds(createdAt, twin.createdAt) !== 0);
  const attributes = new Map(twin.attributes);
  for (const [name, state] of twin.attributes) {
    if (kept.includes(name)) continue;
    const contest = (find: FindRegister): RegisterState | undefined => {
      const register = find(state);
      if (!register || versionsOf(register).some(({ value }) => value === undefined)) return undefined;
      const removals = others.flatMap((other) => findRemoval(other, name, find) ?? []);
      const isLater = removals.some(({ removedAt }) => removedAt.ts > register.changeId.ts);
      // A writer that knows an older twin stores its values there, so this value's writer has not seen that twin.
      const isUnseen = removals.some(({ createdAt }) => compareChangeIds(createdAt, twin.createdAt) < 0);
      const isListed = register.siblings.some(({ value }) => !sameValue(value, register.value));
      return isLater || (isUnseen && !isListed) ? addRemoval(register, isLater, changes) : undefined;
    };
    const register = contest((one) => (hasOtherTypes(one, "register") ? undefined : one.register));
    if (register) attributes.set(name, { ...state, register });
    const keys = [...(state.map?.keys.keys() ?? [])].flatMap((key) => {
      const contested = contest(({ map }) => map?.keys.get(key));
      return contested ? [[key, contested] as const] : [];
    });
    if (state.map && keys.length > 0)
      attributes.set(name, { ...state, map: { keys: new Map([...state.map.keys, ...keys]) } });
  }
  return [...attributes].some(([name, state]) => state !== twin.attributes.get(name)) ? { ...twin, attributes } : twin;
};

/** Returns a user's removal of a register value or map key, together with the creation in which it was made. */
const findRemoval = (
  twin: EntryState,
  name: string,
  find: FindRegister,
): Readonly<Record<"createdAt" | "removedAt", ChangeId>> | undefined => {
  const { attributes, createdAt } = twin;
  const register = find(attributes.get(name) ?? {});
  if (!register || valuesIn(register).length > 0) return undefined;
  const removedAt = register.changeId;
  return removedAt.ts > createdAt.ts && !isConfined(twin, removedAt) ? { createdAt, removedAt } : undefined;
};

/** The removal needs a new change ID in order to replicate. If the value should win, it is therefore written again. */
const addRemoval = (register: RegisterState, removalWins: boolean, changes: RemovalChanges): RegisterState => {
  const removal = writtenRegister(undefined, changes.anonymousChange(), undefined);
  const values = removalWins ? register : writtenRegister(register, changes.ownChange(), register.value);
  return mergeRegisters(values, removal);
};
