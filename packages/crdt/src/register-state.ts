import { type CausalChange, contextOver, isKnownTo, NO_CONTEXT, sameContext } from "./causal-context.js";
import { type ChangeId, compareChangeIds } from "./change-id.js";
import { DuplicateChangeError } from "./duplicate-change-error.js";
import { isUnseen, type Seen } from "./ruv.js";
import { sameBytes, type ValueBytes } from "./value.js";

/** One write to a register, with its causal context. A version without a value is a removal. */
export interface Version extends CausalChange {
  readonly value: ValueBytes | undefined;
}

/**
 * A last-writer-wins register. It stores the latest write, which is visible, and the concurrent writes that lost. A new
 * write that has seen all of these versions replaces them.
 */
export interface RegisterState extends Version {
  /** The concurrent writes that lost, newest first. */
  readonly siblings: readonly Version[];
}

const NO_SIBLINGS: readonly Version[] = [];

/**
 * Returns the state after a writer that has seen all of `before` writes `value`, or removes the value if it is
 * `undefined`.
 */
export const writtenRegister = (
  before: RegisterState | undefined,
  changeId: ChangeId,
  value: ValueBytes | undefined,
): RegisterState => {
  const context = before ? contextOver(versionsOf(before), changeId.server) : NO_CONTEXT;
  return { changeId, value, context, siblings: NO_SIBLINGS };
};

/**
 * Returns the state after a write that removes the value `gone` from the register and keeps its other concurrent
 * values. Without `gone`, the write stores the visible value again under a new change ID. If `gone` is omitted and the
 * register has differing concurrent values, `state` is returned unchanged, because the write could replace those
 * values.
 *
 * @internal
 */
export const settledRegister = (
  state: RegisterState,
  gone: ValueBytes | undefined,
  changeId: ChangeId,
): RegisterState => {
  const versions = versionsOf(state);
  const left = versions.filter(({ value }) => value && !sameValue(value, gone));
  if (gone === undefined && left.some(({ value }) => !sameValue(value, left[0]?.value))) return state;
  // Prefer to rewrite this server's own version, because any new write by this server implicitly replaces that version.
  const next = left.find((version) => version.changeId.server === changeId.server) ?? left[0];
  return writtenBeside(
    state,
    left.filter((version) => version !== next),
    changeId,
    next?.value,
  );
};

/**
 * Returns the state after a write that replaces all versions of `state` except `others`.
 *
 * @internal
 */
export const writtenBeside = (
  state: RegisterState,
  others: readonly Version[],
  changeId: ChangeId,
  value: ValueBytes | undefined,
): RegisterState => {
  const seen = versionsOf(state).filter((version) => !others.includes(version));
  return registerOf([{ changeId, value, context: contextOver(seen, changeId.server) }, ...others]);
};

/**
 * Returns all concurrent versions of a register, newest first.
 *
 * @internal
 */
export const versionsOf = (state: RegisterState): readonly Version[] =>
  state.siblings.length === 0 ? [state] : [state, ...state.siblings];

/** Returns the values of all concurrent versions of a register, newest first. */
export const valuesIn = (state: RegisterState | undefined): readonly ValueBytes[] => {
  const values: ValueBytes[] = [];
  if (state) for (const { value } of versionsOf(state)) if (value) values.push(value);
  return values;
};

/**
 * Builds a register from concurrent versions, which must be sorted newest first.
 *
 * @internal
 */
export const registerOf = (versions: readonly [Version, ...Version[]]): RegisterState => {
  const { changeId, value, context } = versions[0];
  return { changeId, value, context, siblings: versions.length === 1 ? NO_SIBLINGS : versions.slice(1).map(plain) };
};

/**
 * Copies a version without its `siblings` property, which is present if the version was the newest in another register
 * state.
 */
const plain = ({ changeId, value, context }: Version): Version => ({ changeId, value, context });

/**
 * Merges two registers, keeping only the versions that no other version supersedes. The latest version is visible. This
 * is a semilattice join, because the happened-before relation is transitive.
 *
 * @throws DuplicateChangeError if one change ID has two values, which means that two replicas share a server UUID.
 */
export const mergeRegisters = (local: RegisterState, incoming: RegisterState): RegisterState => {
  if (local.siblings.length === 0 && incoming.siblings.length === 0) return mergeSingles(local, incoming);
  const ours = versionsOf(local);
  const merged = [...ours];
  for (const theirs of versionsOf(incoming)) {
    const same = ours.find(({ changeId }) => compareChangeIds(changeId, theirs.changeId) === 0);
    if (same) expectSame(same, theirs);
    else merged.push(theirs);
  }
  const left = merged.filter(
    (version) => !merged.some((other) => other !== version && isKnownTo(other, version.changeId)),
  );
  if (left.length === ours.length && left.every((version, index) => version === ours[index])) return local;
  left.sort((one, other) => compareChangeIds(other.changeId, one.changeId));
  return registerOf(left as [Version, ...Version[]]);
};

/**
 * Keeps the versions that `keep` accepts. Returns `state` itself if it accepts all, and `undefined` if it accepts none.
 */
export const filteredRegister = (
  state: RegisterState,
  keep: (version: Version) => boolean,
): RegisterState | undefined => {
  const versions = versionsOf(state);
  const left = versions.filter(keep);
  if (left.length === versions.length) return state;
  return left.length === 0 ? undefined : registerOf(left as [Version, ...Version[]]);
};

/**
 * Returns the whole register if any of its versions is new to the consumer. The other versions are needed too, because
 * the new version may have lost to a removal that the consumer has already purged.
 */
export const unseenRegister = (state: RegisterState, seen: Seen): RegisterState | undefined =>
  isUnseen(state.changeId, seen) || state.siblings.some(({ changeId }) => isUnseen(changeId, seen)) ? state : undefined;

const mergeSingles = (local: RegisterState, incoming: RegisterState): RegisterState => {
  const order = compareChangeIds(local.changeId, incoming.changeId);
  if (order === 0) {
    expectSame(local, incoming);
    return local;
  }
  if (order > 0) return isKnownTo(local, incoming.changeId) ? local : registerOf([local, incoming]);
  return isKnownTo(incoming, local.changeId) ? incoming : registerOf([incoming, local]);
};

const expectSame = (left: Version, right: Version): void => {
  if (sameValue(left.value, right.value) && sameContext(left.context, right.context)) return;
  throw new DuplicateChangeError(left.changeId);
};

/**
 * Returns whether two encoded values are equal or are both absent.
 *
 * @internal
 */
export const sameValue = (left: ValueBytes | undefined, right: ValueBytes | undefined): boolean =>
  left === undefined || right === undefined ? left === right : sameBytes(left, right);
