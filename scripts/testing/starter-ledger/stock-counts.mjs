// The counts that the cashiers have entered, and the check of a shop's stock against them. Each count of a shop finds
// three times as many loaves missing as the count before. The final stock therefore shows how often each count applied.
import assert from "node:assert/strict";

/** This is more than a shop sells in one seed. */
const FIRST_LOSS = 1_000;

/** A further count would be larger than the node accepts. */
const COUNTS_MAX = 10;

/** Returns whether two quantities differ only by sales, and not by a count. */
export const haveSameCounts = (one, other) => Math.abs(one - other) < FIRST_LOSS / 2;

export class StockCounts {
  #counts = [];

  /** Returns a shop's next count, unless the shop has had too many. */
  add(shop, day) {
    const index = this.#counts.filter((count) => count.shop === shop).length;
    if (index >= COUNTS_MAX) return undefined;
    this.#counts.push({ shop, day, loss: FIRST_LOSS * 3 ** index, tablets: [] });
    return this.#counts.at(-1);
  }

  /**
   * Excuses a tablet's counts so far, because the tablet has told its cashier that a count was rejected. A retry also
   * replaces the counts of the shop's other tablets.
   */
  excuse(tablet, isRetried) {
    for (const count of this.#counts)
      count.isExcused ||= isRetried ? count.shop === tablet.till.shop : count.tablets.includes(tablet);
  }

  /** Excuses a till's counts until `lastDay`, because the owner was told that the till could not resend those days. */
  excuseGap(till, lastDay) {
    for (const count of this.#counts)
      count.isExcused ||= count.day <= lastDay && count.tablets.some((tablet) => tablet.till === till);
  }

  /** @param missing The number of loaves by which the shop's stock has fallen, apart from the sold ones. */
  check(shop, missing) {
    let rest = missing;
    for (const { loss, isExcused, tablets } of this.#counts.filter((count) => count.shop === shop).reverse())
      if (rest >= loss) rest -= loss;
      else assert(isExcused || tablets.every(({ isGone }) => isGone), `A count of ${shop.code} was lost silently.`);
    assert.equal(rest, 0, `The stock of ${shop.code} differs from its sales and counts.`);
  }
}
