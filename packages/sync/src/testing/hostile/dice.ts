import type { Random } from "@concordat/replica";

/** Draws the choices of one history from a seeded source. */
export class Dice {
  constructor(readonly random: Random) {}

  chance(probability: number): boolean {
    return this.random.fraction() < probability;
  }

  /** Returns an integer from `min` to `max`, both inclusive. */
  between(min: number, max: number): number {
    return min + Math.floor(this.random.fraction() * (max - min + 1));
  }

  pick<T>(choices: readonly T[]): T {
    return choices[this.between(0, choices.length - 1)] as T;
  }

  /** Returns a list of `min` to `max` drawn items. */
  list<T>(min: number, max: number, draw: (index: number) => T): T[] {
    return Array.from({ length: this.between(min, max) }, (_, index) => draw(index));
  }

  /** Returns a drawn value with the given probability, and `undefined` otherwise. */
  maybe<T>(probability: number, draw: () => T): T | undefined {
    return this.chance(probability) ? draw() : undefined;
  }

  hexDigits(count: number): string {
    return Buffer.from(this.random.bytes(count)).toString("hex").slice(0, count);
  }
}
