import type { Snapshot } from "@concordat/storage";
import { hiddenProperty } from "@concordat/storage/internal";
import type { EntryKind } from "../api/entry-kinds.js";
import type { SearchIndexStatus } from "../api/replica-status.js";
import { areaAttributeOf } from "../database/area-attribute.js";
import { type BackgroundJob, type Locked, NOW } from "../database/background-job.js";
import type { Database } from "../database/database.js";
import type { ReplicaContext } from "../database/replica-context.js";
import { REPLICA_LIMITS } from "../runtime/replica-limits.js";
import { countIn, membersKey } from "./candidates.js";
import type { PackedBlock } from "./packed-block.js";
import { endedBy, readingEntries } from "./query-context.js";
import { StoredTextIndex } from "./stored-text-index.js";
import { hasSameFields, OverBudget, TextIndex } from "./text-index.js";

export interface TextIndexContext extends Pick<ReplicaContext, "clock" | "closing" | "database" | "log" | "wakeJobs"> {
  readonly searchIndexBytesMax: number;
}

/** A kind that has been searched. */
interface SearchedKind {
  readonly index: TextIndex;
  searchedMicros: number;
  /** The number of entries that the kind had when its index did not fit into the budget. */
  oversizedCount?: number | undefined;
}

/** The indexes of one database under one schema. */
interface Served {
  readonly database: Database;
  readonly index: Database["index"];
  /** The key is the name of a kind, or an empty string for searches across all kinds. */
  readonly kinds: Map<string, SearchedKind>;
  /** The time at which the stored indexes are loaded, or `undefined` once that has happened. */
  surveyAtMs: number | undefined;
  storedAtMs: number;
  /** The feed number up to which the job has stored all indexes. */
  storedSequence: number;
}

/** A program that ends within this time never pays for an index that it does not use. */
const SURVEY_DELAY_MS = 1_000;

/** An index that has not been searched for this long gives up its memory if another index needs it. */
const DISPLACED_AFTER_MICROS = 3_600_000_000;

/** A kind whose index did not fit tries again once it has shrunk to this share. */
const RETRIED_SHARE = 0.8;

const SERVED = hiddenProperty<Database, TextIndexes>("textIndexes");

/**
 * Keeps a text index for each kind that has been searched, within one memory budget. As a background job, it stores the
 * indexes, so that a restart does not build them again, and so that they do not keep the text of deleted entries.
 */
export class TextIndexes implements BackgroundJob {
  readonly needs = "copy";
  #served: Served;

  /** Returns the indexes of a database, or `undefined` if its searches always scan at present. */
  static of(database: Database): TextIndexes | undefined {
    const isUseful = database.index.rows === "whole" && database.scannedEntries >= REPLICA_LIMITS.textEntriesMin;
    return isUseful ? SERVED.get(database) : undefined;
  }

  constructor(private readonly context: TextIndexContext) {
    this.#served = this.#serve(context.database());
  }

