import type { Uuid } from "@concordat/crdt";
import { expectMembers } from "../api/arguments.js";
import { copying } from "../api/copy-of.js";
import type { AttributeChanges, AttributeEdits, Entry } from "../api/entry.js";
import type { EntryKind } from "../api/entry-kinds.js";
import type {
  DeletedEntriesOptions,
  DeletedEntriesPage,
  HistoryOptions,
  HistoryPage,
  PastEntry,
  PastOptions,
} from "../api/history.js";
import type { LiveResult, QueryPage, QueryPlan, Where } from "../api/query.js";
import { parseChanges } from "../api/removal.js";
import { asksForPast, HistoryReads } from "../history/read/history-reads.js";
import { KindReader } from "../query/kind-reader.js";
import type { KindQueryOptions } from "../query/parsed-query.js";
import type { Queries } from "../query/queries.js";
import type { TotalsOptions, TotalsRow } from "../query/totals-query.js";
import { batchSizeOf } from "../transaction/batch-size.js";
import { writeInBatches } from "../transaction/batched-write.js";
import { expectAlone } from "../transaction/expected-values.js";
import type { ApplicationTransaction, EntryKindWriter } from "../transaction/kind-writer.js";
import type { Eventual } from "../transaction/transaction-state.js";

type Promising<Method> = Method extends (...given: infer Given) => infer Result
  ? (...given: Given) => Promise<Awaited<Result>>
  : never;

/** Implements `replica.kinds.NAME`. Each write runs in its own transaction. */
export class KindCalls extends KindReader<Queries> {
  constructor(
    kind: EntryKind,
    queries: Queries,
    private readonly write: <T>(work: (transaction: ApplicationTransaction) => Promise<T>) => Promise<T>,
  ) {
    super(kind, queries);
  }

  readonly create = this.#alone("create");
  readonly put = this.#alone("put");
  readonly modify = this.#alone("modify");
  readonly delete = this.#alone("delete");
  readonly save = this.#alone("save");
  readonly expect = expectAlone;

  readonly modifyAll = copying(async (where: Where, changes: AttributeChanges, options?: unknown): Promise<number> => {
    const batchSize = batchSizeOf(options);
    if (batchSize === undefined) return this.#alone("modifyAll")(where, changes);
    const edits = parseChanges(changes, this.kind.schema);
    return this.#inBatches(where, batchSize, edits, (writer, uuid) => writer.modifyExactly(uuid, edits));
  });

  readonly deleteAll = async (where: Where, options?: unknown): Promise<number> => {
    const batchSize = batchSizeOf(options);
    if (batchSize === undefined) return this.#alone("deleteAll")(where);
    return this.#inBatches(where, batchSize, undefined, (writer, uuid) => writer.delete(uuid));
  };

  override get(uuid: Uuid, options: PastOptions): Promise<PastEntry | undefined>;
  override get(uuid: Uuid): Promise<Entry | undefined>;
  override get(uuid: Uuid, options?: PastOptions): Promise<PastEntry | Entry | undefined> {
    return asksForPast(options) ? new HistoryReads(this.source).get(uuid, options, this.kind) : super.get(uuid);
  }

  override query(options?: KindQueryOptions): Promise<QueryPage> {
    const { kind, source } = this;
    return source.isPartial ? source.partialQuery(options, kind) : source.query(options, kind);
  }

  history(uuid: Uuid, options?: HistoryOptions): Promise<HistoryPage> {
    return new HistoryReads(this.source).historyOfKind(uuid, options, this.kind);
  }

  deletedEntries(options?: DeletedEntriesOptions): Promise<DeletedEntriesPage> {
    return new HistoryReads(this.source).deletedEntries(options, this.kind);
  }

  explain(options?: KindQueryOptions): Promise<QueryPlan> {
    return this.source.explain(options, this.kind);
  }

  live(options?: KindQueryOptions, signal?: AbortSignal): AsyncIterable<LiveResult> {
    return this.source.live(options, signal, this.kind);
  }

  liveTotals(options?: TotalsOptions, signal?: AbortSignal): AsyncIterable<readonly TotalsRow[]> {
    return this.source.liveTotals(options, signal, this.kind);
  }

  #inBatches(
    where: Where,
    batchSize: number,
    changes: AttributeEdits | undefined,
    writeEntry: (writer: EntryKindWriter, uuid: Uuid) => Eventual<void>,
  ): Promise<number> {
    expectMembers(where, "conditions");
    return writeInBatches({
      queries: this.source,
      query: this.source.parsedForWrites(where, this.kind),
      batchSize,
      changes,
      transact: this.write,
      writeEntry: ({ kinds }, uuid) => writeEntry(kinds[this.kind.name] as EntryKindWriter, uuid),
    });
  }

  /** Wraps a method of `EntryKindWriter` so that it runs in its own transaction. */
  #alone<Name extends keyof EntryKindWriter>(name: Name): Promising<EntryKindWriter[Name]> {
    type Calls = Readonly<Record<Name, (...given: unknown[]) => Promise<unknown>>>;
    const call = (...given: unknown[]) => this.write(({ kinds }) => (kinds[this.kind.name] as Calls)[name](...given));
    return copying(call) as Promising<EntryKindWriter[Name]>;
  }
}
