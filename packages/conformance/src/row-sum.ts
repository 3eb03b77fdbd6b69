/*
 * Computes the digest of version vector rows, as specified in section 13.10 of the protocol. The hash of a row is the
 * 128-bit MurmurHash3 for x86 by Austin Appleby, which is in the public domain.
 */

export const ROW_BYTES = 48;

const LANES = [0, 1, 2, 3] as const;
type Lanes = [number, number, number, number];

const MULTIPLIERS: Lanes = [0x239b961b, 0xab0e9789, 0x38b34ae5, 0xa1e38b93];
const BLOCK_ROTATIONS: Lanes = [15, 16, 17, 18];
const STATE_ROTATIONS: Lanes = [19, 17, 15, 13];
const OFFSETS: Lanes = [0x561ccd1b, 0x0bcaa747, 0x96cd1c35, 0x32ac3b17];

/** Returns the 16-byte sum of the row hashes. Each row is 48 bytes long. */
export const sumOfRows = (rows: readonly Uint8Array[]): Uint8Array => {
  const sum = new DataView(new ArrayBuffer(16));
  for (const row of rows) {
    const hash = hashOf(new DataView(row.buffer, row.byteOffset, ROW_BYTES));
    for (const lane of LANES) sum.setUint32(4 * lane, sum.getUint32(4 * lane) + hash[lane]);
  }
  return new Uint8Array(sum.buffer);
};

const hashOf = (row: DataView): Lanes => {
  const state: Lanes = [0, 0, 0, 0];
  for (let block = 0; block < ROW_BYTES; block += 16) {
    for (const lane of LANES) {
      const next = ((lane + 1) % 4) as typeof lane;
      const multiplied = Math.imul(row.getUint32(block + 4 * lane), MULTIPLIERS[lane]);
      const mixed = state[lane] ^ Math.imul(rotated(multiplied, BLOCK_ROTATIONS[lane]), MULTIPLIERS[next]);
      state[lane] = (Math.imul(rotated(mixed, STATE_ROTATIONS[lane]) + state[next], 5) + OFFSETS[lane]) | 0;
    }
  }
  return spread(spread(state.map((word) => word ^ ROW_BYTES) as Lanes).map(finalized) as Lanes);
};

const rotated = (word: number, bits: number): number => (word << bits) | (word >>> (32 - bits));

/**
 * Mixes the 32-bit lanes of the hash. The first lane becomes the sum of all lanes, and that sum is added to each other
 * lane.
 */
const spread = ([first, ...others]: Lanes): Lanes => {
  const total = others.reduce((sum, word) => sum + word, first) | 0;
  return [total, ...others.map((word) => (word + total) | 0)] as Lanes;
};

const finalized = (word: number): number => {
  let mixed = Math.imul(word ^ (word >>> 16), 0x85ebca6b);
  mixed = Math.imul(mixed ^ (mixed >>> 13), 0xc2b2ae35);
  return mixed ^ (mixed >>> 16);
};
