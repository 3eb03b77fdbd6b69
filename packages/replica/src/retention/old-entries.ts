import type { LiveEntry } from "@concordat/crdt";
import { dateAt, dateOf, type GivenDate, isDate } from "../api/date-value.js";
import type { Entry } from "../api/entry.js";
import type { EntryAttribute } from "../api/entry-kinds.js";
import { readStates } from "../database/stored-state.js";
import { FilteredQuery } from "../filter/filtered-query.js";
import { entryTest } from "../filter/resolve-filter.js";
import type { Queries } from "../query/queries.js";
import { SnapshotSource } from "../query/snapshot-source.js";
import { entryView } from "../view/entry-view.js";
import { acceptedOf } from "../view/kind-view.js";
import { type Family, type Hold, readFamily } from "./family.js";
import type { ParsedRule } from "./parsed-rule.js";
import { ruleSchemaOf } from "./rule-schema.js";

/** An entry that matches a rule and is past its date. */
export interface OldEntry {
  readonly root: LiveEntry;
  readonly date: GivenDate;
  readonly family: Family | Hold;
}

export interface AgeLimits {
  /** Only entries with an earlier date are read. A day must have ended by this time, in UTC. */
  readonly cutoffMs: number;
  /** Entries that were created later are held. */
  readonly createdMicrosMax: number;
}

const PAGE_ENTRIES = 32;

/** Yields the entries that are past their date, oldest first. `pause` is called between reads. */
export async function* oldEntries(
  queries: Queries,
  rule: ParsedRule,
  { cutoffMs, createdMicrosMax }: AgeLimits,
  pause?: () => Promise<void>,
): AsyncGenerator<OldEntry> {
  let after: string | undefined;
  do {
    const page = await readPage(queries, rule, dateAt(cutoffMs), after);
    for (const { root, date } of page.roots) {
      const family =
        root.createdAt.ts > createdMicrosMax
          ? "recent"
          : await queries.byIndex(({ database, snapshot }) => readFamily(database, snapshot, root, !!rule.archive));
      yield { root, date, family };
      await pause?.();
    }
    await pause?.();
    after = page.next;
  } while (after !== undefined);
}

interface RootPage {
  readonly roots: readonly Omit<OldEntry, "family">[];
  readonly next: string | undefined;
}

/** Reads the matches and their states in one snapshot, so that each state is known to match the rule. */
const readPage = (queries: Queries, rule: ParsedRule, cutoff: GivenDate, after?: string): Promise<RootPage> =>
  queries.byIndex(async (context) => {
    const { database, snapshot } = context;
    const { constraints } = database.index;
    const { kind, by } = ruleSchemaOf(database, rule);
    const where = { ...rule.where, [by.name]: { lt: by.rules.format ? cutoff.toISOString().slice(0, 10) : cutoff } };
    const options = { where, orderBy: by.name, limit: PAGE_ENTRIES, after };
    const { entries, next } = await new SnapshotSource(context).query(options, kind);
    if (entries.length === 0) return { roots: [], next };
    const { condition } = await FilteredQuery.open(context, kind, rule.condition);
    const matches = condition ? entryTest(condition, constraints, kind) : () => true;
    const uuids = entries.map(({ uuid }) => uuid);
    const roots = (await readStates(database, uuids, snapshot)).flatMap((root) => {
      if (root?.kind !== "live") return [];
      const entry = entryView(root, constraints.merges);
      const date = storedDate(entry, by);
      return date && matches(entry) ? [{ root, date }] : [];
    });
    return { roots, next };
  });

/** Returns an entry's own date. The index also lists entries under defaults and placeholders, which do not count. */
const storedDate = (entry: Entry, by: EntryAttribute): GivenDate | undefined => {
  const value = acceptedOf(entry, by);
  if (isDate(value)) return value;
  return typeof value === "string" ? dateOf(`${value}T00:00:00.000Z`) : undefined;
};
