import type { Uuid } from "@concordat/crdt";
import type { Entry } from "../api/entry.js";
import { type EntryKind, kindNamed } from "../api/entry-kinds.js";
import type { QueryPage, Where } from "../api/query.js";
import type { Constraints } from "../database/constraint-index.js";
import type { Database } from "../database/database.js";
import { kindView } from "../view/kind-view.js";
import type { Group } from "./group-totals.js";
import type { MatchSink } from "./match-sink.js";
import { positionInResult } from "./matching.js";
import { nextOf, type OrderPosition } from "./order-position.js";
import { type KindQueryOptions, type ParsedQuery, parseQuery, secondReading } from "./parsed-query.js";
import { type IncludingEntry, includedOf, type MatchPage } from "./run-query.js";

/** The query logic that replicas and transactions share. A transaction also finds its own uncommitted writes. */
export abstract class QuerySource {
  abstract get database(): Database;
  abstract get(uuid: Uuid): Promise<Entry | undefined>;
  /** Reads several entries, in the order of `uuids`. */
  abstract getMany(uuids: readonly Uuid[]): Promise<readonly (Entry | undefined)[]>;
  /** Passes all matches of one snapshot to a new sink, with at least the attributes `names`, and returns that sink. */
  abstract scan<S extends MatchSink>(query: ParsedQuery, names: readonly string[], createSink: () => S): Promise<S>;
  abstract matchesOf(query: ParsedQuery): Promise<MatchPage>;
  protected abstract numberOf(query: ParsedQuery): Promise<number>;

  get constraints(): Constraints {
    return this.database.index.constraints;
  }

  /** Returns the number of entries for each value of an attribute, or `undefined` if no index stores those numbers. */
  async storedCounts(_of: EntryKind, _attribute: string): Promise<readonly Group[] | undefined> {
    return undefined;
  }

  /** Parses a query on the kind `of`, or on all kinds if it is omitted. */
  parsed(options?: KindQueryOptions, of?: EntryKind): ParsedQuery {
    return parseQuery(options, (of ?? this.constraints).schema, of);
  }

  async query(options?: KindQueryOptions, of?: EntryKind): Promise<QueryPage> {
    return this.page(this.parsed(options, of));
  }

  async page(query: ParsedQuery): Promise<QueryPage> {
    const isNone = ({ matches, reached }: MatchPage): boolean => matches.length === 0 && !reached;
    const { matches, reached } = await this.askTwice(query, (asked) => this.matchesOf(asked), isNone);
    const found = matches.map(({ entry }) => entry);
    const entries = query.include.length === 0 || !query.of ? found : await this.including(found, query);
    return { entries, next: reached && nextOf(reached, query.orderBy, query.reverse) };
  }

  async count(where?: Where, of?: EntryKind): Promise<number> {
    const isNone = (count: number): boolean => count === 0;
    return this.askTwice(this.parsed({ where }, of), (asked) => this.numberOf(asked), isNone);
  }

  /**
   * Runs `ask`. If it finds nothing, runs it again with the operands converted as a write would store them. The
   * original operands are tried first, because older entries may have been stored without the conversion.
   *
   * @throws ReplicaError `invalid_argument` for operands of the wrong type.
   */
  async askTwice<T>(query: ParsedQuery, ask: (query: ParsedQuery) => Promise<T>, isNone: (found: T) => boolean) {
    const found = await ask(query);
    const second = isNone(found) ? secondReading(query, (query.of ?? this.constraints).schema) : undefined;
    return second ? ask(second) : found;
  }

  /**
   * Loads the related entries that a query includes. All outgoing references take one read, and incoming references
   * take one query per entry.
   */
  async including(entries: readonly Entry[], { include, of }: ParsedQuery): Promise<readonly IncludingEntry[]> {
    const uuids = [...new Set(entries.flatMap((entry) => includedOf(entry, include)))];
    const found = uuids.length === 0 ? [] : await this.getMany(uuids);
    const targets = new Map(uuids.map((uuid, at) => [uuid, found[at]]));
    const includedBy = async (entry: Entry, name: string): Promise<IncludingEntry["included"][string]> => {
      const referrer = of?.referrers.get(name);
      const kind = kindNamed(this.constraints.declared, referrer?.kind ?? of?.targets.get(name));
      if (kind === undefined) return undefined;
      if (referrer) return (await this.query({ where: { [referrer.attribute]: entry.uuid } }, kind)).entries;
      const visible = includedOf(entry, [name]).flatMap((uuid) => targets.get(uuid) ?? []);
      const entriesOf = visible.flatMap((target) => kindView(target, kind) ?? []);
      return of?.schema[name]?.merge === "set" ? entriesOf : entriesOf[0];
    };
    const all: IncludingEntry[] = [];
    for (const entry of entries) {
      const included: Record<string, IncludingEntry["included"][string]> = {};
      for (const name of include) included[name] = await includedBy(entry, name);
      all.push({ ...entry, included });
    }
    return all;
  }
}

/** Returns the cursor with which a query of a kind continues after one entry of its result. */
export const cursorAfter = (entry: Entry, options: KindQueryOptions, of: EntryKind): string => {
  const query = parseQuery(options, of.schema, of);
  const position = positionInResult(entry, query) ?? positionInResult(entry, secondReading(query, of.schema) ?? query);
  return nextOf(position as OrderPosition, query.orderBy, query.reverse);
};
