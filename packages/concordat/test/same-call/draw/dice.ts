import { createHash } from "node:crypto";
import type { Random } from "@concordat/replica";
import { seededRandom } from "../../../../../scripts/testing/seeded-random.js";

/** Draws choices that depend only on a name, such as a seed and a scenario. */
export class Dice {
  readonly random: Random;

  constructor(name: string) {
    // The generator's first values would be similar for consecutive seeds.
    this.random = seededRandom(createHash("sha256").update(name).digest().readUInt32BE());
  }

  chance(probability: number): boolean {
    return this.random.fraction() < probability;
  }

  /** Returns one of the choices, or `undefined` if there is none. */
  pickAny<T>(choices: readonly T[]): T | undefined {
    return choices[Math.floor(this.random.fraction() * choices.length)];
  }

  /** Returns one of the choices. The list must not be empty. */
  pick<T>(choices: readonly T[]): T {
    return this.pickAny(choices) as T;
  }

  /** Returns between 0 and `countMax` results of `draw`. */
  several<T>(countMax: number, draw: () => T): T[] {
    return Array.from({ length: Math.floor(this.random.fraction() * (countMax + 1)) }, draw);
  }
}
