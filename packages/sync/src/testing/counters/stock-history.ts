import assert from "node:assert/strict";
import { type Random, REMOVE, type Uuid } from "@concordat/replica";
import type { TestNode } from "../sync-world.js";
import { AREA, type Disk, databaseOf, type StockChain, type Till } from "./stock-chain.js";
import { StockLedger } from "./stock-ledger.js";

const STOCK = "0a0a0a0a-0a0a-4a0a-8a0a-0a0a0a0a0a0a" as Uuid;
const INITIAL = 100;

/**
 * How the stock's entry begins. `again` creates it after a deletion, which stores the initial quantity as a plain
 * number. The other creations store their quantity as an increment.
 */
export const BEGINNINGS = ["once", "once again", "twice", "twice again", "thrice again"] as const;

/** The things that people and machines do to one stock counter. Each method draws its own details. */
export class StockHistory {
  readonly #ledger = new StockLedger();
  readonly #tills: Till[] = [];
  readonly #disks = new Map<TestNode, Disk>();
  /** How many commits each node had made at its last check. */
  readonly #checkedAt = new Map<TestNode, number>();
  /** The vouchers since the last stocktake, which a revert may undo. */
  #revertible: Uuid[] = [];

  constructor(
    private readonly chain: StockChain,
    private readonly random: Random,
    private readonly log: (line: string) => void,
  ) {}

  pick<T>(items: readonly T[]): T {
    return items[Math.floor(this.random.fraction() * items.length)] as T;
  }

  async begin(beginning: (typeof BEGINNINGS)[number]): Promise<void> {
    const { hub, others, world } = this.chain;
    const again = beginning.endsWith("again");
    if (again) {
      await databaseOf(hub).kinds.stock.create({ area: AREA }, { uuid: STOCK });
      await databaseOf(hub).kinds.stock.delete(STOCK);
      await this.chain.meet();
    }
    const count = beginning.startsWith("once") ? 1 : beginning.startsWith("twice") ? 2 : 3;
    const creators = this.pick([world.nodes, [...others, hub], world.nodes.toReversed()]).slice(0, count);
    for (const node of creators) {
      world.nowMs += 1_000;
      const { stock } = databaseOf(node).kinds;
      await stock.create({ area: AREA, ...(again && { quantity: INITIAL }) }, { uuid: STOCK, again });
      if (!again) await this.deliver(node);
    }
    if (again) this.#ledger.initial = INITIAL;
    for (const node of [creators[0], creators.at(-1)]) this.#tills.push(await this.chain.openTill(node as TestNode));
  }

