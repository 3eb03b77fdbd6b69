import { DEFAULT_MICROS, type LiveEntry, liveSinceOf, type Uuid } from "@concordat/crdt";
import { dateAt, dateOf, type GivenDate, isDate } from "../api/date-value.js";
import type { Entry } from "../api/entry.js";
import type { EntryAttribute } from "../api/entry-kinds.js";
import { isSameGiven } from "../api/same-given.js";
import { SPACES, uuidAtEnd } from "../database/key-space.js";
import { pagesOf } from "../database/snapshot-reads.js";
import { readStates } from "../database/stored-state.js";
import { entryTest } from "../filter/compile-filter.js";
import { FilteredQuery } from "../filter/filtered-query.js";
import { StoredTypes } from "../filter/stored-types.js";
import { EntrySelector } from "../query/entry-selector.js";
import type { Queries } from "../query/queries.js";
import type { QueryContext } from "../query/query-context.js";
import { SnapshotSource } from "../query/snapshot-source.js";
import { entryView } from "../view/entry-view.js";
import { acceptedOf, isOfKind, ownOf } from "../view/kind-view.js";
import { DAY_MS } from "./job-time.js";
import type { ParsedRule } from "./parsed-rule.js";
import { ruleSchemaOf } from "./rule-schema.js";

/** An entry that matches a rule and has a valid date. */
export interface OldEntry {
  readonly root: LiveEntry;
  readonly date: GivenDate;
  /** The first time after `date`, which can be a whole day. */
  readonly endMs: number;
  readonly rule: ParsedRule;
}

export interface AgeLimits {
  /** Only entries with an earlier date are read. A day must have ended by this time, in UTC. */
  readonly cutoffMs: number;
  /** Entries that were created or restored later are held. */
  readonly createdMicrosMax: number;
}

const PAGE_ENTRIES = 32;

export const isDue = ({ endMs, root }: OldEntry, { createdMicrosMax, cutoffMs }: AgeLimits): boolean =>
  endMs <= cutoffMs && liveSinceOf(root).ts <= createdMicrosMax;

/** Yields the entries that are past their date, oldest first. `pause` is called between reads. */
export async function* oldEntries(
  queries: Queries,
  rule: ParsedRule,
  { cutoffMs }: AgeLimits,
  pause?: () => Promise<void>,
): AsyncGenerator<OldEntry> {
  let after: string | undefined;
  do {
    const page = await readPage(queries, rule, dateAt(cutoffMs), after);
    for (const entry of page.roots) {
      yield entry;
      await pause?.();
    }
    await pause?.();
    after = page.next;
  } while (after !== undefined);
}

interface RootPage {
  readonly roots: readonly OldEntry[];
  readonly next: string | undefined;
}

/** Reads the matches and their states in one snapshot, so that each state is known to match the rule. */
const readPage = (queries: Queries, rule: ParsedRule, cutoff: GivenDate, after?: string): Promise<RootPage> =>
  queries.byIndex(async (context) => {
    const { kind, by } = ruleSchemaOf(context.database, rule);
    const where = { ...rule.where, [by.name]: { lt: by.rules.format ? cutoff.toISOString().slice(0, 10) : cutoff } };
    const options = { where, orderBy: by.name, missing: "omit", limit: PAGE_ENTRIES, after } as const;
    const { entries, next } = await new SnapshotSource(context).query(options, kind);
    const uuids = entries.map(({ uuid }) => uuid);
    return { roots: await readFiltered(context, rule, uuids), next };
  });

/** Reads one entry, whatever its age. Returns `undefined` unless it matches the rule and has a valid date. */
export const readOldEntry = (queries: Queries, rule: ParsedRule, uuid: Uuid): Promise<OldEntry | undefined> =>
  queries.byIndex(async (context) => {
    const source = new SnapshotSource(context);
    const query = source.parsed({ where: rule.where }, ruleSchemaOf(context.database, rule).kind);
    const matches = await new EntrySelector(query).among(source, [uuid]);
    return (await readFiltered(context, rule, matches))[0];
  });

const readFiltered = async (context: QueryContext, rule: ParsedRule, uuids: readonly Uuid[]): Promise<OldEntry[]> => {
  if (uuids.length === 0) return [];
  const { database, snapshot } = context;
  const { constraints } = database.index;
  const { kind, by } = ruleSchemaOf(database, rule);
  const types = new StoredTypes(context, rule.condition, kind);
  const { condition } = await FilteredQuery.open(context, kind, types.condition);
  const matches = condition ? entryTest(condition, constraints, kind) : () => true;
  const old = (await readStates(database, uuids, snapshot)).flatMap((root) => {
    if (root?.kind !== "live") return [];
    const entry = entryView(root, constraints.merges);
    const date = storedDate(entry, by);
    if (!date || isConstantDefault(root, entry, by, date) || !matches(entry)) return [];
    return [{ root, date, endMs: date.getTime() + (by.rules.format ? DAY_MS : 1), rule }];
  });
  await types.expectSuitable();
  return old;
};

/** A local calendar day can start this long before the present in UTC. */
const TODAY_AGE_MS_MAX = 2 * DAY_MS;

/**
 * Returns whether an entry's date is a constant default, which says nothing about the entry's age. A default that a
 * validator has computed, such as the time of creation, is an ordinary date.
 */
const isConstantDefault = (root: LiveEntry, entry: Entry, by: EntryAttribute, date: GivenDate): boolean => {
  // After an export and an import, only the value reveals a default.
  if (isSameGiven(by.default, ownOf(entry.attributes, by.stored))) return true;
  if (root.attributes.get(by.stored)?.register?.changeId.ts !== DEFAULT_MICROS) return false;
  // A constant that is no longer declared must not make the entry older than it is.
  return by.default !== undefined || date.getTime() < entry.createdAt.ts / 1_000 - TODAY_AGE_MS_MAX;
};

/** Counts the entries of the rule's kind whose date is invalid. It reads only entries that violate the schema. */
export const countInvalidDates = (queries: Queries, rule: ParsedRule): Promise<number> =>
  queries.byIndex(async (context) => {
    const { kind, by } = ruleSchemaOf(context.database, rule);
    let count = 0;
    for await (const rows of pagesOf(context.snapshot, SPACES.invalid))
      for (const entry of await new SnapshotSource(context).getMany(rows.map(({ key }) => uuidAtEnd(key))))
        if (entry && isOfKind(entry, kind) && Object.hasOwn(entry.attributes, by.stored) && !storedDate(entry, by))
          count += 1;
    return count;
  });

/** Returns an entry's own date. The index also lists entries under defaults and placeholders, which do not count. */
const storedDate = (entry: Entry, by: EntryAttribute): GivenDate | undefined => {
  const value = acceptedOf(entry, by);
  if (isDate(value)) return value;
  return typeof value === "string" ? dateOf(`${value}T00:00:00.000Z`) : undefined;
};