  get status(): SearchIndexStatus | undefined {
    const indexes = [...this.#served.kinds.values()].map(({ index, oversizedCount }) => ({
      ...(index.of && { kind: index.of.name }),
      state: index.isReady ? ("ready" as const) : oversizedCount ? ("over-budget" as const) : ("building" as const),
      bytes: index.bytes,
    }));
    return indexes.length > 0 ? { bytes: this.#bytes, bytesMax: this.context.searchIndexBytesMax, indexes } : undefined;
  }

  /**
   * Returns the lines of a kind's entries in `snapshot`, or `undefined` if the search has to scan. The first search of
   * a kind builds its index, and concurrent searches wait for that build.
   */
  async blocksIn(snapshot: Snapshot, of: EntryKind | undefined): Promise<readonly PackedBlock[] | undefined> {
    const served = this.#served;
    const known = served.kinds.get(of?.name ?? "");
    // A live query keeps the kind that it has started with, even if the schema changes.
    const declared = of && served.index.constraints.declared.byName.get(of.name);
    if (of && !(declared && hasSameFields(of, declared))) return undefined;
    if (!known?.index.isReady) {
      const count = await countOf(served.database, snapshot, of);
      if (count < REPLICA_LIMITS.textEntriesMin || count > RETRIED_SHARE * (known?.oversizedCount ?? Infinity))
        return undefined;
    }
    const kind = this.#kindIn(served, declared, 0);
    kind.searchedMicros = this.context.clock.wallMicros();
    const blocks = await this.#update(served, kind, snapshot);
    if (isUnstored(kind)) this.context.wakeJobs();
    return blocks;
  }

  dueAtMs(): number | undefined {
    const { database, index, kinds, storedAtMs, storedSequence, surveyAtMs } = this.#served;
    if (index.rows !== "whole") return undefined;
    if (kinds.size > 0 && [...kinds.values()].some(isUnstored)) return NOW;
    if (surveyAtMs !== undefined) return surveyAtMs;
    const isBehind = kinds.size > 0 && storedSequence < database.state.head.sequence;
    return isBehind ? storedAtMs + REPLICA_LIMITS.textStoredAfterMs : undefined;
  }

  followsCommits(): boolean {
    return this.#served.kinds.size > 0;
  }

  async step(locked: Locked): Promise<void> {
    const served = this.#served;
    const { database, kinds } = served;
    const { clock, closing } = this.context;
    const { sequence } = database.state.head;
    const whileServed: Locked = (work) =>
      locked(async (current) => (served === this.#served ? work(current) : (undefined as never)));
    if (served.surveyAtMs !== undefined) await this.#survey(served, whileServed);
    for (const [name, kind] of [...kinds]) {
      const { index } = kind;
      const isIdle = clock.wallMicros() - kind.searchedMicros > 1_000 * REPLICA_LIMITS.textIdleMsMax;
      if (!isIdle && kind.oversizedCount === undefined) {
        index.trim();
        await readingEntries(database, (context) => this.#update(served, kind, endedBy(closing, context).snapshot));
      }
      if (!isIdle && index.isReady) await index.store(whileServed, kind.searchedMicros);
      else await index.stored.write(database.store, whileServed, undefined);
      if (isIdle) kinds.delete(name);
    }
    Object.assign(served, { surveyAtMs: undefined, storedAtMs: clock.monotonicMs(), storedSequence: sequence });
  }

  onFailure(message: string, failures: number): void {
    this.context.log.debug("text_index_not_stored", `Could not store a text index: ${message}`, { failures });
  }

  get #bytes(): number {
    return [...this.#served.kinds.values()].reduce((sum, { index }) => sum + index.bytes, 0);
  }

  /** Serves `database` until its schema changes or it is replaced, and then starts over. */
  #serve(database: Database): Served {
    const [{ index }, areaAttribute, nowMs] = [database, areaAttributeOf(database), this.context.clock.monotonicMs()];
    if (this.context.searchIndexBytesMax > 0) SERVED.set(database, this);
    const stop = database.news.listen(() => {
      const current = this.context.database();
      if (database === current && database.index === index && areaAttributeOf(database) === areaAttribute) return;
      stop();
      SERVED.set(database, undefined);
      this.#served = this.#serve(current);
      if (current.hasTextIndexes) this.context.wakeJobs();
    });
    const surveyAtMs = database.hasTextIndexes ? nowMs + SURVEY_DELAY_MS : undefined;
    return { database, index, kinds: new Map(), surveyAtMs, storedAtMs: nowMs, storedSequence: 0 };
  }

  /** Adopts the stored indexes, and removes those that no search can use. */
  async #survey(served: Served, locked: Locked): Promise<void> {
    const { database, index } = served;
    for (const { name, searchedMicros } of await StoredTextIndex.headersIn(database.store)) {
      const of = index.constraints.declared.byName.get(name);
      if (this.context.searchIndexBytesMax > 0 && (of || name === "")) this.#kindIn(served, of, searchedMicros);
      else await new StoredTextIndex(name).write(database.store, locked, undefined);
    }
  }

  #kindIn(served: Served, of: EntryKind | undefined, searchedMicros: number): SearchedKind {
    served.database.hasTextIndexes = true;
    return served.kinds.getOrInsertComputed(of?.name ?? "", () => ({
      index: new TextIndex(served.database, of, (bytes) => this.#hasRoom(bytes)),
      searchedMicros,
    }));
  }

  async #update(served: Served, kind: SearchedKind, snapshot: Snapshot): Promise<readonly PackedBlock[] | undefined> {
    try {
      const blocks = await kind.index.blocksIn(snapshot);
      kind.oversizedCount = undefined;
      return blocks;
    } catch (error) {
      if (!(error instanceof OverBudget)) throw error;
      kind.oversizedCount = await countOf(served.database, snapshot, kind.index.of);
      return undefined;
    }
  }

  #hasRoom(bytes: number): boolean {
    const { clock, searchIndexBytesMax } = this.context;
    for (const kind of this.#served.kinds.values()) {
      if (this.#bytes + bytes <= searchIndexBytesMax) return true;
      if (clock.wallMicros() - kind.searchedMicros <= DISPLACED_AFTER_MICROS) continue;
      // The job removes the stored rows of an idle index.
      kind.searchedMicros = Number.NEGATIVE_INFINITY;
      kind.index.release();
    }
    return this.#bytes + bytes <= searchIndexBytesMax;
  }
}

/** Returns whether an index is new, or has applied so many changes that the next start should not repeat the work. */
const isUnstored = ({ index: { sequence, storedSequence = Number.NEGATIVE_INFINITY } }: SearchedKind): boolean =>
  sequence !== undefined && sequence - storedSequence > REPLICA_LIMITS.textUnstoredChangesMax;

const countOf = async (database: Database, snapshot: Snapshot, of: EntryKind | undefined): Promise<number> => {
  const members = of && membersKey(database.index, of);
  return members ? countIn(snapshot, [members]) : database.visibleEntries;
};
