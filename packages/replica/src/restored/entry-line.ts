import {
  type AttributeState,
  apartBy,
  type ChangeId,
  compareChangeIds,
  type EntryState,
  isElsewhere,
  isKnownTo,
  knownTo,
  type Seen,
  sameCreation,
  type Tombstone,
  unseenAttribute,
  versionsOf,
} from "@concordat/crdt";
import { type CreationKey, creationKeyOf } from "../database/creation-key.js";
import { lineNoteOf, type MemberName } from "../database/line-note.js";

/**
 * A line is the sequence of creations of one UUID: the original entry, and each copy that was made to restore the entry
 * after a deletion. The original and its copies are called the line's members. If an entry has never been restored, the
 * original is the only member.
 */
export interface Line {
  /** The original and the restored copies that this node still stores, earliest first. */
  readonly members: readonly [EntryState, ...EntryState[]];
  /** Identifies the original and every restored copy, including those that have been purged, earliest first. */
  readonly names: readonly MemberName[];
  /** The members (the original or earlier copies) that a later copy was made from. */
  readonly sources: ReadonlySet<CreationKey>;
}

/**
 * Groups a UUID's creations into lines, each consisting of an original and its restored copies. A creation that is
 * hidden or marked as separate is not grouped with any other.
 */
export const linesOf = (creations: readonly EntryState[]): Line[] => {
  const sorted = creations.toSorted(earliestFirst);
  const groups = new Set<Group>();
  const groupByKey = new Map<CreationKey, Group>();
  for (const creation of sorted) {
    const isSeparate = isElsewhere(creation) || (creation.kind === "live" && apartBy(creation) !== undefined);
    const note = isSeparate ? undefined : lineNoteOf(creation);
    const names = [...(note?.sources ?? []), { createdAt: creation.createdAt, role: note?.role ?? "original" }];
    const keys = names.map(({ createdAt }) => creationKeyOf(createdAt));
    const linked = new Set(isSeparate ? [] : keys.flatMap((key) => groupByKey.get(key) ?? []));
    const [group = emptyGroup(), ...others] = linked;
    for (const other of others) {
      groups.delete(other);
      absorb(group, other);
    }
    const own = new Map(names.map((name, at) => [keys[at] as CreationKey, name]));
    absorb(group, { members: [creation], names: own, sources: new Set(keys.slice(0, -1)) });
    groups.add(group);
    if (!isSeparate) for (const key of group.names.keys()) groupByKey.set(key, group);
  }
  return [...groups].map(lineOfGroup);
};

/**
 * Combines several lines (each an original entry with its restored copies) into one line. This is needed when
 * independent creations of a UUID are restored together.
 */
export const joinedLine = (lines: readonly Line[]): Line => ({
  members: lines.flatMap(({ members }) => members).sort(earliestFirst) as [EntryState, ...EntryState[]],
  names: lines.flatMap(({ names }) => names).sort(earliestFirst),
  sources: new Set(lines.flatMap(({ sources }) => [...sources])),
});

export const isRestored = ({ sources }: Line): boolean => sources.size > 0;

/** Returns the ID of the change that originally created the entry, before any restore. */
export const rootOf = ({ names }: Line): ChangeId => (names[0] as MemberName).createdAt;

export const isSource = (member: EntryState, { sources }: Line): boolean =>
  sources.has(creationKeyOf(member.createdAt));

/**
 * Returns the attributes that `member` (the original or a copy) contributes to a restored entry. A member that has
 * itself been copied contributes only the changes that arrived after the copy was made, because the copy may have
 * removed older values and purged those removals.
 */
export const contributionOf = (member: EntryState, line: Line): EntryState["attributes"] => {
  if (member.kind === "live" || !isSource(member, line)) return member.attributes;
  const seen = copiedFrom(member, line);
  const news = new Map<string, AttributeState>();
  for (const [name, state] of member.attributes) {
    const unseen = unseenAttribute(state, seen);
    if (unseen) news.set(name, state.counter ? state : unseen);
  }
  return news;
};

/**
 * Returns a version vector of the changes in `source` that have already been copied. Making a copy deletes its sources
 * again, and the causal context of that deletion identifies the changes that were copied.
 */
export const copiedFrom = (source: Tombstone, { members }: Line): Seen => {
  const all = versionsOf(source.deletion);
  // A later member may be a concurrent copy. A deletion that follows such a copy has not copied anything from `source`.
  const copies = members.filter((one) => lineNoteOf(one)?.sources.some((name) => sameCreation(name, source)));
  const copying = all.filter((deletion) => copies.some(({ createdAt }) => isKnownTo(deletion, createdAt)));
  const known = (copying.length > 0 ? copying : all).map(knownTo);
  return (server) => Math.max(...known.map((seen) => seen(server)));
};

interface Group {
  readonly members: EntryState[];
  readonly names: Map<CreationKey, MemberName>;
  readonly sources: Set<CreationKey>;
}

const emptyGroup = (): Group => ({ members: [], names: new Map(), sources: new Set() });

const absorb = (group: Group, { members, names, sources }: Group): void => {
  group.members.push(...members);
  for (const [key, name] of names) if (!group.names.has(key)) group.names.set(key, name);
  for (const key of sources) group.sources.add(key);
};

const lineOfGroup = ({ members, names, sources }: Group): Line => ({
  members: members.sort(earliestFirst) as [EntryState, ...EntryState[]],
  names: [...names.values()].sort(earliestFirst),
  sources,
});

type Created = Pick<EntryState, "createdAt">;

const earliestFirst = (left: Created, right: Created): number => compareChangeIds(left.createdAt, right.createdAt);
