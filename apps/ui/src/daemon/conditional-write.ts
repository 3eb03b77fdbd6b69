import type { EntryJson, SchemaJson } from "@concordat/http-api/json";
import { batchesOf } from "../model/data/batches.js";
import { guardedValues, overwrittenBy, type SkippedChange } from "../model/data/changed-since.js";
import { KIND, kindIn } from "../model/data/columns.js";
import { filteredAttributes, followsReferences, joined } from "../model/data/conditions.js";
import { type EntryChange, operationOf } from "../model/data/entry-change.js";
import { isEqual } from "../model/data/value.js";
import { isOutdated } from "./daemon-problem.js";
import type { DataApi, ListQuery } from "./data-api.js";
import { searchedPages } from "./searched-pages.js";

/** The list from which entries were selected. */
export type SelectedFrom = Pick<ListQuery, "kind" | "search" | "filter">;

export interface WriteOutcome {
  readonly written: EntryChange[];
  /** The ID of each transaction, or `undefined` if the transaction was not recorded in the history. */
  readonly transactions: (string | undefined)[];
  readonly skipped: SkippedChange[];
  /** The error that interrupted the write, and the changes that were not written. */
  failure?: { readonly error: Error; readonly rest: readonly EntryChange[] };
}

/** A retry is needed only if an entry changes between the read and the write, so a few attempts are enough. */
const ATTEMPTS_MAX = 5;

/**
 * Applies changes to the entries that have not been modified since the user saw them, and skips the other entries. All
 * entry writes in the web UI go through this function. It reads the entries first, and makes the write conditional on
 * the values that it read.
 *
 * @param list if given, entries that no longer match this list's query are skipped too
 */
export const writeIfUnchanged = async (
  api: DataApi,
  schema: SchemaJson,
  changes: readonly EntryChange[],
  list?: SelectedFrom,
): Promise<WriteOutcome> => {
  const outcome: WriteOutcome = { written: [], transactions: [], skipped: [] };
  let rest = changes;
  for (let attempt = 1; rest.length > 0; attempt += 1) {
    try {
      const { kept, operations, skipped } = await planWrite(api, schema, rest, list);
      for (const one of skipped) outcome.skipped.push(one);
      rest = kept;
      for (const batch of batchesOf(operations)) {
        outcome.transactions.push(await api.transact(batch));
        outcome.written.push(...rest.slice(0, batch.length));
        rest = rest.slice(batch.length);
      }
    } catch (error) {
      if (!isOutdated(error) || attempt === ATTEMPTS_MAX)
        return { ...outcome, failure: { error: error as Error, rest } };
    }
  }
  return outcome;
};

const planWrite = async (api: DataApi, schema: SchemaJson, changes: readonly EntryChange[], list?: SelectedFrom) => {
  const { entries } = await api.entries(changes.flatMap(({ uuid, before }) => (before ? uuid : [])));
  const current = new Map(entries.map((entry) => [entry.uuid, entry]));
  const unmatched = list ? await unmatchedAmong(api, list, changes, current) : new Set();
  const filtered = list ? [KIND, ...filteredAttributes(list.filter)] : [];
  const plan = { kept: [] as EntryChange[], operations: [] as object[], skipped: [] as SkippedChange[] };
  for (const change of changes) {
    const now = current.get(change.uuid);
    if (change.before && now === undefined) plan.skipped.push({ change, reason: "deleted" });
    else if (now && overwrittenBy(change, now, schema).length > 0) plan.skipped.push({ change, reason: "changed" });
    else if (unmatched.has(change.uuid)) plan.skipped.push({ change, reason: "unmatched" });
    else {
      plan.kept.push(change);
      plan.operations.push(operationOf(change, now && guardedValues(change, now, schema, filtered)));
    }
  }
  return plan;
};

/** Returns the UUIDs of the entries that no longer match the list's query because someone else has changed them. */
const unmatchedAmong = async (
  api: DataApi,
  list: SelectedFrom,
  changes: readonly EntryChange[],
  current: ReadonlyMap<string, EntryJson>,
): Promise<ReadonlySet<string>> => {
  const changed = changes.filter(({ uuid, before }) => !isEqual(before?.attributes, current.get(uuid)?.attributes));
  const hasOtherKind = ({ uuid, before }: EntryChange): boolean =>
    kindIn(before?.attributes ?? {}) !== kindIn(current.get(uuid)?.attributes ?? {});
  if ((list.filter ?? list.search) === undefined) return new Set(changed.filter(hasOtherKind).map(({ uuid }) => uuid));
  const suspects = (followsReferences(list.filter) ? changes : changed).map(({ uuid }) => uuid);
  if (suspects.length === 0) return new Set();
  const among = (): SelectedFrom => ({
    ...list,
    filter: joined(list.filter, suspects.map((uuid) => `@uuid eq "${uuid}"`).join(" or ")),
  });
  // An older daemon cannot filter by UUID, so read the whole list.
  const matches = await (suspects.length > NAMED_MAX
    ? matchesOf(api, list)
    : matchesOf(api, among()).catch(() => matchesOf(api, list)));
  return new Set(suspects.filter((uuid) => !matches.has(uuid)));
};

/** The number of UUIDs that fit into a filter. This is enough for one page of rows. */
const NAMED_MAX = 50;

const matchesOf = async (api: DataApi, list: SelectedFrom): Promise<ReadonlySet<string>> => {
  let matches: readonly EntryJson[] = [];
  for await (const { rows } of searchedPages(api, { ...list, limit: Number.POSITIVE_INFINITY })) matches = rows;
  return new Set(matches.map(({ uuid }) => uuid));
};
