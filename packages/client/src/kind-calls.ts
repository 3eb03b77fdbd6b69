import {
  type EntryKind,
  type KindQueryOptions,
  KindReader,
  type MemorySource,
  type TotalsOptions,
  type WatchEntries,
} from "@concordat/replica/portable";
import type { DraftKind } from "./write/draft.js";
import type { LocalWriter } from "./write/local-writer.js";

export interface KindContext {
  readonly writer: LocalWriter;
  readonly watch: WatchEntries;
  readonly closing: AbortSignal;
}

/** Implements `client.kinds.NAME`. Each write runs in its own transaction. */
export class ClientKindCalls extends KindReader<MemorySource> {
  constructor(
    kind: EntryKind,
    source: MemorySource,
    private readonly context: KindContext,
  ) {
    super(kind, source);
  }

  readonly create = this.#alone("create");
  readonly modify = this.#alone("modify");
  readonly delete = this.#alone("delete");
  readonly modifyAll = this.#alone("modifyAll");
  readonly deleteAll = this.#alone("deleteAll");

  live(options?: KindQueryOptions, signal?: AbortSignal): ReturnType<MemorySource["live"]> {
    return this.source.live(options, this.kind, this.context.watch, [signal, this.context.closing]);
  }

  liveTotals(options?: TotalsOptions, signal?: AbortSignal): ReturnType<MemorySource["liveTotals"]> {
    return this.source.liveTotals(options, this.kind, this.context.watch, [signal, this.context.closing]);
  }

  /** Wraps a method of `DraftKind` so that it runs in its own transaction. */
  #alone<Name extends keyof DraftKind>(name: Name): DraftKind[Name] {
    type Calls = Readonly<Record<Name, (...given: unknown[]) => Promise<unknown>>>;
    const call = (...given: unknown[]) =>
      this.context.writer.transact(({ kinds }) => (kinds[this.kind.name] as Calls)[name](...given));
    return call as DraftKind[Name];
  }
}
