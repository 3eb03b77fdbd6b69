import { lastWordOfSuffix, packServer, UUID_WORDS, unpackServer } from "./packed-row.js";
import { avalanche } from "./row-summary.js";
import type { ServerUuid } from "./uuid.js";

/**
 * The servers that a record refers to by index. An array is the simplest such list.
 *
 * @internal
 */
export interface ServerList {
  readonly length: number;
  at(index: number): ServerUuid | undefined;
}

/** The number of UUID strings that a table keeps. Creating a string, or parsing one, takes about 0.3 µs. */
const CACHED_MAX = 8_192;
/** The size of the hash index relative to the table's capacity, which keeps it at most three quarters full. */
const SLOTS_PER_SERVER = 4 / 3;
/** A table doubles up to this capacity. It then grows by a sixteenth, so that little of its memory is unused. */
const DOUBLED_MAX = 16_384;
/** The number of chains in the index by node. */
const CHAINS = 4_096;
/** Up to this length, scanning the table is cheaper than keeping an index by node. */
const SCANNED_MAX = 256;

const NONE = -1;
const PARSED = new Int32Array(UUID_WORDS);

/**
 * Maps the server indexes in stored records to server UUIDs, and back. The table is append-only, so that old records
 * stay readable. It takes about 26 bytes for each server, and creates UUID strings only on demand.
 *
 * @internal
 */
export class ServerTable implements ServerList {
  #length = 0;
  #words = new Int32Array(0);
  /** An open-addressing hash index. A slot holds a server's index plus one, or 0 if it is free. */
  #slots = new Int32Array(1);
  readonly #indexes = new Map<ServerUuid, number>();
  /** Each cached string is at its index modulo `CACHED_MAX`, and `#stringIndexes` says which index that is. */
  readonly #strings: ServerUuid[] = [];
  readonly #stringIndexes: number[] = [];
  /** Chains the first `length` servers by the end of their UUIDs, which the writers of one node share. */
  #chains: { readonly last: Int32Array; readonly previous: Int32Array; length: number } | undefined;

  constructor(servers: Iterable<ServerUuid> = []) {
    for (const server of servers) this.indexOf(server);
  }

  get length(): number {
    return this.#length;
  }

  /** A read-only view of the table, for decoding records. */
  get servers(): ServerList {
    return this;
  }

