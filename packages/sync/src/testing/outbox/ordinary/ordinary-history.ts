import { seededRandom } from "../../sync-world.js";
import type { Setting } from "../stage.js";
import { HOME_THEMES, type OrdinaryTheme, ROAMING_THEMES } from "./shared-actions.js";

const STEP_COUNT = 26;

const EVERYDAY_WEIGHTS = {
  act: 12,
  sync: 2,
  "troubled sync": 7,
  retry: 2,
  amend: 4,
  discard: 1,
  office: 1,
  deliver: 1,
};
const HOME_WEIGHTS = { ...EVERYDAY_WEIGHTS, reopen: 1 };
const ROAMING_WEIGHTS = { ...EVERYDAY_WEIGHTS, reopen: 1, roam: 5, pull: 3 };

/** The themes whose actions can be amended, or meet the writes of others, are drawn more often. */
const THEME_WEIGHTS: Readonly<Record<string, number>> = { sales: 6, pantry: 6, bill: 2, board: 2 };

export type StepType = keyof typeof ROAMING_WEIGHTS;

export interface Step {
  /** The position in the complete history. It decides all choices within the step, even if other steps are removed. */
  readonly at: number;
  readonly type: StepType;
}

export interface OrdinaryHistory {
  readonly seed: number;
  readonly setting: Setting & { readonly themes: readonly OrdinaryTheme[] };
  readonly description: string;
  readonly steps: readonly Step[];
}

/** A source of choices that depends only on its seed. */
export class Dice {
  readonly #random;

  constructor(seed: string) {
    this.#random = seededRandom(seed);
  }

  /** Returns a number whose remainders by 2 to 8 are evenly distributed. */
  roll(): number {
    return Math.floor(this.#random.fraction() * 840);
  }

  pick<const T>(choices: readonly T[]): T {
    return choices[Math.floor(this.#random.fraction() * choices.length)] as T;
  }

  oneIn(count: number): boolean {
    return this.#random.fraction() * count < 1;
  }
}

/** Draws the history of a seed. */
export const drawHistory = (seed: number): OrdinaryHistory => {
  const dice = new Dice(`ordinary ${seed}`);
  const roams = dice.oneIn(4);
  const available: Readonly<Record<string, OrdinaryTheme>> = roams ? ROAMING_THEMES : HOME_THEMES;
  const themeDeck = Object.keys(available).flatMap((name) => Array<string>(THEME_WEIGHTS[name] ?? 1).fill(name));
  const names = Array.from({ length: dice.pick([1, 2]) }, () => dice.pick(themeDeck));
  const options = {
    roams,
    tabletCount: dice.pick([1, 1, 2]),
    tabCount: dice.pick([1, 2]),
  };
  // These draws keep the histories of the seeds that the tests and the mutants name.
  dice.oneIn(2);
  dice.oneIn(2);
  const themes = names.map((name) => available[name] as OrdinaryTheme);
  const hasRivals = options.tabletCount > 1 || names.includes("board");
  const stepDeck = Object.entries(roams ? ROAMING_WEIGHTS : HOME_WEIGHTS).flatMap(([type, weight]) =>
    Array<StepType>(weight).fill(type as StepType),
  );
  return {
    seed,
    setting: { ...options, themes, hasRivals },
    description: JSON.stringify({ themes: names, ...options }),
    steps: Array.from({ length: STEP_COUNT }, (_, at) => ({ at, type: dice.pick(stepDeck) })),
  };
};
