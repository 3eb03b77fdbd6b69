import { deepStrictEqual } from "node:assert/strict";
import * as fc from "fast-check";
import { describeAction, hasCallback, THEMES, type ThemeName } from "./actions.js";
import type { Incident } from "./connection.js";
import { choose, Stage } from "./stage.js";
import type { Tablet } from "./tablet.js";

const STEP_WEIGHTS = { act: 20, sync: 4, "lossy sync": 4, retry: 6, discard: 1, reload: 1, upgrade: 1 } as const;

interface Step {
  readonly type: keyof typeof STEP_WEIGHTS;
  /** The source of all choices within the step. */
  readonly dice: readonly [number, number, number, number];
}

export interface History {
  readonly themes: readonly ThemeName[];
  readonly tabletCount: number;
  /** Whether every sync continues after a loss, so that the history must end as it would without losses and reloads. */
  readonly isComparable: boolean;
  readonly steps: readonly Step[];
}

export const histories = (themes: readonly ThemeName[]): fc.Arbitrary<History> => {
  const types = Object.entries(STEP_WEIGHTS).flatMap(([type, weight]) =>
    Array<Step["type"]>(weight).fill(type as Step["type"]),
  );
  const die = fc.nat(839);
  const step = fc.record({ type: fc.constantFrom(...types), dice: fc.tuple(die, die, die, die) });
  return fc.noBias(
    fc.record({
      themes: fc.array(fc.constantFrom(...themes), { minLength: 1, maxLength: 2 }),
      tabletCount: fc.constantFrom(1, 1, 2),
      isComparable: fc.constantFrom(false, false, false, true),
      steps: fc.array(step, { minLength: 12, maxLength: 28, size: "max" }),
    }),
  );
};

/** Plays a history with real clients and a real route in memory, and throws if it violates one of the assertions. */
export const checkHistory = async (history: History): Promise<void> => {
  const outcome = await new Run(history, true).play();
  if (!history.isComparable) return;
  deepStrictEqual(outcome, await new Run(history, false).play(), "Faults change nothing: the outcomes differ.");
};

class Run {
  readonly #stage: Stage;

  constructor(
    private readonly history: History,
    private readonly hasFaults: boolean,
  ) {
    const { tabletCount } = history;
    const themes = history.themes.map((name) => THEMES[name]);
    this.#stage = new Stage({ themes, tabletCount, hasRivals: tabletCount > 1, roams: false });
  }

  /** Returns the final data and items, without their random UUIDs. */
  async play(): Promise<unknown> {
    const stage = this.#stage;
    await stage.play(async () => {
      for (const [at, step] of this.history.steps.entries()) await this.#take(step, at);
    });
    return [
      [...stage.referee.committed.entries.values()].map((values) => ({ ...values, sale: "", shift: "", folder: "" })),
      stage.tablets.map((tablet) => tablet.items().map(({ actions }) => actions.map(describeAction))),
    ];
  }

  async #take({ dice, type }: Step, at: number): Promise<void> {
    const [stage, [who, first, second, third]] = [this.#stage, dice];
    const tablet = choose(stage.tablets, who);
    stage.log.push(`${at}: ${type} on tablet ${stage.tablets.indexOf(tablet)}`);
    stage.setVerdict(third);
    if (type === "act") await this.#act(tablet, String(at), dice);
    else if (type === "sync") await this.#sync(tablet);
    else if (type === "lossy sync") {
      const passing = Array<Incident>(choose([0, 0, 1, 2], second)).fill({});
      await this.#sync(tablet, [...passing, { fault: choose(["lost request", "lost response"], first) }]);
    } else if (type === "retry" || type === "discard") await tablet.resolve(type, first);
    else if (type === "upgrade") await stage.upgrade();
    else if (this.hasFaults) await tablet.reload();
    stage.logItems(tablet);
  }

  async #act(tablet: Tablet, id: string, [who, first, pick, third]: Step["dice"]): Promise<void> {
    const { planners } = THEMES[choose(this.history.themes, who >> 1)];
    const plan = await choose(planners, first)(tablet.situation(id, pick));
    // The user must deal with a listed item first.
    if (plan === undefined) return tablet.resolve("retry", first);
    const isInterrupted = third % 7 === 0;
    this.#stage.log.push(`  ${plan.name} ${plan.subject}${isInterrupted ? ", during a sync" : ""}`);
    if (plan.assigns === "crates") {
      await tablet.type(plan);
      if (isInterrupted) await this.#sync(tablet);
      if (first % 2 === 0) await tablet.resolve(choose(["retry", "discard"], first >> 1), pick);
    }
    await tablet.perform(id, plan, isInterrupted && hasCallback(plan) ? tablet.holdSync() : undefined);
  }

  async #sync(tablet: Tablet, script: readonly Incident[] = []): Promise<void> {
    const hasFailed = await tablet.sync(this.hasFaults ? script : []);
    if (hasFailed && this.history.isComparable) await tablet.sync();
  }
}