  at(index: number): ServerUuid | undefined {
    const slot = index & (CACHED_MAX - 1);
    if (this.#stringIndexes[slot] === index) return this.#strings[slot];
    if (!(index >= 0 && index < this.#length)) return undefined;
    const server = unpackServer(this.#words, index * UUID_WORDS);
    this.#strings[slot] = server;
    this.#stringIndexes[slot] = index;
    return server;
  }

  /** Returns the servers from the index `start` on. */
  slice(start = 0, end = this.#length): ServerUuid[] {
    return Array.from({ length: Math.min(end, this.#length) - start }, (_, at) => this.at(start + at) as ServerUuid);
  }

  has(server: ServerUuid): boolean {
    return this.find(server) !== NONE;
  }

  /** Returns the index of a server, or -1 if it is not in the table. */
  find(server: ServerUuid): number {
    const cached = this.#indexes.get(server);
    if (cached !== undefined) return cached;
    const index = this.#length > 0 && packServer(server, PARSED) ? this.findPacked(PARSED) : NONE;
    if (index === NONE) return NONE;
    if (this.#indexes.size >= CACHED_MAX) this.#indexes.clear();
    this.#indexes.set(server, index);
    return index;
  }

  /** Returns the index of a server, and adds the server if it is new. */
  readonly indexOf = (server: ServerUuid): number => {
    const known = this.find(server);
    return known === NONE ? this.addPacked(expectServer(server, PARSED)) : known;
  };

  /** Like `find`, for the UUID at the start of a packed row. */
  findPacked(row: Int32Array): number {
    return (this.#slots[this.#slotOf(row, 0)] as number) - 1;
  }

  /** Like `indexOf`, for the UUID at the start of a packed row. */
  addPacked(row: Int32Array): number {
    const length = this.#length;
    if (length * UUID_WORDS === this.#words.length)
      this.reserve(length < DOUBLED_MAX ? Math.max(4, 2 * length) : length + (length >> 4));
    const slot = this.#slotOf(row, 0);
    if (this.#slots[slot] !== 0) return (this.#slots[slot] as number) - 1;
    for (let word = 0; word < UUID_WORDS; word += 1) this.#words[length * UUID_WORDS + word] = row[word] as number;
    this.#length += 1;
    this.#slots[slot] = this.#length;
    return length;
  }

  /** Copies the UUID at `index` to the start of a packed row. */
  copyTo(index: number, row: Int32Array): void {
    for (let word = 0; word < UUID_WORDS; word += 1) row[word] = this.#words[index * UUID_WORDS + word] as number;
  }

  /** Allocates memory for `capacity` servers at once. */
  reserve(capacity: number): void {
    if (capacity * UUID_WORDS <= this.#words.length) return;
    const words = new Int32Array(capacity * UUID_WORDS);
    words.set(this.#words);
    this.#words = words;
    this.#slots = new Int32Array(Math.ceil(capacity * SLOTS_PER_SERVER) + 1);
    for (let index = 0; index < this.#length; index += 1)
      this.#slots[this.#slotOf(words, index * UUID_WORDS)] = index + 1;
    this.#chains = undefined;
  }

  /** Yields the indexes of the servers whose UUIDs end with `suffix`, last first. It needs at least eight digits. */
  *indexesEndingWith(suffix: string): Generator<number> {
    const lastWord = lastWordOfSuffix(suffix);
    const chains = this.#length > SCANNED_MAX ? this.#currentChains() : undefined;
    let index = chains ? (chains.last[lastWord & (CHAINS - 1)] as number) : this.#length - 1;
    for (; index !== NONE; index = chains ? (chains.previous[index] as number) : index - 1)
      if (this.#lastWordOf(index) === lastWord && this.at(index)?.endsWith(suffix)) yield index;
  }

  #lastWordOf(index: number): number {
    return this.#words[(index + 1) * UUID_WORDS - 1] as number;
  }

  #currentChains(): { readonly last: Int32Array; readonly previous: Int32Array } {
    const capacity = this.#words.length / UUID_WORDS;
    this.#chains ??= { last: new Int32Array(CHAINS).fill(NONE), previous: new Int32Array(capacity), length: 0 };
    const chains = this.#chains;
    for (; chains.length < this.#length; chains.length += 1) {
      const chain = this.#lastWordOf(chains.length) & (CHAINS - 1);
      chains.previous[chains.length] = chains.last[chain] as number;
      chains.last[chain] = chains.length;
    }
    return chains;
  }

  /** Returns the slot that holds the UUID at the word `at` of `uuid`, or else the free slot in which it belongs. */
  #slotOf(uuid: Int32Array, at: number): number {
    const slots = this.#slots;
    const words = this.#words;
    let hash = 0;
    for (let word = 0; word < UUID_WORDS; word += 1) hash = avalanche(hash ^ (uuid[at + word] as number));
    for (let slot = (hash >>> 1) % slots.length; ; slot = slot + 1 === slots.length ? 0 : slot + 1) {
      const start = ((slots[slot] as number) - 1) * UUID_WORDS;
      if (start < 0) return slot;
      let word = 0;
      while (word < UUID_WORDS && words[start + word] === uuid[at + word]) word += 1;
      if (word === UUID_WORDS) return slot;
    }
  }
}

/** Packs `server` into `row`, and returns `row`. Throws a `RangeError` if `server` is not a lower-case UUID. */
export const expectServer = (server: ServerUuid, row: Int32Array): Int32Array => {
  if (packServer(server, row)) return row;
  throw new RangeError(`A server UUID must be a lower-case UUID, but got ${JSON.stringify(server)}.`);
};
