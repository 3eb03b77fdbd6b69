/**
 * The simulated power supply of a process. Once the power is off, the process has no further effect on the disk or the
 * network.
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
   * Schedules a process crash. `effects` is decremented on each disk or network operation (or only on commits), and the
   * process crashes during the operation that brings the count to zero.
   */
  cutAfter(effects: number, counted: "middle" | "commit", onEnd: () => void): void {
    this.#counted = counted;
    this.#effectsLeft = effects;
    this.#onEnd = onEnd;
  }

  /** Call this before each externally visible operation. Returns whether the operation may proceed. */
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

/**
 * Returns a promise that never resolves. Once a process has crashed, all of its asynchronous calls return such a
 * promise.
 */
export const never = <T>(): Promise<T> => new Promise<T>(() => undefined);
