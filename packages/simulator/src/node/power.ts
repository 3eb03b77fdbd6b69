/**
 * The power supply of a process. Once the power is off, the process has no further effect on the disk or the network.
 */
export class Power {
  #isOn = true;
  #effectsLeft = Number.POSITIVE_INFINITY;
  #counted: "middle" | "commit" = "middle";
  #onEnd: () => void = () => undefined;

  get isOn(): boolean {
    return this.#isOn;
  }

  cut(): void {
    this.#isOn = false;
  }

  /**
   * Schedules the end of the process. `effects` counts down with each disk or network operation, or only with commits,
   * and the process ends during the operation that brings the count to zero.
   */
  cutAfter(effects: number, counted: "middle" | "commit", onEnd: () => void): void {
    this.#counted = counted;
    this.#effectsLeft = effects;
    this.#onEnd = onEnd;
  }

  /** Call this before each visible effect. Returns whether the effect happens. */
  mayAct(what: "middle" | "commit" = "middle"): boolean {
    if (!this.#isOn) return false;
    if (this.#counted === "commit" && what !== "commit") return true;
    this.#effectsLeft -= 1;
    if (this.#effectsLeft > 0) return true;
    this.#isOn = false;
    this.#onEnd();
    return false;
  }
}

/** Returns a promise that never resolves. Every wait in a process that has ended returns such a promise. */
export const never = <T>(): Promise<T> => new Promise<T>(() => undefined);
