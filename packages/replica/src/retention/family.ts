import { type LiveEntry, newestChangeOfEntry, type Uuid } from "@concordat/crdt";
import type { RetentionReport } from "../api/retention.js";
import { parentOf } from "../areas/parents.js";
import { listConflicts } from "../conflict/conflicts.js";
import { referrersOf } from "../constraint/referrers.js";
import type { RowSource } from "../database/combined-rows.js";
import type { Database } from "../database/database.js";
import { conflictKey, entryKey } from "../database/key-space.js";
import { stateOf } from "../database/stored-state.js";
import { kindOfEntry } from "../merge-type/visible-value.js";
import { readInGroups } from "../runtime/read-in-groups.js";
import { entryVersion } from "../view/entry-version.js";

/** The reason why an entry that is past its date is kept. */
export type Hold = keyof RetentionReport["held"];

export interface Family {
  /** An entry, followed by the descendants that its deletion cascades to. */
  readonly members: readonly LiveEntry[];
  /** The other entries that refer to a member. */
  readonly referrers: readonly Uuid[];
}

/** A family is deleted in one transaction, which needs about 14 KB of memory for each member. */
export const MEMBERS_MAX = 10_000;

/** Reads the family of `root`, or returns the reason why the family must be kept. */
export const readFamily = async (
  database: Database,
  visible: RowSource,
  root: LiveEntry,
  isArchived: boolean,
): Promise<Family | Hold> => {
  const members = new Map([[root.uuid, root]]);
  const others: Uuid[] = [];
  let parents = [root.uuid];
  while (parents.length > 0) {
    const referrers = await referrersOf(database, parents);
    if (members.size + referrers.size > MEMBERS_MAX) return "oversized";
    parents = [];
    await readInGroups([...referrers], async (group) => {
      const rows = await visible.getMany(group.map(entryKey));
      for (const entry of rows.map((row) => row && stateOf(database, row))) {
        if (entry?.kind !== "live" || members.has(entry.uuid)) continue;
        const parent = parentOf(database, entry);
        if (parent?.cascades && members.has(parent.uuid) && kindOfEntry(entry.attributes, database.index.constraints)) {
          members.set(entry.uuid, entry);
          parents.push(entry.uuid);
        } else others.push(entry.uuid);
      }
      return rows.reduce((bytes, row) => bytes + (row?.length ?? 0), 0);
    });
  }
  const family = { members: [...members.values()], referrers: others.filter((uuid) => !members.has(uuid)) };
  return isArchived && (await hasLosingValues(database, family)) ? "conflict" : family;
};

/** Returns a string that changes whenever a member is added, removed or modified. */
export const familyVersion = (members: readonly LiveEntry[]): string =>
  members
    .map((entry) => `${entry.uuid} ${entryVersion(entry, "")} ${newestChangeOfEntry(entry).ts}`)
    .sort()
    .join();

const hasLosingValues = async (database: Database, { members }: Family): Promise<boolean> => {
  const rows = await database.store.getMany(members.map(({ uuid }) => conflictKey(uuid)));
  for (const { uuid } of members.filter((_, at) => rows[at] !== undefined)) {
    const { conflicts } = await listConflicts(database, { uuid });
    if (conflicts.some(({ kind }) => kind === "overwrite" || kind === "creation")) return true;
  }
  return false;
};
