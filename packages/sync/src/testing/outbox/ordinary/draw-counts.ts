import type { Action } from "../actions.js";
import { DRAWN_NAMES } from "./api-list.js";

interface Count {
  rejections: number;
  faults: number;
}

/** Counts, for each drawn method and option, its actions that were rejected and its actions that met a network fault. */
export class DrawCounts {
  readonly #countsByName = new Map<string, Count>(DRAWN_NAMES.map((name) => [name, { rejections: 0, faults: 0 }]));

  add(actions: readonly Action[]): void {
    for (const { hasMetFault, timesListed, uses } of actions)
      for (const name of uses) {
        const count = this.#countsByName.get(name);
        if (!count) throw new Error(`The profile has drawn ${name}, which api-list.ts does not mark as drawn.`);
        if (timesListed > 0) count.rejections += 1;
        if (hasMetFault) count.faults += 1;
      }
  }

  /** Returns the names that have not met both a rejection and a network fault. */
  findGaps(): string[] {
    return [...this.#countsByName].flatMap(([name, { faults, rejections }]) => (faults && rejections ? [] : name));
  }

  /** Returns one line for each name. */
  describe(): string[] {
    return [...this.#countsByName].map(
      ([name, { faults, rejections }]) => `${name}: ${rejections} with a rejection, ${faults} with a network fault`,
    );
  }
}
