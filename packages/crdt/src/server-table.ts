import { lastWordOfSuffix, packServer, UUID_WORDS, unpackServer } from "./packed-row.js";
import { avalanche } from "./row-summary.js";
import type { ServerUuid } from "./uuid.js";

/**
 * The list of servers that a record refers to by index. A plain array satisfies this interface.
 *
 * @internal
 */
export interface ServerList {
  readonly length: number;
  at(index: number): ServerUuid | undefined;
}

/** The number of UUID strings that a table caches. Creating a string, or parsing one, takes about 0.3 µs. */
const CACHED_MAX = 8_192;
/** The size of the hash index relative to the table's capacity, which keeps it at most three quarters full. */
const SLOTS_PER_SERVER = 4 / 3;
/** The number of hash chains in the index that groups servers by node. */
const CHAINS = 4_096;
/** Up to this many servers, scanning the table is cheaper than maintaining an index that groups servers by node. */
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
  /**
   * An open-addressing hash index. A free slot is 0. In an occupied slot, the bits in `#indexMask` store the server's
   * index plus one, and the remaining bits store its hash. Comparing the hash first means that a lookup rarely has to
   * read another server's UUID.
   */
  #slots = new Int32Array(1);
  #indexMask = 0;
  /** The capacity that was last passed to `reserve`. */
  #reserved = 0;
  readonly #indexes = new Map<ServerUuid, number>();
  /**
   * A cache of UUID strings, addressed by server index modulo `CACHED_MAX`. `#stringIndexes` records which server
   * occupies each slot.
   */
  readonly #strings: ServerUuid[] = [];
  readonly #stringIndexes: number[] = [];
  /** Hash chains that group the first `length` servers by UUID suffix. All of a node's writer UUIDs share a suffix. */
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

  /** Returns the servers from index `start` onwards. */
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

  /**
   * Like `find`, but takes the UUID at the start of a packed row.
   *
   * @param likelyIndex an index to try first. A copy of a database has the same table as the original.
   */
  findPacked(row: Int32Array, likelyIndex = NONE): number {
    if (likelyIndex >= 0 && likelyIndex < this.#length && this.#isAt(likelyIndex, row)) return likelyIndex;
    return this.#indexIn(this.#slotOf(row, hashOf(row, 0)));
  }

  /** Like `indexOf`, but takes the UUID at the start of a packed row. */
  addPacked(row: Int32Array): number {
    const length = this.#length;
    // Resizing rehashes all servers, so a table that is still being filled doubles its capacity. A table that was
    // loaded at its reserved size rarely gains many more servers, so it grows by only a sixteenth to avoid wasting
    // memory.
    if (length * UUID_WORDS === this.#words.length)
      this.#growTo(length + Math.max(4, length >> 4, length - this.#reserved));
    const hash = hashOf(row, 0);
    const slot = this.#slotOf(row, hash);
    if (this.#slots[slot] !== 0) return this.#indexIn(slot);
    for (let word = 0; word < UUID_WORDS; word += 1) this.#words[length * UUID_WORDS + word] = row[word] as number;
    this.#length += 1;
    this.#slots[slot] = (hash & ~this.#indexMask) | this.#length;
    return length;
  }

  /** Copies the UUID at `index` to the start of a packed row. */
  copyTo(index: number, row: Int32Array): void {
    for (let word = 0; word < UUID_WORDS; word += 1) row[word] = this.#words[index * UUID_WORDS + word] as number;
  }

  /** Allocates memory for `capacity` servers at once. */
  reserve(capacity: number): void {
    this.#reserved = capacity;
    if (capacity * UUID_WORDS > this.#words.length) this.#growTo(capacity);
  }

  /**
   * Yields the indexes of the servers whose UUIDs end with `suffix`, newest first. The suffix must have at least eight
   * digits.
   *
   * @param among the only indexes to test. They are yielded in the given order.
   */
  *indexesEndingWith(suffix: string, among?: readonly number[]): Generator<number> {
    const lastWord = lastWordOfSuffix(suffix);
    if (among) {
      yield* among.filter((index) => this.#lastWordOf(index) === lastWord && this.at(index)?.endsWith(suffix));
      return;
    }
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

  #growTo(capacity: number): void {
    const words = new Int32Array(capacity * UUID_WORDS);
    words.set(this.#words);
    const slots = new Int32Array(Math.ceil(capacity * SLOTS_PER_SERVER) + 1);
    const indexMask = -1 >>> Math.clz32(capacity);
    for (let index = 0; index < this.#length; index += 1) {
      const hash = hashOf(words, index * UUID_WORDS);
      let slot = firstSlot(hash, slots);
      while (slots[slot] !== 0) slot = nextSlot(slot, slots);
      slots[slot] = (hash & ~indexMask) | (index + 1);
    }
    [this.#words, this.#slots, this.#indexMask, this.#chains] = [words, slots, indexMask, undefined];
  }

  /**
   * Returns the slot that contains the UUID at the start of `row`. If the UUID is not in the table, returns the free
   * slot where it would be inserted.
   */
  #slotOf(row: Int32Array, hash: number): number {
    const slots = this.#slots;
    for (let slot = firstSlot(hash, slots); ; slot = nextSlot(slot, slots)) {
      const held = slots[slot] as number;
      if (held === 0 || (((held ^ hash) & ~this.#indexMask) === 0 && this.#isAt(this.#indexIn(slot), row))) return slot;
    }
  }

  /** Returns the index of the server in a slot, or -1 if the slot is free. */
  #indexIn(slot: number): number {
    return ((this.#slots[slot] as number) & this.#indexMask) - 1;
  }

  #isAt(index: number, row: Int32Array): boolean {
    for (let word = 0; word < UUID_WORDS; word += 1)
      if (this.#words[index * UUID_WORDS + word] !== row[word]) return false;
    return true;
  }
}

/** Hashes the UUID that starts at index `at` in `words`. */
const hashOf = (words: Int32Array, at: number): number => {
  let hash = 0;
  for (let word = 0; word < UUID_WORDS; word += 1) hash = avalanche(hash ^ (words[at + word] as number));
  return hash;
};

const firstSlot = (hash: number, slots: Int32Array): number => (hash >>> 1) % slots.length;
const nextSlot = (slot: number, slots: Int32Array): number => (slot + 1 === slots.length ? 0 : slot + 1);

/** Packs `server` into `row`, and returns `row`. Throws a `RangeError` if `server` is not a lower-case UUID. */
export const expectServer = (server: ServerUuid, row: Int32Array): Int32Array => {
  if (packServer(server, row)) return row;
  throw new RangeError(`A server UUID must be a lower-case UUID, but got ${JSON.stringify(server)}.`);
};
