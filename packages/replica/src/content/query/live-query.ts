import type { Uuid } from "@concordat/crdt";
import type { Entry } from "../../api/entry.js";
import type { LiveResult } from "../../api/query.js";
import type { Change } from "../../api/reading.js";
import { type FeedPosition, newestPosition } from "../../database/feed-position.js";
import { AbortScope } from "../../runtime/abort-scope.js";
import { CommitSignal } from "../../runtime/commit-signal.js";
import { firstIndex } from "../../runtime/first-index.js";
import { listedView, NONE_INCLUDED } from "../../schema/view/kind-view.js";
import { changePagesFrom } from "../read/change-feed.js";
import { compareInOrder, type OrderPlace } from "./order-place.js";
import type { ParsedQuery } from "./parsed-query.js";
import type { QuerySource } from "./query-source.js";
import { type IncludingEntry, includedOf, type Match, matchesIn } from "./run-query.js";

/** One result that all readers of equal live queries share. A change costs one search for its position. */
export class LiveQuery {
  readonly #news = new CommitSignal();
  readonly #running = new AbortScope([]);
  #readers = 0;
  #reached: FeedPosition | undefined;
  #result: readonly Match[] = [];
  #end: { readonly error?: unknown } | undefined;

  /** @param onEnd called once the query has no reader left, or cannot go on. */
  constructor(
    query: ParsedQuery,
    private readonly source: QuerySource,
    closing: AbortSignal,
    private readonly onEnd: () => void,
  ) {
    void this.#run(new LiveWindow(query, source), closing);
  }

