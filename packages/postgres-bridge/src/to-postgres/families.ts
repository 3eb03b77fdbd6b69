import { isDeepStrictEqual } from "node:util";
import type { Uuid } from "@concordat/crdt";
import type { EntrySnapshot, FoundEntry } from "@concordat/replica/internal";
import { isKnown, nextVersion } from "../rows/row-version.js";
import { hasRow, type RowFacts, readStoredChildren, readStoredRows, type StoredRow } from "../rows/stored-rows.js";
import type { Sql } from "../sql/sql-transaction.js";
import type { Tables } from "../turn/bridge-options.js";
import { listAncestorKinds } from "../turn/kind-entries.js";
import { BATCH_SIZE, type Turn } from "../turn/turn.js";

/** A live parent with more children is copied in batches, because a family has to fit into memory. */
const CHILDREN_MAX = 10_000;

/** Several families with more members than this are read one after another. */
const MEMBERS_MAX = 20_000;

/** An entry together with its record in `bridge_rows`. */
export interface Member {
  readonly entry: FoundEntry;
  readonly stored: StoredRow | undefined;
  /** The kind whose table has the row, or should have it. It is `undefined` if the entry is not mapped. */
  readonly kind: string | undefined;
  /** Whether the entry is absent because its tombstone has been purged. Any other absent entry was lost. */
  readonly isPurged: boolean;
  /** Whether the entry differs from its record. */
  readonly isChanged: boolean;
  readonly isSetAside: boolean;
  /** Whether the row is to be copied. The other members only connect their relatives. */
  isSelected: boolean;
  /** The links between members have no cycles. */
  parent?: Member | undefined;
}

/**
 * Returns `entries` together with their ancestors and the pending changes of their families, so that no commit splits a
 * family. Returns `undefined` if that is too much at once, which never happens for a single entry.
 *
 * @param hasBacklog whether entries other than `entries` may have changed. If not, most children need not be read.
 */
export const readFamilies = async (
  turn: Turn,
  snapshot: EntrySnapshot,
  entries: readonly FoundEntry[],
  hasBacklog: boolean,
): Promise<Member[] | undefined> => {
  const { db, sql, tables } = turn;
  const parentKinds = new Set(Object.keys(tables).flatMap((kind) => listAncestorKinds(db, kind)));
  const members = new Map<Uuid, Member>();
  const opened = new Set<Member>();
  let added = await readMembers(sql, tables, snapshot, entries);
  for (const member of added) member.isSelected = true;
  while (added.length > 0) {
    for (const member of added) members.set(member.entry.uuid, member);
    const parents = listOpenParents(members, hasBacklog).filter(
      (parent) => parentKinds.has(parent.kind ?? "") && !opened.has(parent),
    );
    const inFamilies = added.filter(({ entry, kind }) => kind !== undefined || parentKinds.has(entry.row?.kind ?? ""));
    const wanted = new Set(inFamilies.flatMap((member) => parentUuidOf(member) ?? []));
    const isTooMuch = (): boolean => entries.length > 1 && members.size + wanted.size > MEMBERS_MAX;
    const recorded: Uuid[] = [];
    for (const parent of parents) {
      opened.add(parent);
      const { state, uuid } = parent.entry;
      const referrers = await snapshot.readReferrers(uuid, state === "live" ? CHILDREN_MAX : undefined);
      for (const referrer of referrers ?? []) wanted.add(referrer);
      if (referrers && parent.stored) recorded.push(uuid);
      if (isTooMuch()) return undefined;
    }
    for (const child of await readStoredChildren(turn, recorded)) wanted.add(child);
    if (isTooMuch()) return undefined;
    const unread = [...wanted].filter((uuid) => !members.has(uuid));
    const ancestors = new Set(inFamilies.map(parentUuidOf));
    // An entry can refer to a parent without belonging to it.
    const isRelative = (member: Member): boolean =>
      ancestors.has(member.entry.uuid) ||
      [parentUuidOf(member), member.stored?.facts.parent].some((uuid) => uuid && members.has(uuid));
    added = [];
    for (let start = 0; start < unread.length; start += BATCH_SIZE) {
      const found = await snapshot.read(unread.slice(start, start + BATCH_SIZE));
      added.push(...(await readMembers(sql, tables, snapshot, found)).filter(isRelative));
    }
  }
  linkParents(members);
  // A decision also applies to the unchanged children, whose rows the application may have deleted with their parent's.
  for (const member of members.values())
    if (member.entry.state === "live" && findDecision(member, ({ entry }) => entry.state === "live"))
      member.isSelected = true;
  return [...members.values()];
};

