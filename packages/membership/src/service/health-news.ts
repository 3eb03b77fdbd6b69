import type { SiteHealth } from "../fleet/site-health.js";

/** The maximum number of consecutive exchanges that can be triggered by changes in a site's health conditions. */
const MEETINGS_MAX = 12;

/**
 * After `MEETINGS_MAX` exchanges, a site whose conditions keep changing must wait this many rounds (ten minutes) for
 * each further exchange.
 */
const ROUNDS_PER_MEETING = 60;

/** Decides when an idle site contacts its hub just to report that its conditions have changed. */
export class HealthNews {
  #told = "";
  #allowance = MEETINGS_MAX * ROUNDS_PER_MEETING;

  /** Returns whether the site should contact its hub in this round to report `health`. Call it once per round. */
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

/** Only the conditions' codes and severities are compared, because their messages contain times and counts. */
export const summaryOf = (health: SiteHealth | undefined): string =>
  (health?.conditions ?? []).map(({ code, severity }) => `${code} ${severity}`).join();
