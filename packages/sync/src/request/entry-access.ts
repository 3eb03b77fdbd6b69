import type { Attributes, Entry, Transaction, Uuid } from "@concordat/replica";
import type { EntryOutline } from "@concordat/replica/internal";
import { KIND } from "@concordat/replica/portable";
import { deletedValuesOf, hasWritten } from "@concordat/replica/sync";
import type { CheckedGrant, Permission } from "./checked-grant.js";
import { type Layout, locate, partOf } from "./layout.js";

/** What a user may do with one entry. */
export interface EntryAccess {
  readonly mayRead: boolean;
  readonly mayWrite: boolean;
  /** Whether the user may write the entry only through grants with `where`. */
  readonly isRuled: boolean;
  /** The grants that cover the entry. */
  readonly grants: readonly CheckedGrant[];
}

/** The replica or the transaction in which an entry's ancestors are read. */
export type Ancestry = Transaction | { get(uuid: Uuid): Promise<Entry | undefined> };

const NO_ACCESS: EntryAccess = { mayRead: false, mayWrite: false, isRuled: false, grants: [] };

/**
 * Decides what a user's grants permit for one entry. This is the only check of single entries. `Family` chooses the
 * same entries for delivery.
 *
 * The result is a promise only if a grant with `where` has the entry's area and kind. The frequent callers await it
 * only in that case, so that a write without rules takes no further turn of the event loop.
 */
export const decideAccess = (
  all: readonly CheckedGrant[],
  layout: Layout,
  entry: Entry | EntryOutline | undefined,
  ancestry: Ancestry,
): EntryAccess | Promise<EntryAccess> => {
  const part = entry && partOf(entry.attributes, layout);
  if (!entry || !part) return NO_ACCESS;
  const [area, kind] = part;
  const grants = all.filter(({ kinds, reads, writes }) => kinds.has(kind) && (reads.has(area) || writes.has(area)));
  if (!grants.some(({ rules }) => rules)) return accessThrough(grants, area);
  const whole = "view" in entry ? entry.view() : entry;
  return findCovering(grants, layout, whole, ancestry).then((covering) => accessThrough(covering, area));
};

/** Returns an entry that this node does not have, so that the rights can judge its values. */
export const standInFor = ({ changeId }: Transaction, uuid: Uuid, attributes: Attributes): Entry => ({
  uuid,
  attributes,
  version: "",
  createdAt: changeId,
  modifiedAt: changeId,
  conflictOf: undefined,
  hidden: [],
  unread: {},
});

/** Returns a deleted entry with its last values. */
export const deletedEntryOf = async (transaction: Transaction, uuid: Uuid): Promise<Entry | undefined> => {
  const attributes = await deletedValuesOf(transaction, uuid);
  return attributes && standInFor(transaction, uuid, attributes);
};

/** Also reads deleted ancestors, which still decide about the entries that were deleted with them. */
export const withDeleted = (transaction: Transaction): Ancestry => ({
  get: async (uuid) => (await transaction.get(uuid)) ?? deletedEntryOf(transaction, uuid),
});

const accessThrough = (grants: readonly CheckedGrant[], area: string): EntryAccess => {
  const has = (permission: Permission): boolean => grants.some((grant) => grant[permission].has(area));
  const mayWrite = has("writes");
  const isRuled = mayWrite && !grants.some(({ rules, writes }) => !rules && writes.has(area));
  return { mayRead: has("reads"), mayWrite, isRuled, grants };
};

/** Walks up from an entry. A grant drops out at the first ancestor that is outside the area or the grant's kinds. */
const findCovering = async (
  grants: readonly CheckedGrant[],
  layout: Layout,
  start: Entry,
  ancestry: Ancestry,
): Promise<CheckedGrant[]> => {
  const covering = grants.filter(({ rules }) => !rules);
  const open = new Set(grants.filter(({ rules }) => rules));
  const visited = new Set<Uuid>();
  for (let entry = start; !visited.has(entry.uuid);) {
    visited.add(entry.uuid);
    const location = locate(entry, layout);
    if (location === undefined || location.area !== start.attributes[layout.areaAttribute]) break;
    const current = entry;
    for (const grant of open) {
      const isMatch = grant.rules?.some(({ kind, matches }) => kind === location.kind && matches(current));
      if (isMatch) covering.push(grant);
      if (isMatch || !grant.kinds.has(location.parent?.kind as string)) open.delete(grant);
    }
    const parent = open.size > 0 && location.parent && (await readAncestor(ancestry, location.parent.uuid));
    if (!parent || parent.attributes[KIND] !== location.parent?.kind) break;
    entry = parent;
  }
  return covering;
};

/** A transaction may delete a parent first, and then delete its children or give them another parent. */
const readAncestor = async (ancestry: Ancestry, uuid: Uuid): Promise<Entry | undefined> =>
  (await ancestry.get(uuid)) ??
  ("changeId" in ancestry && hasWritten(ancestry, uuid) ? deletedEntryOf(ancestry, uuid) : undefined);