/** Reads the records of `entries`. The members that are changed or set aside are selected. */
export const readMembers = async (
  sql: Sql,
  tables: Tables,
  snapshot: EntrySnapshot | undefined,
  entries: readonly FoundEntry[],
): Promise<Member[]> => {
  if (entries.length === 0) return [];
  const { byUuid, setAside } = await readStoredRows(
    sql,
    entries.map(({ uuid }) => uuid),
  );
  return entries.map((entry) => {
    const stored = byUuid.get(entry.uuid);
    const kinds = entry.state === "live" ? [entry.row?.kind, stored?.kind] : [stored?.kind, entry.row?.kind];
    const kind = kinds.find((name) => name !== undefined && Object.hasOwn(tables, name));
    const isPurged = entry.state === "absent" && !!stored && !!snapshot?.writes.isPurged(stored.version.created);
    const [isChanged, isSetAside] = [kind !== undefined && differs(entry, stored), setAside.has(entry.uuid)];
    return { entry, stored, kind, isPurged, isChanged, isSetAside, isSelected: isChanged || isSetAside };
  });
};

const differs = (entry: FoundEntry, stored: StoredRow | undefined): boolean => {
  if (stored === undefined) return true;
  if (entry.state !== "live") return hasRow(stored) && !stored.archived;
  const { version } = stored;
  if (version.stamps === undefined || !isKnown(entry)) return entry.changedMicros !== version.changedMicros;
  return !isDeepStrictEqual(nextVersion(entry, version, Number.POSITIVE_INFINITY), version);
};

export const parentUuidOf = ({ entry, stored }: Member): Uuid | undefined =>
  entry.row ? entry.parent?.uuid : stored?.facts.parent;

export const ownDecisionOf = ({ entry, stored }: Member): RowFacts["decision"] =>
  stored?.facts.heldMicros === entry.changedMicros ? stored.facts.decision : undefined;

/** Returns the decision for an entry, or else for its nearest ancestor that has one. */
export const findDecision = (
  member: Member,
  passesOn = (_parent: Member): boolean => true,
): "keep" | "follow" | undefined => {
  const decision = ownDecisionOf(member);
  if (decision === "keep" || decision === "follow") return decision;
  return member.parent && passesOn(member.parent) ? findDecision(member.parent, passesOn) : undefined;
};

/** Returns the members that may have pending children which are not among the members. */
const listOpenParents = (members: ReadonlyMap<Uuid, Member>, hasBacklog: boolean): Member[] => {
  const open = new Set<Member>();
  for (const member of members.values()) {
    const { entry, isChanged, isSetAside, stored } = member;
    if (isSetAside || (isChanged && (hasBacklog || entry.state !== "live" || !hasRow(stored)))) open.add(member);
    const parent = isChanged && hasBacklog && members.get(parentUuidOf(member) as Uuid);
    if (parent) open.add(parent);
  }
  return [...open];
};

const linkParents = (members: ReadonlyMap<Uuid, Member>): void => {
  for (const member of members.values()) {
    // A foreign key may cascade, so the deletion of a former parent must wait until the row has moved.
    const former = members.get(member.stored?.facts.parent as Uuid);
    const isLeaving = former?.isChanged && former.entry.state !== "live" && member.entry.state === "live";
    const parent = isLeaving ? former : members.get(parentUuidOf(member) as Uuid);
    let ancestor = parent;
    while (ancestor && ancestor !== member) ancestor = ancestor.parent;
    member.parent = ancestor ? undefined : parent;
  }
};
