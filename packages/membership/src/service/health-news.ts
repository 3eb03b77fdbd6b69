import type { SiteHealth } from "../fleet/site-health.js";

/** The number of meetings in a row that changing conditions may cause. */
const MEETINGS_MAX = 12;

/** After those, a site whose conditions keep changing gets one more meeting in this many rounds (ten minutes). */
const ROUNDS_PER_MEETING = 60;

/** Decides when a resting site meets its hub only to report that its conditions have changed. */
export class HealthNews {
  #told = "";
  #allowance = MEETINGS_MAX * ROUNDS_PER_MEETING;

  /** Returns whether `health` is worth a meeting in this round. Call it once per round. */
  isDue(health: SiteHealth | undefined): boolean {
    this.#allowance = Math.min(this.#allowance + 1, MEETINGS_MAX * ROUNDS_PER_MEETING);
    if (summaryOf(health) === this.#told || this.#allowance < ROUNDS_PER_MEETING) return false;
    this.#allowance -= ROUNDS_PER_MEETING;
    return true;
  }

  /** Records that a full node has received `health`. */
  noteTold(health: SiteHealth | undefined): void {
    this.#told = summaryOf(health);
  }
}

/** Messages contain times and counts, so only the codes and severities are compared. */
const summaryOf = (health: SiteHealth | undefined): string =>
  (health?.conditions ?? []).map(({ code, severity }) => `${code} ${severity}`).join();
