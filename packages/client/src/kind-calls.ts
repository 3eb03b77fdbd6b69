import {
  type EntryKind,
  type KindQueryOptions,
  KindReader,
  type MemorySource,
  type TotalsOptions,
  type Uuid,
  type WatchEntries,
} from "@concordat/replica/portable";
import { copying, expectAlone } from "@concordat/replica/portable/internal";
import { ClientError } from "./api/client-error.js";
import type { FileCalls } from "./files/file-calls.js";
import type { DraftKind } from "./write/draft.js";
import type { LocalWriter } from "./write/local-writer.js";

export interface KindContext {
  readonly writer: LocalWriter;
  readonly files: FileCalls;
  readonly watch: WatchEntries;
  /** Returns the signal that ends a live query which starts now. */
  readonly endOfReading: () => AbortSignal;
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
  readonly expect = expectAlone;
  readonly modifyAll = unbatched(this.#alone("modifyAll"));
  readonly deleteAll = unbatched(this.#alone("deleteAll"));

  readonly putFile = (uuid: Uuid, name: string, file: Blob) => this.context.files.put(this.kind, uuid, name, file);
  readonly getFile = (uuid: Uuid, name: string) => this.context.files.get(this.kind, uuid, name);
  readonly deleteFile = (uuid: Uuid, name: string) => this.context.files.delete(this.kind, uuid, name);

  live(options?: KindQueryOptions, signal?: AbortSignal): ReturnType<MemorySource["live"]> {
    return this.source.live(options, this.kind, this.context.watch, this.#signalsWith(signal));
  }

  liveTotals(options?: TotalsOptions, signal?: AbortSignal): ReturnType<MemorySource["liveTotals"]> {
    return this.source.liveTotals(options, this.kind, this.context.watch, this.#signalsWith(signal));
  }

  /** A live query starts only when it is read, and starts again for each subscriber. */
  #signalsWith(signal: AbortSignal | undefined): Iterable<AbortSignal | undefined> {
    return { [Symbol.iterator]: () => [signal, this.context.endOfReading()].values() };
  }

  /** Wraps a method of `DraftKind` so that it runs in its own transaction. */
  #alone<Name extends keyof DraftKind>(name: Name): DraftKind[Name] {
    type Calls = Readonly<Record<Name, (...given: unknown[]) => Promise<unknown>>>;
    const call = (...given: unknown[]) =>
      this.context.writer.transactAtOnce(({ kinds }) => (kinds[this.kind.name] as Calls)[name](...given));
    return copying(call) as DraftKind[Name];
  }
}

/** Adds an explanation to the error of a bulk write that is too large, because a client has no `batchSize`. */
const unbatched =
  <Given extends unknown[]>(write: (...given: Given) => Promise<number>) =>
  (...given: Given): Promise<number> =>
    write(...given).catch((error: unknown) => {
      if (!(error instanceof ClientError && error.code === "transaction_too_large")) throw error;
      const advice =
        "The client does not batch, and has no batchSize. Narrow the condition, or make the call on the server.";
      throw new ClientError(error.code, `${error.message} ${advice}`);
    });