  async sell(): Promise<void> {
    const till = this.pick(this.#tills);
    const amount = this.pick([-1, -2, -4, -8, -16, 3]);
    const isResponseLost = this.random.fraction() < 0.15;
    if (!(await till.client.kinds.stock.get(STOCK))) return;
    const { result: voucher } = await till.client.transact(async ({ kinds }) => {
      await kinds.stock.modify(STOCK, { quantity: { increment: amount } });
      return kinds.voucher.create({ area: AREA });
    });
    this.log(`  till ${this.#tills.indexOf(till)} adds ${amount} at ${till.device.node?.origin}`);
    this.#ledger.sales.add(voucher);
    this.#book(voucher, amount);
    if (isResponseLost) till.device.failNextWrite("lose-response");
    await till.client.sync().catch(() => undefined);
  }

  /** Moves a till to `node`, which may lack the till's earlier sales. */
  async roam(node: TestNode): Promise<void> {
    const { client, device } = this.pick(this.#tills);
    await this.#fetchStock(node);
    device.node = node;
    await client.sync().catch(() => undefined);
  }

  /** Increments the counter on the node itself. */
  async deliver(node: TestNode): Promise<void> {
    await this.#fetchStock(node);
    this.#book(await this.#write(node, { increment: 1_000 }), 1_000);
  }

  async assign(node: TestNode): Promise<void> {
    await this.#takeStock(node, this.pick([0, 50, 700]));
  }

  /** Lets both tills count the stock before either has synced. Their differences must never add up silently. */
  async countOnBothTills(node: TestNode): Promise<void> {
    await this.settle();
    await this.settle();
    const hub = databaseOf(this.chain.hub);
    const read = async (): Promise<number> => (await hub.kinds.stock.get(STOCK))?.attributes.quantity ?? 0;
    const before = await read();
    const counts = this.#tills.map(() => before + this.pick([-3, -3, 40]));
    for (const [at, { client }] of this.#tills.entries()) {
      for (const { id } of client.status().rejected) await client.discard(id);
      const quantity = counts[at] as number;
      const tally = at === 0 ? { firstTally: quantity - before } : { secondTally: quantity - before };
      await client.kinds.stock.modify(STOCK, { quantity, ...tally });
    }
    const delivered = this.pick([0, 1_000]);
    if (delivered > 0) await this.deliver(node);
    this.log(`  from ${before} to ${counts.join(" and ")}, while ${delivered} arrive`);
    for (const { client, device } of this.#tills) {
      if (this.pick([true, false, false])) device.failNextWrite("lose-response");
      await client.sync().catch(() => undefined);
    }
    await this.settle();

    const rejections = this.#tills.flatMap(({ client }) => client.status().rejected.map(({ id }) => ({ client, id })));
    assert.ok(rejections.length < new Set(counts).size, "A count is rejected without a different count.");
    for (const { client, id } of rejections) await client.discard(id);
    const { conflicts } = await hub.conflicts();
    for (const { id } of conflicts.filter(({ attribute }) => attribute === "quantity"))
      await hub.resolveConflict(id, { action: "keep-winner" });
    const [quantity, seen] = [await read(), await vouchersOn(this.chain.hub)];
    assert.ok(counts.includes(quantity - delivered), `The counts have left a stock of ${quantity}.`);
    const voucher = await hub.kinds.voucher.create({ area: AREA });
    this.#ledger.stocktakes.push({ quantity, seen, voucher });
    this.#ledger.countVoucher = voucher;
    this.#revertible = [];
    await this.chain.meet();
  }

  async remove(node: TestNode): Promise<void> {
    await this.#takeStock(node, undefined);
  }

  /** Reverts a sale or a delivery, and with it its voucher. */
  async revert(): Promise<void> {
    const voucher = this.pick(this.#revertible);
    if (voucher === undefined) return;
    await this.settle();
    const hub = databaseOf(this.chain.hub);
    const { transactions } = await hub.history({ entry: voucher });
    if (transactions.length > 0) {
      await hub.revert({ transactions: transactions.map(({ id }) => id) });
      this.#ledger.reverts.set(voucher, await hub.kinds.voucher.create({ area: AREA }));
    }
    this.log(`  ${this.#ledger.amounts.get(voucher)} in ${transactions.length} transactions`);
    this.#revertible = this.#revertible.filter((other) => other !== voucher);
    this.#ledger.sales.delete(voucher);
  }

  /** Deletes the stock's entry by mistake, and reverts that deletion. */
  async undelete(): Promise<void> {
    await this.settle();
    const hub = databaseOf(this.chain.hub);
    const { transactionId } = await hub.transact(({ kinds }) => kinds.stock.delete(STOCK));
    await hub.revert({ transactions: [transactionId as Uuid] });
    await this.chain.meet();
    this.#disks.clear();
  }

  async pull(node: TestNode): Promise<void> {
    const { hub, others } = this.chain;
    await this.chain.pull(node, node === hub ? this.pick(others) : hub);
  }

  async boot(node: TestNode): Promise<void> {
    await this.#fetchStock(node);
    const disk = await this.chain.boot(node);
    if (!this.#disks.has(node)) this.#disks.set(node, disk);
  }

  /** Returns a node other than the hub to its disk from an earlier boot. */
  async rollBack(): Promise<void> {
    const node = this.pick(this.chain.others);
    const disk = this.#disks.get(node);
    if (disk === undefined) return this.boot(node);
    this.log(`  ${node.origin}`);
    await this.chain.boot(node, disk);
    this.#disks.delete(node);
  }

  /** Delivers every sale to every node. */
  async settle(): Promise<void> {
    await this.chain.meet();
    for (const { client, device } of this.#tills) {
      device.faultOf = () => undefined;
      await client.sync();
    }
    await this.chain.meet();
  }

  /** Compares each node's stock with the ledger. */
  async check(): Promise<void> {
    for (const node of this.chain.world.nodes) {
      if (this.#checkedAt.get(node) === node.commits) continue;
      this.#checkedAt.set(node, node.commits);
      const [typed, untyped] = [await databaseOf(node).kinds.stock.get(STOCK), await node.db.get(STOCK)];
      if (typed === undefined) continue;
      const { firstTally, secondTally } = typed.attributes;
      const expected = this.#ledger.quantityWith(await vouchersOn(node), firstTally ?? secondTally);
      for (const { attributes } of [typed, untyped ?? typed]) {
        const { quantity = 0 } = attributes;
        assert.ok(quantity === expected, `${node.origin} has a stock of ${quantity} instead of ${expected}.`);
      }
      assert.deepEqual(untyped?.unread, {});
    }
  }

  /** Checks that no sale is lost, and that the nodes are intact and equal. Call it after `settle`. */
  async checkEnd(): Promise<void> {
    const { hub, world } = this.chain;
    await this.check();
    for (const node of world.nodes) {
      const vouchers = await vouchersOn(node);
      for (const sale of this.#ledger.sales) assert.ok(vouchers.has(sale), `${node.origin} lacks a sale.`);
      assert.ok(await node.db.get(STOCK), `${node.origin} lacks the stock.`);
      assert.deepEqual((await node.db.verify()).problems, []);
      if (node !== hub && !node.options.site) assert.deepEqual(await node.db.digest(), await hub.db.digest());
    }
  }

  async #takeStock(node: TestNode, quantity: number | undefined): Promise<void> {
    // A stocktake that is concurrent with a creation, a revert or another stocktake has no single right result.
    await this.chain.meet();
    // Trading continues while the stock is being counted.
    if (this.pick([true, false])) await this.sell();
    if (this.pick([true, false, false])) await this.deliver(this.pick(this.chain.world.nodes));
    this.chain.world.nowMs += 1_000;
    const seen = await vouchersOn(node);
    this.log(`  to ${quantity}`);
    this.#ledger.stocktakes.push({ quantity, seen, voucher: await this.#write(node, quantity) });
    this.#revertible = [];
  }

  async #write(node: TestNode, quantity: number | undefined | { increment: number }): Promise<Uuid> {
    const { result } = await databaseOf(node).transact(async ({ kinds }) => {
      await kinds.stock.modify(STOCK, { quantity: quantity ?? REMOVE });
      return kinds.voucher.create({ area: AREA });
    });
    return result;
  }

  async #fetchStock(node: TestNode): Promise<void> {
    if (!(await node.db.get(STOCK))) await this.chain.meet();
  }

  #book(voucher: Uuid, amount: number): void {
    this.#ledger.amounts.set(voucher, amount);
    this.#revertible.push(voucher);
  }
}

const vouchersOn = async (node: TestNode): Promise<ReadonlySet<Uuid>> =>
  new Set((await databaseOf(node).kinds.voucher.query()).entries.map(({ uuid }) => uuid));
