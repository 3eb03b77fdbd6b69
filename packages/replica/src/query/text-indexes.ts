import type { Snapshot } from "@concordat/storage";
import { hiddenProperty } from "@concordat/storage/internal";
import type { EntryKind } from "../api/entry-kinds.js";
import type { SearchIndexStatus } from "../api/replica-status.js";
import type { Database } from "../database/database.js";
import type { ReplicaContext } from "../database/replica-context.js";
import { AbortScope } from "../runtime/abort-scope.js";
import { REPLICA_LIMITS } from "../runtime/replica-limits.js";
import { countIn, membersKey } from "./candidates.js";
import { INDEXING_COST, TextIndex } from "./text-index.js";

export interface TextIndexContext extends Pick<ReplicaContext, "clock" | "closing" | "database"> {
  readonly searchIndexBytesMax: number;
}

/** The state of a kind that has been searched recently. */
interface SearchedKind {
  /** Aborts when the state is dropped. */
  readonly scope: AbortScope;
  searchedAtMs: number;
  /** The cost of the scans since the last build, in the unit of `INDEXING_COST`. */
  scanCost: number;
  /** The number of entries of the kind, when they were last counted. */
  entries: number;
  ready?: TextIndex | undefined;
  building?: TextIndex | undefined;
  failure?: "over-budget" | "unreadable" | undefined;
}

/** After a failed build, searches scan this many times as much as usual before the next attempt. */
const RETRY_FACTOR = 10;

const SERVED = hiddenProperty<Database, TextIndexes>("textIndexes");

/** Decides when the text indexes of a replica are built and dropped, and keeps them within one memory budget. */
export class TextIndexes {
  /** The key `undefined` stands for searches across all kinds. */
  readonly #kinds = new Map<EntryKind | undefined, SearchedKind>();

  /** Returns the indexes of a database, or `undefined` if its searches always scan at present. */
  static of(database: Database): TextIndexes | undefined {
    const isUseful = database.index.rows === "whole" && database.scannedEntries >= REPLICA_LIMITS.textEntriesMin;
    return isUseful ? SERVED.get(database) : undefined;
  }

  constructor(private readonly context: TextIndexContext) {
    if (context.searchIndexBytesMax > 0) this.#serve(context.database());
  }

  get status(): SearchIndexStatus | undefined {
    const indexes = [...this.#kinds].flatMap(([of, kind]): SearchIndexStatus["indexes"] => {
      const state = kind.ready ? "ready" : kind.building ? "building" : kind.failure === "over-budget" && kind.failure;
      return state ? [{ ...(of && { kind: of.name }), state, bytes: bytesOf(kind) }] : [];
    });
    return indexes.length > 0 ? { bytes: this.#bytes, bytesMax: this.context.searchIndexBytesMax, indexes } : undefined;
  }

  /** Returns the index of a kind if it has been built. The index may lack recent changes. */
  builtFor(of: EntryKind | undefined): TextIndex | undefined {
    return this.#searched(of).ready;
  }

  /** Returns the index of a kind, with all changes in `snapshot`. Returns `undefined` if the search has to scan. */
  async completeFor(of: EntryKind | undefined, snapshot: Snapshot): Promise<TextIndex | undefined> {
    const kind = this.#searched(of);
    const { ready } = kind;
    const outcome = await ready?.catchUp(snapshot, () => this.#isOverBudget);
    if (kind.scope.signal.aborted) return undefined;
    if (ready === kind.ready) {
      if (outcome === "outdated") kind.ready = undefined;
      else if (ready?.isWorn) void this.#build(of, kind);
    }
    return outcome === "complete" ? ready : undefined;
  }

  /** Starts a build once the scans of a kind have cost as much as the build will. */
  async observeScan(of: EntryKind | undefined, snapshot: Snapshot, cost: number): Promise<void> {
    const kind = this.#searched(of);
    if (kind.ready || kind.building) return;
    const { textEntriesMin } = REPLICA_LIMITS;
    const isDue = (): boolean => kind.scanCost >= INDEXING_COST * Math.max(kind.entries, textEntriesMin);
    kind.scanCost += kind.failure ? cost / RETRY_FACTOR : cost;
    if (!isDue()) return;
    const { index, visibleEntries } = this.context.database();
    const members = of && membersKey(index, of);
    kind.entries = members ? await countIn(snapshot, [members]) : visibleEntries;
    if (!isDue()) return;
    kind.scanCost = 0;
    if (kind.entries >= textEntriesMin) void this.#build(of, kind);
  }

  get #bytes(): number {
    return [...this.#kinds.values()].reduce((sum, kind) => sum + bytesOf(kind), 0);
  }

  get #isOverBudget(): boolean {
    return this.#bytes > this.context.searchIndexBytesMax;
  }

  /** Serves `database` until its schema changes or it is replaced, and then starts over. */
  #serve(database: Database): void {
    const { index } = database;
    SERVED.set(database, this);
    const stop = database.news.listen(() => {
      if (database === this.context.database() && database.index === index) return;
      stop();
      SERVED.set(database, undefined);
      for (const { scope } of this.#kinds.values()) scope.abort();
      this.#kinds.clear();
      this.#serve(this.context.database());
    });
  }

  #searched(of: EntryKind | undefined): SearchedKind {
    const searchedAtMs = this.context.clock.monotonicMs();
    const known = this.#kinds.get(of);
    if (known) return Object.assign(known, { searchedAtMs });
    const kind = { scope: new AbortScope([this.context.closing]), searchedAtMs, scanCost: 0, entries: 0 };
    this.#kinds.set(of, kind);
    void this.#dropWhenIdle(of, kind);
    return kind;
  }

  async #dropWhenIdle(of: EntryKind | undefined, kind: SearchedKind): Promise<void> {
    const { clock } = this.context;
    const { scope } = kind;
    const leftMs = (): number => kind.searchedAtMs + REPLICA_LIMITS.textIdleMsMax - clock.monotonicMs();
    while (!scope.signal.aborted && leftMs() > 0) await clock.sleep(leftMs(), scope.signal, true);
    scope.abort();
    scope.release();
    if (this.#kinds.get(of) === kind) this.#kinds.delete(of);
  }

  /** Builds an index in the background, without keeping the process alive. The promise never rejects. */
  async #build(of: EntryKind | undefined, kind: SearchedKind): Promise<void> {
    const { signal } = kind.scope;
    if (kind.building || signal.aborted) return;
    const index = new TextIndex(this.context.database(), of);
    kind.building = index;
    try {
      for await (const _ of index.build()) {
        // The old index serves searches for as long as both indexes fit.
        if (this.#isOverBudget) kind.ready = undefined;
        kind.failure = this.#isOverBudget ? "over-budget" : undefined;
        if (kind.failure) return;
        await this.context.clock.sleep(0, signal, true);
        if (signal.aborted) return;
      }
      kind.ready = index;
    } catch {
      // Searches scan instead, and report the storage error if it persists.
      kind.ready = undefined;
      kind.failure = "unreadable";
    } finally {
      kind.building = undefined;
    }
  }
}

const bytesOf = ({ ready, building }: SearchedKind): number => (ready?.bytes ?? 0) + (building?.bytes ?? 0);
