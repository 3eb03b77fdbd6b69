import { isKnownTo } from "./causal-context.js";
import { compareChangeIds } from "./change-id.js";
import type { EntryState } from "./entry-state.js";
import { type AttributeFilter, filteredEntry } from "./filtered-attribute.js";
import { type RegisterState, registerOf, type Version, versionsOf } from "./register-state.js";
import type { ServerUuid } from "./uuid.js";

/**
 * Enforces the causal rules that partners validate in every register. A causal context lists only earlier changes by
 * other servers, and the versions are concurrent and sorted newest first. Returns `entry` itself if it meets the rules.
 *
 * Writes and merges preserve these rules. Copying versions between creations, or giving them new change IDs, may not.
 * The result depends only on `entry`, so all nodes that repair the same state agree.
 *
 * @internal
 */
export const wellFormedEntry = (entry: EntryState): EntryState => {
  const formed = hasOnlySimpleRegisters(entry) ? entry : filteredEntry(entry, WELL_FORMED);
  if (formed.kind === "live") return formed;
  const deletion = wellFormedRegister(formed.deletion);
  return deletion === formed.deletion ? formed : { ...formed, deletion };
};

/** Returns whether each register has one valid version. This is a fast path for most entries. */
const hasOnlySimpleRegisters = ({ attributes }: EntryState): boolean => {
  for (const { register, set, map, counter, named } of attributes.values()) {
    // The general code also drops empty states.
    const isEmpty = set ? set.elements.size === 0 : counter ? counter.totals.size === 0 : register === undefined;
    if (map || isEmpty || (set && counter) || named?.size === 0 || (register && !isSimple(register))) return false;
    if (named) for (const one of named.values()) if (!isSimple(one)) return false;
  }
  return true;
};

const isSimple = (register: RegisterState): boolean =>
  register.siblings.length === 0 && (register.context.size === 0 || hasValidContext(register));

const wellFormedRegister = (register: RegisterState): RegisterState => {
  if (isSimple(register)) return register;
  const versions = versionsOf(register);
  const concurrent = versions
    .map(withValidContext)
    .sort((left, right) => compareChangeIds(right.changeId, left.changeId))
    .filter(({ changeId }, at, sorted) => !sorted.slice(0, at).some((later) => isKnownTo(later, changeId)));
  const isUnchanged = versions.every((version, at) => version === concurrent[at]);
  return isUnchanged ? register : registerOf(concurrent as [Version, ...Version[]]);
};

const WELL_FORMED: AttributeFilter = { register: wellFormedRegister, element: (element) => element, total: () => true };

const hasValidContext = ({ changeId, context }: Version): boolean => {
  if (context.size === 0) return true;
  for (const [server, ts] of context) if (server === changeId.server || ts >= changeId.ts) return false;
  return true;
};

/** Limits a causal context to the changes before the version, so that the version still supersedes those changes. */
const withValidContext = (version: Version): Version => {
  if (hasValidContext(version)) return version;
  const { changeId, value } = version;
  const context = new Map<ServerUuid, number>();
  for (const [server, ts] of version.context)
    if (server !== changeId.server && changeId.ts > 0) context.set(server, Math.min(ts, changeId.ts - 1));
  return { changeId, value, context };
};
