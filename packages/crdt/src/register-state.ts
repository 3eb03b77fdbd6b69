import { type CausalChange, contextOver, isKnownTo, sameContext } from "./causal-context.js";
import { type ChangeId, compareChangeIds } from "./change-id.js";
import { DuplicateChangeError } from "./duplicate-change-error.js";
import { isUnseen, type Seen } from "./ruv.js";
import { sameBytes, type ValueBytes } from "./value.js";

/** One write and its causal context. Without a value, the write removed the previous one. */
export interface Version extends CausalChange {
  readonly value: ValueBytes | undefined;
}

/**
 * The latest write, which is visible, and its concurrent writes, which lost. A write that has seen them replaces them.
 */
export interface RegisterState extends Version {
  /** Newest first. */
  readonly siblings: readonly Version[];
}

const NO_SIBLINGS: readonly Version[] = [];

/** The state after writing `value`, or removing it, by a writer that has seen all of `before`. */
export const writtenRegister = (
  before: RegisterState | undefined,
  changeId: ChangeId,
  value: ValueBytes | undefined,
): RegisterState => {
  const context = contextOver(before ? versionsOf(before) : [], changeId.server);
  return { changeId, value, context, siblings: NO_SIBLINGS };
};

/**
 * The state after a write that leaves all versions but those with the value `gone`; without one, after a write of the
 * value that shows. Returns `state` itself if other values wait beside that one: a write could replace them.
 */
export const settledRegister = (
  state: RegisterState,
  gone: ValueBytes | undefined,
  changeId: ChangeId,
): RegisterState => {
  const versions = versionsOf(state);
  const left = versions.filter(({ value }) => value && !sameValue(value, gone));
  if (gone === undefined && left.some(({ value }) => !sameValue(value, left[0]?.value))) return state;
  // A server's next version replaces its last one.
  const next = left.find((version) => version.changeId.server === changeId.server) ?? left[0];
  return writtenBeside(
    state,
    left.filter((version) => version !== next),
    changeId,
    next?.value,
  );
};

/** The state after a write that replaces all versions of `state` but `others`. */
export const writtenBeside = (
  state: RegisterState,
  others: readonly Version[],
  changeId: ChangeId,
  value: ValueBytes | undefined,
): RegisterState => {
  const seen = versionsOf(state).filter((version) => !others.includes(version));
  return registerOf([{ changeId, value, context: contextOver(seen, changeId.server) }, ...others]);
};

/** Newest first. */
export const versionsOf = (state: RegisterState): readonly Version[] =>
  state.siblings.length === 0 ? [state] : [state, ...state.siblings];

/** Newest first. */
export const valuesIn = (state: RegisterState | undefined): readonly ValueBytes[] =>
  state ? versionsOf(state).flatMap(({ value }) => value ?? []) : [];

/** Expects concurrent versions, newest first. */
export const registerOf = ([newest, ...siblings]: readonly [Version, ...Version[]]): RegisterState => ({
  ...plain(newest),
  siblings: siblings.length === 0 ? NO_SIBLINGS : siblings.map(plain),
});

/** Drops the siblings of a version that was the newest of another state. */
const plain = ({ changeId, value, context }: Version): Version => ({ changeId, value, context });

/**
 * Keeps, of both states, the versions that no other one had seen, and shows the latest. A join, because having seen a
 * change is transitive.
 *
 * @throws DuplicateChangeError if one change id has two values: two replicas share a server uuid.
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

/** The versions that `keep` accepts: `state` itself if all, `undefined` if none. */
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
 * Returns the whole state if any version is unseen: a consumer that lacks one may have purged the mark that beat it.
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

export const sameValue = (left: ValueBytes | undefined, right: ValueBytes | undefined): boolean =>
  left === undefined || right === undefined ? left === right : sameBytes(left, right);
