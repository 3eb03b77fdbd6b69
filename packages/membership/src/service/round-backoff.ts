/** The number of rounds (about two minutes) for which a new failure is reported at the normal rate. */
const GRACE_ROUNDS = 12;

/** The largest number of rounds (eight minutes) between two reports. */
const INTERVAL_ROUNDS_MAX = 48;

/** Decides which rounds a site skips while its link keeps failing in the same way. */
export class RoundBackoff {
  #failure: string | undefined;
  #rounds = 0;
  #dueRound = 0;

  /**
   * Returns whether to skip this round. Call it once per round.
   *
   * @param failure a description of the site's state, or `undefined` if there is no reason to back off.
   */
  skips(failure: string | undefined): boolean {
    this.#rounds = failure !== undefined && failure === this.#failure ? this.#rounds + 1 : 0;
    this.#failure = failure;
    if (this.#rounds > GRACE_ROUNDS && this.#rounds < this.#dueRound) return true;
    this.#dueRound = this.#rounds + Math.min(this.#rounds, INTERVAL_ROUNDS_MAX);
    return false;
  }
}
