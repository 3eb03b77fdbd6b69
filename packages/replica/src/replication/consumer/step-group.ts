import { type EntryState, newestChangesByServer, type ServerList, type ServerUuid, type Uuid } from "@concordat/crdt";
import {
  type Cursor,
  type EntryLimits,
  readEntry,
  readEntryUuid,
  refuseFalsePlace,
  type StreamServers,
  type StreamStep,
  type ValidatedEntry,
  validateEntries,
} from "@concordat/protocol";
import { REPLICA_LIMITS } from "../../runtime/replica-limits.js";

/** A validated record from a supplier. It is decoded on demand, because most updates can be merged without decoding. */
export class ReceivedEntry {
  readonly uuid: Uuid;

  constructor(
    readonly record: Uint8Array,
    private readonly servers: ServerList,
    readonly newestMicros: number,
  ) {
    this.uuid = readEntryUuid(record);
  }

  /** Decodes the record. The result is not cached, to save memory. */
  state(): EntryState {
    return readEntry(this.record, this.servers);
  }
}

export interface AppliedGroup {
  readonly entries: readonly ReceivedEntry[];
  /** The position in the supplier's feed after these entries. It is `undefined` if the group has no complete chunk. */
  readonly cursor: Cursor | undefined;
  readonly isEnd: boolean;
  /** The timestamp of the newest change in these entries that is attributed to this node, or 0 if there is none. */
  readonly newestOwnMicros: number;
  /**
   * For each server with changes that are newer than the stream's final version vector, the time of its newest change
   * in microseconds.
   */
  readonly early: ReadonlyMap<ServerUuid, number>;
}

/**
 * Validates the chunks of a stream and collects them in groups, because one large commit is cheaper than several small
 * ones.
 */
export class StepGroup {
  #entries: ReceivedEntry[] = [];
  /** The number of complete entries at the start of `#entries`. The rest are parts of one large entry. */
  #wholeCount = 0;
  #partedBytes = 0;
  #chunks = 0;
  #cursor: Cursor | undefined;
  #isEnd = false;
  #newestOwnMicros = 0;
  #early = new Map<ServerUuid, number>();

  /**
   * @param own the writer UUID of the node that pulls.
   * @param claimedMicrosAt returns the time up to which that node will have seen a server's changes once the stream
   * ends.
   * @param partedBytesMax how many bytes of a multi-part entry may be buffered until it is complete.
   */
  constructor(
    private readonly servers: StreamServers,
    private readonly own: ServerUuid,
    private readonly claimedMicrosAt: (index: number) => number,
    private readonly partedBytesMax: number,
  ) {}

  /**
   * Validates one step of the stream, and adds it to the group. An invalid step is not added.
   *
   * @throws ProtocolError `false_claim`, or any error of `validateEntry`.
   */
  add({ chunk, end, isParted }: StreamStep, limits: EntryLimits): void {
    const held = { ...limits, ownIndex: this.servers.find(this.own), claimedMicrosAt: this.claimedMicrosAt };
    if (chunk) {
      const validated = validateEntries(chunk.records, this.servers, held);
      const entries = validated.map((one, index) => this.#received(chunk.records.at(index), one));
      this.#entries = this.#entries.concat(entries);
      this.#chunks += 1;
      if (isParted) this.#partedBytes += chunk.records.bytes.length;
      if (isParted && this.#partedBytes <= this.partedBytesMax) return;
      this.#partedBytes = 0;
    }
    this.#wholeCount = this.#entries.length;
    this.#cursor = end?.cursor ?? chunk?.cursor ?? this.#cursor;
    this.#isEnd = end !== undefined;
  }

  /** Whether the group must be applied before the next `add`. */
  get isFull(): boolean {
    return this.#isEnd || (this.hasWhole && this.#chunks >= REPLICA_LIMITS.chunksAppliedMax);
  }

  /** Whether the group has anything to apply. An incomplete entry is ignored. */
  get hasWhole(): boolean {
    return this.#cursor !== undefined;
  }

  take(): AppliedGroup {
    const group = {
      entries: this.#entries.slice(0, this.#wholeCount),
      cursor: this.#cursor,
      isEnd: this.#isEnd,
      newestOwnMicros: this.#newestOwnMicros,
      early: this.#early,
    };
    this.#entries = this.#entries.slice(this.#wholeCount);
    this.#wholeCount = 0;
    this.#chunks = 0;
    this.#cursor = undefined;
    if (this.#entries.length > 0) return group;
    this.#newestOwnMicros = 0;
    this.#early = new Map();
    return group;
  }

  #received(record: Uint8Array, validated: ValidatedEntry): ReceivedEntry {
    const { isEarly, isPlain, newestMicros, newestOwnMicros } = validated;
    const entry = new ReceivedEntry(record, this.servers, newestMicros);
    if (!isPlain) refuseFalsePlace(entry.state());
    if (newestOwnMicros > this.#newestOwnMicros) this.#newestOwnMicros = newestOwnMicros;
    for (const [server, ts] of isEarly ? newestChangesByServer(entry.state()) : [])
      if (ts > this.claimedMicrosAt(this.servers.find(server)))
        this.#early.set(server, Math.max(ts, this.#early.get(server) ?? 0));
    return entry;
  }
}
