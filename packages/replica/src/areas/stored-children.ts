/*
 * A reference row does not say which attribute refers. The rows of a parent therefore also list the entries that merely
 * name it, which can be very many. These functions keep none of those entries. They do not find the children that are
 * not committed yet.
 */
import type { EntryState, Uuid } from "@concordat/crdt";
import type { WriteBatch } from "../batch/write-batch.js";
import { parentOf } from "./parents.js";

/** Loads the children of `parents` into `batch`, and returns their UUIDs. */
export const loadChildren = async (batch: WriteBatch, parents: Iterable<Uuid>): Promise<Uuid[]> => {
  const sought = new Set(parents);
  return batch.loadMatching(await batch.referrersOf([...sought]), (entry) => isChild(batch, entry, sought));
};

/** Returns the UUIDs of the children of `parents` without loading them, because they may need several commits. */
export const findChildren = async (batch: WriteBatch, parents: readonly Uuid[]): Promise<Uuid[]> => {
  const referrers = await batch.referrersOf(parents);
  const children: Uuid[] = [];
  if (referrers.size === 0) return children;
  const sought = new Set(parents);
  await batch.visit(referrers, (entry) => isChild(batch, entry, sought) && children.push(entry.uuid));
  return children;
};

const isChild = ({ database }: WriteBatch, entry: EntryState, parents: ReadonlySet<Uuid | undefined>): boolean =>
  parents.has(parentOf(database, entry)?.uuid);
