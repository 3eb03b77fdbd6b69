import { setTimeout } from "node:timers/promises";
import { expectAnswer } from "../comparison.js";
import type { Answer, Query } from "../model/calls.js";
import type { Model } from "../model/model.js";
import type { World } from "../world.js";
import { groupsOf, type Kind, uuidsOf } from "./typed-calls.js";

/** A result that is still wrong after this many pauses has failed. A stalled machine does not use up the pauses. */
const PAUSES_MAX = 100;
const PAUSE_MS = 10;

/** A live query and its live totals, which stay open until the world closes. */
export class OpenLiveQuery {
  #latest: Answer = { uuids: ["no result yet"], groups: { "no result": "yet" } };
  #failure: unknown;
  #onResult = (): void => {};

  constructor(
    private readonly world: World,
    private readonly name: string,
    kind: Kind,
    private readonly query: Query,
  ) {
    const { order, selection, totals } = query;
    const controller = new AbortController();
    world.onClose(() => controller.abort());
    void this.#follow(kind.live({ ...selection, ...order }, controller.signal), ({ entries }) => ({
      uuids: uuidsOf(entries),
    }));
    void this.#follow(kind.liveTotals({ ...selection, ...totals }, controller.signal), (rows) => ({
      groups: groupsOf(rows, totals.by),
    }));
  }

  /** Waits until the latest results equal those of the model. */
  async expectResults(model: Model): Promise<void> {
    const { name, query, world } = this;
    const compare = (own: Model): void =>
      expectAnswer(`${name}, live query`, this.#latest, own, query, own.select("item", query.selection));
    for (let pauses = 0; ; pauses += 1) {
      if (this.#failure) throw this.#failure;
      try {
        return await world.checkAnswer(model, compare);
      } catch (difference) {
        if (pauses === PAUSES_MAX) throw difference;
      }
      await Promise.race([new Promise<void>((resolve) => (this.#onResult = resolve)), setTimeout(PAUSE_MS)]);
    }
  }

  async #follow<Result>(results: AsyncIterable<Result>, answerOf: (result: Result) => Answer): Promise<void> {
    try {
      for await (const result of results) {
        this.#latest = { ...this.#latest, ...answerOf(result) };
        this.#onResult();
      }
    } catch (error) {
      this.#failure = error;
    }
  }
}
