import type { Row, Rows } from "../model/row.js";

/** Hashes a string to 32 bits, with FNV-1a and a final mix. */
const hash = (text: string, salt: number): number => {
  let state = salt ^ 0x811c9dc5;
  for (let at = 0; at < text.length; at += 1) state = Math.imul(state ^ text.charCodeAt(at), 0x01000193);
  state = Math.imul(state ^ (state >>> 16), 0x85ebca6b);
  return (state ^ (state >>> 13)) >>> 0;
};

/** Random choices that depend only on a name. The generator is sfc32. */
export class Chance {
  readonly #state: Uint32Array;

  constructor(name: string) {
    this.#state = Uint32Array.from([1, 2, 3, 4], (salt) => hash(name, salt));
    for (let round = 0; round < 12; round += 1) this.#next();
  }

  fraction(): number {
    return this.#next() / 2 ** 32;
  }

  bytes(length: number): Uint8Array {
    return new Uint8Array(length).map(() => this.#next());
  }

  /** Returns an integer from 0 to `count - 1`. */
  below(count: number): number {
    return Math.floor(this.fraction() * count);
  }

  is(probability: number): boolean {
    return this.fraction() < probability;
  }

  /** Chooses one of the items, of which there must be at least one. */
  pick<T>(items: readonly T[]): T {
    return items[this.below(items.length)] as T;
  }

  shuffle<T>(items: readonly T[]): T[] {
    const rest = [...items];
    return items.flatMap(() => rest.splice(this.below(rest.length), 1));
  }

  /** Chooses an item by the hash of its UUID, so that a step keeps its meaning when the shrinker removes other steps. */
  pickByUuid<T extends Pick<Row, "uuid"> = Rows[number]>(items: readonly T[]): T | undefined {
    const salt = this.#next();
    return items.toSorted((one, other) => hash(one.uuid, salt) - hash(other.uuid, salt))[0];
  }

  #next(): number {
    const state = this.#state;
    const [a, b, c, counter] = [state[0] as number, state[1] as number, state[2] as number, state[3] as number];
    const result = (a + b + counter) >>> 0;
    state[0] = b ^ (b >>> 9);
    state[1] = c + (c << 3);
    state[2] = ((c << 21) | (c >>> 11)) + result;
    state[3] = counter + 1;
    return result;
  }
}
