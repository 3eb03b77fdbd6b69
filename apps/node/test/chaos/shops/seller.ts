import type { Uuid } from "@concordat/client";
import { Mutex } from "@concordat/replica/portable";
import type { Random } from "../../fuzz/random.js";
import type { ChainNode } from "./chain-node.js";
import type { Ledger } from "./ledger.js";
import type { Timeline } from "./timeline.js";

export interface SellerSettings {
  readonly name: string;
  readonly home: ChainNode;
  readonly area: string;
  /** The entry whose counters all sellers of the area increment. */
  readonly stock: Uuid;
  readonly pauseMsMax: number;
  readonly ledger: Ledger;
  readonly random: Random;
  readonly timeline: Timeline;
}

/** Makes one transaction after another at its home node, and records each in the ledger. */
export abstract class Seller {
  transactionCount = 0;
  protected readonly busy = new Mutex();
  #isPaused = false;
  #hasStarted = false;

  constructor(readonly settings: SellerSettings) {}

  /** Begins to sell, or continues after a pause, until the run ends. */
  start(): void {
    this.resume();
    if (!this.#hasStarted) this.settings.timeline.watch(this.#run());
    this.#hasStarted = true;
  }

  async #run(): Promise<never> {
    const { pauseMsMax, random, timeline } = this.settings;
    for (;;) {
      await timeline.pass(random.below(pauseMsMax));
      await this.transactUnlessPaused();
    }
  }

  async transactUnlessPaused(): Promise<void> {
    if (!this.#isPaused) await this.transactNow();
  }

  transactNow(): Promise<void> {
    return this.busy.run(async () => {
      await this.transact(this.transactionCount + 1);
      this.transactionCount += 1;
    });
  }

  /** Resolves once the transaction in progress is in the ledger. */
  pause(): Promise<void> {
    this.#isPaused = true;
    return this.busy.run(async () => undefined);
  }

  resume(): void {
    this.#isPaused = false;
  }

  protected abstract transact(number: number): Promise<void>;
}
