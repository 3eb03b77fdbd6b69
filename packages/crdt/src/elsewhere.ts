import { NO_CONTEXT } from "./causal-context.js";
import type { EntryState, Tombstone } from "./entry-state.js";
import { filteredRegister, mergeRegisters, registerOf } from "./register-state.js";
import type { ServerUuid } from "./uuid.js";

/**
 * The placeholder server UUID for local deletions. A site (a partial replica) uses such a deletion to hide an entry
 * that has moved out of its areas. No real server has this UUID, and these deletions are never replicated. See
 * packages/replica/src/replication/site/README.md.
 *
 * @internal
 */
export const ELSEWHERE = "00000000-0000-0000-0000-000000000000" as ServerUuid;

/**
 * The timestamp of the local deletion that hides an entry whose content may not have reached a full node yet. Such a
 * deletion is older than every change, and is never purged.
 *
 * @internal
 */
export const HANDING_OVER_MICROS = 1;

/**
 * Returns whether a site has hidden `entry` because the entry has left the site's areas.
 *
 * @internal
 */
export const isElsewhere = (entry: EntryState): boolean =>
  entry.kind === "tombstone" && (entry.deletion.siblings.at(-1) ?? entry.deletion).changeId.server === ELSEWHERE;

/**
 * Hides `entry` by adding a local deletion. All of its content is kept.
 *
 * @internal
 */
export const asElsewhere = (entry: EntryState, ts = HANDING_OVER_MICROS): Tombstone => {
  const hiding = registerOf([{ changeId: { ts, server: ELSEWHERE }, value: undefined, context: NO_CONTEXT }]);
  const deletion = entry.kind === "tombstone" ? mergeRegisters(entry.deletion, hiding) : hiding;
  return { ...entry, kind: "tombstone", deletion };
};

/**
 * Reverses `asElsewhere`. Returns `entry` itself if it is not hidden.
 *
 * @internal
 */
export const withoutElsewhere = (entry: EntryState): EntryState => {
  if (entry.kind === "live" || !isElsewhere(entry)) return entry;
  const { deletion: all, ...others } = entry;
  const deletion = filteredRegister(all, ({ changeId }) => changeId.server !== ELSEWHERE);
  return deletion ? { ...others, deletion } : { ...others, kind: "live" };
};
