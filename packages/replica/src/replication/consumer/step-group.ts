import { type EntryState, newestChangesByServer, type ServerUuid, type Uuid } from "@concordat/crdt";
import {
  type Cursor,
  type EntryLimits,
  readEntry,
  readEntryUuid,
  refuseFalsePlace,
  type StreamStep,
  type ValidatedEntry,
  validateEntries,
} from "@concordat/protocol";
import { REPLICA_LIMITS } from "../../runtime/replica-limits.js";

/** A validated record. Its state is decoded on demand, since most writes merge without it. */
export class ReceivedEntry {
  readonly uuid: Uuid;

  constructor(
    readonly record: Uint8Array,
    private readonly servers: readonly ServerUuid[],
    readonly newestMicros: number,
  ) {
    this.uuid = readEntryUuid(record);
  }

  /** Decodes anew at each call, to save memory. */
  state(): EntryState {
    return readEntry(this.record, this.servers);
  }
}

export interface AppliedGroup {
  readonly entries: readonly ReceivedEntry[];
  /** The position that they reach; `undefined` without a chunk. */
  readonly cursor: Cursor | undefined;
  readonly isEnd: boolean;
  /** The time of the newest change in them by this very server; 0 if there is none. */
  readonly newestOwnMicros: number;
  /** Changes beyond what the stream's end claims: the newest time of each server, in microseconds. */
  readonly early: ReadonlyMap<ServerUuid, number>;
}

/** Checks and groups the chunks of a stream, since one commit for four costs less than four. */
export class StepGroup {
  readonly #ownIndex: number;
  #entries: ReceivedEntry[] = [];
  /** The number of complete entries. The rest are parts of one entry. */
  #wholeCount = 0;
  #partedBytes = 0;
  #chunks = 0;
  #cursor: Cursor | undefined;
  #isEnd = false;
  #newestOwnMicros = 0;
  #early = new Map<ServerUuid, number>();

  /**
   * @param own the server that pulls.
   * @param claimedMicros what it will have seen of each of `servers` after the stream.
   * @param partedBytesMax how much of an entry in parts is held until it is complete.
   */
  constructor(
    private readonly servers: readonly ServerUuid[],
    own: ServerUuid,
    private readonly claimedMicros: readonly number[],
    private readonly partedBytesMax: number,
  ) {
    this.#ownIndex = servers.indexOf(own);
  }

  /** @throws ProtocolError as `validateEntry`, and `false_claim`; adds nothing then. */
  add({ chunk, end, isParted }: StreamStep, limits: EntryLimits): void {
    const held = { ...limits, ownIndex: this.#ownIndex, claimedMicros: this.claimedMicros };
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

  /** Whether there is anything to apply; incomplete entries never are. */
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
      if (ts > (this.claimedMicros[this.servers.indexOf(server)] ?? 0))
        this.#early.set(server, Math.max(ts, this.#early.get(server) ?? 0));
    return entry;
  }
}
