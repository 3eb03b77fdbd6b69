const BLOCK_BYTES = 64;
const ROUNDS = 64;

const PRIMES: number[] = [];
for (let candidate = 2; PRIMES.length < ROUNDS; candidate += 1)
  if (PRIMES.every((prime) => candidate % prime !== 0)) PRIMES.push(candidate);

/** The standard defines its constants as the first 32 bits of the fractions of these roots. */
const fractionsOf = (roots: readonly number[]): number[] => roots.map((root) => (root * 2 ** 32) | 0);
const INITIAL_STATE = fractionsOf(PRIMES.slice(0, 8).map(Math.sqrt));
const ROUND_CONSTANTS = fractionsOf(PRIMES.map(Math.cbrt));

type State = [number, number, number, number, number, number, number, number];

/**
 * Computes a SHA-256 hash (FIPS 180-4). The client only identifies entries and values with it, and hashes no secrets.
 *
 * `crypto.subtle` is missing in React Native and on plain HTTP, and a general library would add 2 KB to every page.
 */
export const sha256 = (message: Uint8Array): Uint8Array => {
  // The message is followed by one set bit, by zeros, and by its length in bits.
  const padded = new Uint8Array(Math.ceil((message.length + 9) / BLOCK_BYTES) * BLOCK_BYTES);
  const view = new DataView(padded.buffer);
  padded.set(message);
  padded[message.length] = 0x80;
  view.setUint32(padded.length - 8, message.length / 2 ** 29);
  view.setUint32(padded.length - 4, message.length << 3);

  const words = new Int32Array(ROUNDS);
  const word = (at: number): number => words[at] as number;
  let state = INITIAL_STATE as State;
  for (let start = 0; start < padded.length; start += BLOCK_BYTES) {
    let [a, b, c, d, e, f, g, h] = state;
    for (let at = 0; at < ROUNDS; at += 1) {
      words[at] =
        at < 16
          ? view.getInt32(start + 4 * at)
          : lowerSigma(word(at - 2), 17, 19, 10) + word(at - 7) + lowerSigma(word(at - 15), 7, 18, 3) + word(at - 16);
      const first = h + upperSigma(e, 6, 11, 25) + ((e & f) ^ (~e & g)) + (ROUND_CONSTANTS[at] as number) + word(at);
      const second = upperSigma(a, 2, 13, 22) + ((a & b) ^ (a & c) ^ (b & c));
      h = g;
      g = f;
      f = e;
      e = (d + first) | 0;
      d = c;
      c = b;
      b = a;
      a = (first + second) | 0;
    }
    state = [a, b, c, d, e, f, g, h].map((value, at) => (value + (state[at] as number)) | 0) as State;
  }
  for (const [at, value] of state.entries()) view.setInt32(4 * at, value);
  return padded.slice(0, 32);
};

const rotated = (word: number, bits: number): number => (word >>> bits) | (word << (32 - bits));

const upperSigma = (word: number, first: number, second: number, third: number): number =>
  rotated(word, first) ^ rotated(word, second) ^ rotated(word, third);

const lowerSigma = (word: number, first: number, second: number, shift: number): number =>
  rotated(word, first) ^ rotated(word, second) ^ (word >>> shift);
