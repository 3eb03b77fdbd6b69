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
  type Tombstone,
  unseenAttribute,
  versionsOf,
} from "@concordat/crdt";
import { type CreationKey, creationKeyOf } from "../database/creation-key.js";
import { isCopy, lineNoteOf, type MemberName } from "./line-note.js";

/** A creation and its copies. A creation that has never been restored is a line of its own. */
export interface Line {
  /** The members that this node has, earliest first. */
  readonly members: readonly [EntryState, ...EntryState[]];
  /** All members that the line has had, including purged ones, earliest first. */
  readonly names: readonly MemberName[];
  /** The members that have been copied. */
  readonly sources: ReadonlySet<CreationKey>;
}

/** Groups the creations of a UUID into lines. A creation that is hidden or kept apart stays on its own. */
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

/** Returns the one line that several lines form when they are restored together. */
export const joinedLine = (lines: readonly Line[]): Line => ({
  members: lines.flatMap(({ members }) => members).sort(earliestFirst) as [EntryState, ...EntryState[]],
  names: lines.flatMap(({ names }) => names).sort(earliestFirst),
  sources: new Set(lines.flatMap(({ sources }) => [...sources])),
});

export const isRestored = ({ sources }: Line): boolean => sources.size > 0;

/** Returns the change ID of the first creation of a line. */
export const rootOf = ({ names }: Line): ChangeId => (names[0] as MemberName).createdAt;

export const isSource = (member: EntryState, { sources }: Line): boolean =>
  sources.has(creationKeyOf(member.createdAt));

/**
 * Returns what a member adds to its line. A member that has been copied adds only what has arrived since, because the
 * removals of its older values may have been purged from the copy.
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

/** Returns the changes of a source that have been copied. Each copy says that by deleting its sources again. */
export const copiedFrom = (source: Tombstone, { members }: Line): Seen => {
  const all = versionsOf(source.deletion);
  const copies = members.filter((one) => one.createdAt.ts > source.createdAt.ts && isCopy(one));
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
