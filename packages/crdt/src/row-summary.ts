import { isBlank, type PackedRow, purgedOf, seenOf, writeWord } from "./packed-row.js";

/**
 * The size of the digest of a set of rows.
 *
 * @internal
 */
export const ROWS_DIGEST_BYTES = 16;

/**
 * Summarises a set of version vector rows by their count, their minimum and maximum times, and a digest. Rows that
 * cover no changes are ignored.
 *
 * The digest is the sum of the rows' hashes. It does not depend on their order, and the summaries of two disjoint sets
 * add up to the summary of their union. See section 13.10 of the protocol.
 *
 * @internal
 */
export class RowSummary {
  count = 0;
  /** The lowest and highest `seen` time, and the highest `purged` time, in microseconds. */
  oldestSeen = Number.POSITIVE_INFINITY;
  newestSeen = 0;
  newestPurged = 0;
  #sum1 = 0;
  #sum2 = 0;
  #sum3 = 0;
  #sum4 = 0;

  get digest(): Uint8Array {
    const bytes = new Uint8Array(ROWS_DIGEST_BYTES);
    for (const [at, sum] of [this.#sum1, this.#sum2, this.#sum3, this.#sum4].entries()) writeWord(sum, bytes, 4 * at);
    return bytes;
  }

  add(other: RowSummary): this {
    this.count += other.count;
    this.oldestSeen = Math.min(this.oldestSeen, other.oldestSeen);
    this.newestSeen = Math.max(this.newestSeen, other.newestSeen);
    this.newestPurged = Math.max(this.newestPurged, other.newestPurged);
    this.#addHash(other.#sum1, other.#sum2, other.#sum3, other.#sum4);
    return this;
  }

  /**
   * Adds a row. Its hash is the 128-bit MurmurHash3 for x86 (Austin Appleby, public domain) of its twelve words. A
   * cryptographic hash would take longer than reading the row from disk, and would add no security, because a malicious
   * partner can achieve the same effect as a collision by reporting false rows.
   */
  addRow(row: PackedRow): void {
    if (isBlank(row)) return;
    const seen = seenOf(row);
    this.count += 1;
    this.oldestSeen = Math.min(this.oldestSeen, seen);
    this.newestSeen = Math.max(this.newestSeen, seen);
    this.newestPurged = Math.max(this.newestPurged, purgedOf(row));
    let h1 = 0;
    let h2 = 0;
    let h3 = 0;
    let h4 = 0;
    for (let at = 0; at < row.length; at += 4) {
      h1 = step(h1 ^ scramble(row[at] as number, C1, 15, C2), 19, h2, 0x561ccd1b);
      h2 = step(h2 ^ scramble(row[at + 1] as number, C2, 16, C3), 17, h3, 0x0bcaa747);
      h3 = step(h3 ^ scramble(row[at + 2] as number, C3, 17, C4), 15, h4, 0x96cd1c35);
      h4 = step(h4 ^ scramble(row[at + 3] as number, C4, 18, C1), 13, h1, 0x32ac3b17);
    }
    const bytes = row.byteLength;
    const total = ((h1 ^ bytes) + (h2 ^ bytes) + (h3 ^ bytes) + (h4 ^ bytes)) | 0;
    h2 = avalanche((h2 ^ bytes) + total);
    h3 = avalanche((h3 ^ bytes) + total);
    h4 = avalanche((h4 ^ bytes) + total);
    h1 = (avalanche(total) + h2 + h3 + h4) | 0;
    this.#addHash(h1, h2 + h1, h3 + h1, h4 + h1);
  }

  #addHash(h1: number, h2: number, h3: number, h4: number): void {
    this.#sum1 = (this.#sum1 + h1) | 0;
    this.#sum2 = (this.#sum2 + h2) | 0;
    this.#sum3 = (this.#sum3 + h3) | 0;
    this.#sum4 = (this.#sum4 + h4) | 0;
  }
}

const [C1, C2, C3, C4] = [0x239b961b, 0xab0e9789 | 0, 0x38b34ae5, 0xa1e38b93 | 0];

const rotate = (word: number, bits: number): number => (word << bits) | (word >>> (32 - bits));

const scramble = (word: number, first: number, bits: number, second: number): number =>
  Math.imul(rotate(Math.imul(word, first), bits), second);

const step = (state: number, bits: number, neighbour: number, constant: number): number =>
  (Math.imul(rotate(state, bits) + neighbour, 5) + constant) | 0;

/** The finalizer of MurmurHash3. Each input bit changes about half of the output bits. */
export const avalanche = (word: number): number => {
  const first = Math.imul(word ^ (word >>> 16), 0x85ebca6b);
  const second = Math.imul(first ^ (first >>> 13), 0xc2b2ae35);
  return second ^ (second >>> 16);
};
