import type { Uuid } from "@concordat/crdt";
import type { Entry } from "../api/entry.js";
import type { QueryPlan } from "../api/query.js";
import type { Database } from "../database/database.js";
import { entryKey } from "../database/key-space.js";
import { countEntries } from "./index-answers.js";
import type { MatchPage } from "./match-page.js";
import type { MatchSink } from "./match-sink.js";
import type { ParsedQuery } from "./parsed-query.js";
import { explainQuery } from "./plan-query.js";
import type { QueryContext } from "./query-context.js";
import { QuerySource } from "./query-source.js";
import { type ResolvedQuery, resolveReferences } from "./resolve-references.js";
import { runQuery } from "./run-query.js";
import { scanMatches } from "./scan-matches.js";

/** Serves several reads from one snapshot, such as a page and its total. */
export class SnapshotSource extends QuerySource {
  constructor(private readonly context: QueryContext) {
    super();
  }

  get database(): Database {
    return this.context.database;
  }

  async get(uuid: Uuid): Promise<Entry | undefined> {
    return (await this.getMany([uuid]))[0];
  }

  async getMany(uuids: readonly Uuid[]): Promise<readonly (Entry | undefined)[]> {
    return this.context.viewsOf(await this.context.snapshot.getMany(uuids.map(entryKey)));
  }

  async scan<S extends MatchSink>(query: ParsedQuery, names: readonly string[], createSink: () => S): Promise<S> {
    const sink = createSink();
    await scanMatches(this.context, query, names, sink);
    return sink;
  }

  matchesOf(query: ParsedQuery): Promise<MatchPage> {
    return runQuery(this.context, query);
  }

  protected numberOf(query: ParsedQuery): Promise<number> {
    return countEntries(this.context, query);
  }

  /** The plan depends on the number of referenced entries, so this method runs the subqueries that find them. */
  async explain(query: ParsedQuery): Promise<QueryPlan> {
    return this.#explain(await resolveReferences(this, query));
  }

  async #explain({ query, targets }: ResolvedQuery, isScan = false): Promise<QueryPlan> {
    const plan = await explainQuery(this.database, this.context.snapshot, query, isScan);
    const references = [];
    for (const { attribute, query: inner, nested } of targets)
      references.push({ attribute, plan: await this.#explain({ query: inner, targets: nested }, true) });
    return references.length === 0 ? plan : { ...plan, references };
  }
}
