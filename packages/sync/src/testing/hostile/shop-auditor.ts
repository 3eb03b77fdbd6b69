import assert from "node:assert/strict";
import type { Uuid } from "@concordat/replica";
import type { HonestTill } from "./honest-till.js";
import { INITIAL_STOCK, type SharedShop, type ShopNode } from "./shared-shop.js";

const LOG_BYTES_MAX = 64_000;
const LOSSES_BYTES_MAX = 1_000_000;

/** Checks the shop after each step. The auditor knows nothing about how counters are stored. */
export class ShopAuditor {
  /** What Eve had contributed to each counter of each node at the previous check. */
  readonly #evesShares = new Map<string, number>();
  #acceptedCount = 0;
  #loggedBytes = 0;

  constructor(
    private readonly shop: SharedShop,
    private readonly till: HonestTill,
  ) {}

  /** @param hasReplicated whether the step may have brought the changes of earlier steps to another node. */
  async check(hasReplicated: boolean): Promise<void> {
    const { accepted, errors, loggedBytes, nodes, stocks } = this.shop;
    assert.deepEqual(errors, [], "A request has caused an internal error.");
    const logged = loggedBytes - this.#loggedBytes;
    assert.ok(logged <= LOG_BYTES_MAX, `The step has logged ${logged} bytes.`);
    for (const node of nodes) {
      const stored = Buffer.byteLength(JSON.stringify(node.db.status().losses ?? []));
      assert.ok(stored <= LOSSES_BYTES_MAX, `The losses of node ${node.name} have ${stored} bytes.`);
      for (const stock of stocks) await this.#checkCounter(node, stock, hasReplicated);
    }
    [this.#acceptedCount, this.#loggedBytes] = [accepted.length, loggedBytes];
  }

  /** Checks that the nodes agree and are intact, once they have met. */
  async checkEnd(): Promise<void> {
    const [first, ...others] = this.shop.nodes as [ShopNode, ...ShopNode[]];
    for (const { db } of others)
      for (const stock of this.shop.stocks) {
        const [expected, actual] = [await first.db.kinds.stock.get(stock), await db.kinds.stock.get(stock)];
        assert.equal(actual?.attributes.left, expected?.attributes.left, "The nodes disagree about a counter.");
      }
    for (const { db } of this.shop.nodes) assert.deepEqual((await db.verify()).problems, []);
  }

  /**
   * The counter must include each of Ann's sales on this node exactly once. The rest of its change must be a sum of
   * amounts that `allows` has accepted from Eve. An accepted amount may be missing, because its transaction was
   * rejected, or because Eve has declared it to be a repetition.
   */
  async #checkCounter({ db, name }: ShopNode, stock: Uuid, hasReplicated: boolean): Promise<void> {
    let share = ((await db.kinds.stock.get(stock))?.attributes.left ?? Number.NaN) - INITIAL_STOCK;
    for (const sale of this.till.sales)
      if (sale.stock === stock && (await db.kinds.sale.get(sale.uuid))) share -= sale.amount;
    const key = `${name} ${stock}`;
    const change = hasReplicated ? share : share - (this.#evesShares.get(key) ?? 0);
    const amounts = this.shop.accepted
      .slice(hasReplicated ? 0 : this.#acceptedCount)
      .flatMap((one) => (one.user === "eve" && one.stock === stock ? one.amount : []));
    assert.ok(
      isSumOfSome(change, amounts),
      `Apart from Ann's sales, a counter on node ${name} has changed by ${change}. Eve's accepted amounts are [${amounts}].`,
    );
    this.#evesShares.set(key, share);
  }
}

const isSumOfSome = (total: number, amounts: readonly number[]): boolean => {
  const sums = new Set([0]);
  for (const amount of amounts) for (const sum of [...sums]) sums.add(sum + amount);
  return sums.has(total);
};