  /** Yields the result, and then its changes. A slow reader gets several at once. */
  async *follow(signals: readonly (AbortSignal | undefined)[]): AsyncGenerator<LiveResult> {
    const scope = new AbortScope(signals);
    const start = newestPosition(this.source.database);
    this.#readers += 1;
    try {
      if (!(await this.#becomes(() => this.#hasReached(start), scope.signal))) return;
      let told = this.#result;
      yield resultAfter([], told);
      while (await this.#becomes(() => this.#result !== told, scope.signal)) {
        const result = resultAfter(told, this.#result);
        told = this.#result;
        if (result.added.length + result.changed.length + result.removed.length > 0) yield result;
      }
    } finally {
      scope.release();
      this.#readers -= 1;
      if (this.#readers === 0) {
        this.#running.abort();
        this.onEnd();
      }
    }
  }

  async #run(window: LiveWindow, closing: AbortSignal): Promise<void> {
    const onReached = (position: FeedPosition): void => {
      this.#reached = position;
      this.#news.notify();
    };
    // Subscribe before reading: changes during the read come again, without effect.
    const context = { database: () => this.source.database, signals: [this.#running.signal, closing], onReached };
    const pages = changePagesFrom(context, newestPosition(this.source.database));
    try {
      this.#result = await window.take([]);
      for await (const changes of pages) {
        this.#result = await window.take(changes);
        this.#news.notify();
      }
      this.#end = {};
    } catch (error) {
      this.#end = closing.aborted ? {} : { error };
    }
    this.onEnd();
    this.#news.notify();
  }

  /** Resolves to false once it cannot become so any more. Rejects with the error that ended the query. */
  async #becomes(isSo: () => boolean, signal: AbortSignal): Promise<boolean> {
    while (!signal.aborted) {
      if (this.#end?.error !== undefined) throw this.#end.error;
      if (this.#end) return false;
      if (isSo()) return true;
      await this.#news.next(signal);
    }
    return false;
  }

  /** Whether the result has what was there when a reader came. */
  #hasReached(start: FeedPosition): boolean {
    const { server } = newestPosition(this.source.database);
    const sequence = server === start.server ? start.sequence : 0;
    return this.#reached?.server === server && this.#reached.sequence >= sequence;
  }
}

/** The result `now`, for a reader who was told `before`. */
const resultAfter = (before: readonly Match[], now: readonly Match[]): LiveResult => {
  // A change leaves most of a result as it was.
  let first = 0;
  while (first < now.length && before[first] === now[first]) first += 1;
  let behind = 0;
  while (behind < Math.min(before.length, now.length) - first && before.at(-1 - behind) === now.at(-1 - behind))
    behind += 1;
  const entriesOf = (matches: readonly Match[]): Map<Uuid, Entry> =>
    new Map(matches.slice(first, matches.length - behind).map(({ entry }) => [entry.uuid, entry]));
  const [had, has] = [entriesOf(before), entriesOf(now)];
  const isChanged = (entry: Entry): boolean => versionsOf(entry) !== versionsOf(had.get(entry.uuid) ?? entry);
  return {
    get entries() {
      return now.map(({ entry }) => entry);
    },
    added: [...has.values()].filter(({ uuid }) => !had.has(uuid)),
    changed: [...has.values()].filter(isChanged),
    removed: [...had.values()].filter(({ uuid }) => !has.has(uuid)),
  };
};

/** Equal if a reader sees no difference, also in what is included. */
const versionsOf = (entry: Entry): string =>
  [entry, ...includedIn(entry)].map(({ uuid, version }) => `${uuid} ${version}`).join();

const includedIn = (entry: Entry): readonly Entry[] =>
  Object.values((entry as Partial<IncludingEntry>).included ?? {}).flatMap((one) => one ?? []);

/** The visible part of a result, up to its limit. */
class LiveWindow {
  readonly #limit: number;
  #matches: Match[] = [];
  readonly #places = new Map<Uuid, OrderPlace>();
  /** Whether more entries may follow the window. */
  #hasMore = true;

  constructor(
    private readonly query: ParsedQuery,
    private readonly source: QuerySource,
  ) {
    this.#limit = query.limit ?? Number.POSITIVE_INFINITY;
  }

  /** @returns the result after `changes`, which stays as it is then. */
  async take(changes: readonly Change[]): Promise<readonly Match[]> {
    this.#matches = [...this.#matches];
    for (const change of changes) this.#apply(change);
    await this.#fill();
    await this.#include(changes);
    return this.#matches;
  }

  async #fill(): Promise<void> {
    while (this.#hasMore && this.#matches.length < this.#limit) {
      const limit = this.#limit - this.#matches.length;
      const after = this.#matches.at(-1)?.place ?? this.query.after;
      const { matches, reached } = await this.source.matchesOf({ ...this.query, after, limit, mayEndEarly: false });
      for (const match of matches) this.#put(match);
      this.#hasMore = reached !== undefined;
    }
  }

  /**
   * Reads what the entries include, of those that are new, or that refer to one of `changed` or the other way round.
   */
  async #include(changed: readonly Change[]): Promise<void> {
    const { query, source } = this;
    if (query.include.length === 0 || !query.of) return;
    const uuids = new Set(changed.map(({ uuid }) => uuid));
    const named = new Set<unknown>(changed.flatMap(({ attributes = {} }) => Object.values(attributes).flat()));
    const stale = this.#matches.filter(({ entry }) => {
      if ((entry as IncludingEntry).included === NONE_INCLUDED || named.has(entry.uuid)) return true;
      const others = [...includedOf(entry, query.include), ...includedIn(entry).map(({ uuid }) => uuid)];
      return others.some((uuid) => uuids.has(uuid));
    });
    const found = stale.map(({ entry }) => entry);
    const entries = await source.including(found, query);
    for (const [at, entry] of entries.entries()) this.#put({ entry, place: (stale[at] as Match).place });
  }

  #apply(change: Change): void {
    if (change.kind === "reset") {
      this.#matches = [];
      this.#places.clear();
      this.#hasMore = true;
      return;
    }
    this.#remove(change.uuid);
    if (change.kind === "delete") return;
    const { after, of, reverse } = this.query;
    const [match] = matchesIn([listedView(change.entry, of)], this.query);
    if (match === undefined || (after && compareInOrder(match.place, after, reverse) <= 0)) return;
    const last = this.#matches.at(-1);
    // An entry behind the window is found once there is room.
    if (this.#hasMore && (last === undefined || compareInOrder(match.place, last.place, reverse) > 0)) return;
    this.#put(match);
    if (this.#matches.length <= this.#limit) return;
    this.#hasMore = true;
    this.#remove((this.#matches.at(-1) as Match).entry.uuid);
  }

  #put(match: Match): void {
    const { uuid } = match.entry;
    this.#remove(uuid);
    this.#places.set(uuid, match.place);
    this.#matches.splice(this.#indexOf(match.place), 0, match);
  }

  #remove(uuid: Uuid): void {
    const place = this.#places.get(uuid);
    if (place && this.#places.delete(uuid)) this.#matches.splice(this.#indexOf(place), 1);
  }

  /** The index at which `place` is, or belongs. */
  #indexOf(place: OrderPlace): number {
    return firstIndex(this.#matches, (one) => compareInOrder(one.place, place, this.query.reverse) < 0);
  }
}
