// biome-ignore-all lint/suspicious/noExplicitAny: the example is JavaScript, so its kinds have no types here.

import { randomUUID } from "node:crypto";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { outcomeOf } from "@concordat/replica/internal";
import type { PostgresServer } from "@concordat/storage-postgres/testing";
import { expect, onTestFinished } from "vitest";
import { freePort } from "../testing/free-port.js";
import {
  CREATE_VIEW,
  concordat,
  createOrderDatabase,
  EXAMPLE,
  intercept,
  MAPPING,
  type OrderDatabase,
  postgresBridge,
} from "./order-database.js";

const { cancel, kinds: exampleKinds, readStock, sell } = await import(new URL("shop.mjs", EXAMPLE).href);
/** The example's kinds, with an attribute that the shops own and the bridge never publishes. */
const kinds = { ...exampleKinds, product: { ...exampleKinds.product, shelf: { type: "string" } } };
const { memoryStorage, openReplica, serve } = concordat;

export const SHOPS = ["north", "south"] as const;
export const SKUS = ["tea", "cake", "jam"] as const;

const DAY_MS = 86_400_000;

const copyPrices = (source: string): string => `create table sales.prices (
    like ${source} including all, foreign key (product_id) references products on delete cascade
  ); insert into prices table ${source}; grant all on prices to office`;

interface Step {
  readonly shop: string;
  readonly sku: string;
  readonly amount: number;
}

/** A change of one shop's stock and revenue. */
interface Movement extends Omit<Step, "amount"> {
  readonly quantity: number;
  readonly revenue: number;
}

class Killed extends Error {}

/** A hub with a bridge, the example's shops, an order database, and a ledger that is independent of them all. */
export class BridgeWorld {
  hub: any;
  readonly #shops = new Map<string, any>();
  readonly #offline = new Set<string>();
  /** The movements of each order and delivery, by UUID. */
  readonly #ledger = new Map<string, readonly Movement[]>();
  readonly #prices = new Map<string, number>();
  readonly #openOrders = new Map<string, string[]>();
  readonly #deliveries: string[] = [];
  /** The products whose price Concordat rejects. */
  readonly #mispriced = new Set<string>();
  /** The orders whose only line PostgreSQL rejects. */
  readonly #typos: (Step & { readonly order: string; readonly line: string })[] = [];
  #backup: Uint8Array[] = [];
  #commitLate: (() => Promise<void>) | undefined;

  private constructor(private readonly pools: OrderDatabase) {}

  static async start(server: PostgresServer | undefined, shops: readonly string[] = SHOPS): Promise<BridgeWorld> {
    const directory = await mkdtemp(join(tmpdir(), "concordat-bridge-"));
    const pools = await createOrderDatabase(server);
    const world = new BridgeWorld(pools);
    onTestFinished(async () => {
      await world.#commitLate?.();
      for (const replica of [...world.#shops.values(), world.hub]) await replica.close();
      await rm(directory, { recursive: true });
    });
    const { archive } = postgresBridge({ ...MAPPING, pool: pools.bridge });
    const retention = { order: { by: "placedAt", keepMs: 90 * DAY_MS, archive } };
    world.hub = await openReplica({ storage: memoryStorage(), kinds, retention });
    const origin = `repl://127.0.0.1:${await freePort()}`;
    const { members } = await serve(world.hub, { directory: join(directory, "hub"), origin });
    for (const name of shops) {
      const shop = await openReplica({ storage: memoryStorage(), kinds });
      world.#shops.set(name, shop);
      world.#openOrders.set(name, []);
      const link = await serve(shop, { directory: join(directory, name) });
      await link.members.join(await members.invite({ name, reads: ["all", name], writes: [name], gives: [] }));
    }
    await world.runBridge();
    await world.backUp();
    return world;
  }

  async query(sql: string, values?: readonly unknown[]): Promise<any[]> {
    return (await this.pools.owner.query(sql, values)).rows;
  }

  async sell({ amount, shop, sku }: Step, placedAt?: Date): Promise<void> {
    const lines = [...new Set([sku, ...SKUS.slice(amount % 4)])].map((one, index) => ({
      sku: one,
      quantity: amount,
      cents: 100 + index,
    }));
    const order = await sell(this.#shops.get(shop), lines, placedAt);
    this.#ledger.set(
      order,
      lines.map((line) => ({ shop, sku: line.sku, quantity: -amount, revenue: amount * line.cents })),
    );
    if (placedAt === undefined) this.#openOrders.get(shop)?.push(order);
  }

  sellLongAgo(step: Step): Promise<void> {
    return this.sell(step, new Date(Date.now() - 100 * DAY_MS));
  }

  /** Sells at a price that violates a check constraint, or that overflows its column. */
  async sellWithTypo(step: Step): Promise<void> {
    const { amount, sku } = step;
    const shop = this.#shops.get(step.shop);
    const order = await sell(shop, [{ sku, quantity: amount, cents: amount % 2 === 0 ? -1 : 1e12 }]);
    this.#typos.push({ ...step, order, line: (await shop.kinds.line.first({ where: { order } })).uuid });
  }

  /** Corrects or cancels the oldest sale with a typo. */
  async correctTypo(): Promise<void> {
    const typo = this.#typos.shift();
    if (typo === undefined) return;
    const { amount, line, order, shop, sku } = typo;
    if (amount % 3 === 0) return cancel(this.#shops.get(shop), order);
    await this.#shops.get(shop).kinds.line.modify(line, { cents: 7 });
    this.#ledger.set(order, [{ shop, sku, quantity: -amount, revenue: 7 * amount }]);
  }

  /** Removes a line, and adds the same product again. The table allows each product once per order. */
  async replaceLine({ shop }: Step): Promise<void> {
    const order = this.#openOrders.get(shop)?.at(-1);
    if (order === undefined) return;
    const { line } = this.#shops.get(shop).kinds;
    const { attributes, uuid } = await line.first({ where: { order } });
    await line.delete(uuid);
    await line.create(attributes);
  }

  /** Makes a trigger reject the new lines of one product, or of no product. */
  async recall({ amount, sku }: Step): Promise<void> {
    await this.pools.office.query("delete from recalls");
    if (amount % 2 === 0) await this.pools.office.query("insert into recalls values ($1)", [sku]);
  }

  async cancel({ amount, shop }: Step): Promise<void> {
    const open = this.#openOrders.get(shop) ?? [];
    const [order] = open.splice(amount % open.length, 1);
    if (order === undefined) return;
    await cancel(this.#shops.get(shop), order);
    this.#ledger.delete(order);
  }

  async deliver({ amount, shop, sku }: Step, sql: any = this.pools.office): Promise<void> {
    const uuid = randomUUID();
    await sql.query("insert into deliveries values ($1, $2, $3, $4)", [uuid, shop, sku, amount]);
    this.#ledger.set(uuid, [{ shop, sku, quantity: amount, revenue: 0 }]);
    if (sql === this.pools.office) this.#deliveries.push(uuid);
  }

  /** Deletes a delivery, or changes its quantity and its shop. */
  async correctDelivery({ amount, shop, sku }: Step): Promise<void> {
    const uuid = this.#deliveries[amount % this.#deliveries.length];
    if (uuid === undefined || !this.#ledger.has(uuid)) return;
    if (amount % 3 === 0) {
      await this.pools.office.query("delete from deliveries where uuid = $1", [uuid]);
      this.#ledger.delete(uuid);
    } else {
      await this.pools.office.query("update deliveries set shop = $2, sku = $3, quantity = $4 where uuid = $1", [
        uuid,
        shop,
        sku,
        amount,
      ]);
      this.#ledger.set(uuid, [{ shop, sku, quantity: amount, revenue: 0 }]);
    }
  }

  /** Few prices exist, so that a price often returns to the one in the backup. */
  async setPrice({ amount, sku }: Omit<Step, "shop">): Promise<void> {
    await this.#writePrice(sku, (amount % 4) / 100);
    this.#prices.set(sku, amount % 4);
    this.#mispriced.delete(sku);
  }

  /** Clears a price, or sets it to a fraction of a cent. */
  async setInvalidPrice({ amount, sku }: Step): Promise<void> {
    await this.#writePrice(sku, amount % 2 === 0 ? null : 0.015);
    this.#prices.delete(sku);
    this.#mispriced.add(sku);
  }

  async #writePrice(sku: string, price: number | null): Promise<void> {
    const { office } = this.pools;
    await office.query("insert into products (sku, title) values ($1, 'Title') on conflict do nothing", [sku]);
    await office.query(
      "insert into prices select id, $2 from products where sku = $1 on conflict (product_id) do update set amount = $2",
      [sku, price],
    );
  }

  async removeProduct({ amount, sku }: Step): Promise<void> {
    const isAll = amount % 4 === 0;
    await this.pools.office.query(isAll ? "truncate prices" : `delete from products where sku = '${sku}'`);
    for (const removed of isAll ? SKUS : [sku]) {
      this.#prices.delete(removed);
      this.#mispriced.delete(removed);
    }
  }

  /** Replaces the prices with a copy. The view keeps reading the original table. */
  async swapTable(step: Step): Promise<void> {
    const former = `prices_${randomUUID().slice(0, 8)}`;
    await this.query(`alter table prices rename to ${former}; ${copyPrices(former)}`);
    await this.setPrice(step);
  }

  /** Drops the prices, and creates the table and the view again without the triggers. */
  async recreateTable(step: Step): Promise<void> {
    await this.query(`alter table prices rename to dropped; ${copyPrices("dropped")};
      drop table dropped cascade; ${CREATE_VIEW}`);
    await this.setPrice(step);
  }

  async loadWithoutTriggers(step: Step): Promise<void> {
    await this.query("alter table prices disable trigger user");
    await this.setPrice(step);
    if (step.shop === "north") await this.query("alter table prices enable trigger user");
  }

  /** Raises all prices by a cent without firing any trigger. */
  async changeType({ amount }: Step): Promise<void> {
    await this.query(`drop view published;
      alter table prices alter amount type numeric(${12 + amount}, 4) using amount + 0.01; ${CREATE_VIEW}`);
    for (const [sku, cents] of this.#prices) this.#prices.set(sku, cents + 1);
  }

  /** Repairs only what the status reports. */
  async applyRemedies(): Promise<void> {
    for (const { table } of await this.#readUnwatched())
      await this.query(`${table === "sales.prices" ? "" : CREATE_VIEW}
        call bridge_watch('prices', 'select uuid from sales.products where id = changed.product_id')`);
  }

  /** Lets the scheduled comparison run. The hub's prices must then be right, unless a swapped table is reported. */
  async passSchedule(): Promise<void> {
    await this.query(`update bridge_position set view_checks =
      jsonb_set(jsonb_set(view_checks, '{last,startedAtMs}', '0'), '{running,startedAtMs}', '0')`);
    await this.runBridge();
    if ((await this.#readUnwatched()).some(({ table }) => table !== "sales.prices")) return;
    // A shop may return an old price to a restored hub at any moment, which takes another turn to correct.
    await this.#eventually(async () => {
      await this.runBridge();
      await this.#expectPrices(this.hub);
    });
  }

  async #readUnwatched(): Promise<readonly { readonly table: string }[]> {
    return (await postgresBridge({ ...MAPPING, pool: this.pools.bridge }).status(this.hub)).unwatched ?? [];
  }

  async #expectPrices(replica: any): Promise<void> {
    const { entries } = await replica.kinds.product.query();
    const priced = entries.filter(({ attributes }: any) => !this.#mispriced.has(attributes.sku));
    expect(priced.map(({ attributes }: any) => [attributes.sku, attributes.cents]).sort()).toEqual(
      [...this.#prices].sort(),
    );
  }

  /** Commits the open SQL transaction, and opens another, whose outbox row is then overtaken by later rows. */
  async commitLate(step: Step): Promise<void> {
    await this.#commitLate?.();
    const sql = await this.pools.office.connect();
    await sql.query("begin");
    await this.deliver(step, sql);
    this.#commitLate = async () => {
      this.#commitLate = undefined;
      await sql.query("commit");
      sql.release();
    };
  }

  async toggleLink({ shop }: Pick<Step, "shop">): Promise<void> {
    const replica = this.#shops.get(shop);
    const [{ origin }] = replica.status().partners;
    if (this.#offline.delete(shop)) return replica.resumePartner(origin);
    this.#offline.add(shop);
    await replica.pausePartner(origin);
  }

  /** Waits until the hub has the orders of the shops that are online. */
  async replicate(): Promise<void> {
    for (const [name, shop] of this.#shops) {
      const listOrders = async (replica: any): Promise<string[]> => {
        const where = { area: name, placedAt: { gt: new Date(Date.now() - DAY_MS) } };
        return (await replica.kinds.order.query({ where })).entries.map(({ uuid }: any) => uuid).sort();
      };
      if (!this.#offline.has(name))
        await this.#eventually(async () => expect(await listOrders(this.hub)).toEqual(await listOrders(shop)));
    }
  }

  async runBridge(): Promise<void> {
    expect(await postgresBridge({ ...MAPPING, pool: this.pools.bridge }).catchUp(this.hub)).toBe("active");
  }

  /** Ends the bridge just before or just after one of its statements. Its connection closes, as after a kill. */
  async killBridge({ amount, shop }: Step): Promise<void> {
    let left = shop === "north" ? amount : 30 + amount;
    const countDown = (): void => {
      left -= 1;
      if (left <= 0) throw new Killed();
    };
    const pool = intercept(this.pools.bridge, async (run) => {
      countDown();
      return run().finally(countDown);
    });
    await postgresBridge({ ...MAPPING, pool })
      .catchUp(this.hub)
      .catch((error: unknown) => expect(error).toBeInstanceOf(Killed));
  }

  async expire(): Promise<void> {
    await this.hub
      .runRetention({ includeRecent: true })
      .catch((error: Error) => expect(error.message).toContain("is recalled"));
  }

  async backUp(): Promise<void> {
    this.#backup = await Readable.from(this.hub.backup()).toArray();
  }

  async restore(): Promise<void> {
    expect(await this.hub.restore({ backup: Readable.from(this.#backup), discardLocalChanges: true })).toMatchObject({
      kind: "restored",
    });
  }

  /** Purges the hub's tombstones, as happens while the bridge is stopped for more than a week. */
  async purge(): Promise<void> {
    const { position } = (await this.query("select position from bridge_position"))[0];
    this.hub.adjust({ changelogMaxAgeMs: 1_000 });
    await this.#eventually(async () => {
      await outcomeOf(this.hub.purge());
      const changes = await Readable.from(this.hub.changes({ after: position, follow: false })).toArray();
      expect([changes[0]?.kind, this.hub.status().totals.tombstones]).toEqual(["reset", 0]);
    });
  }

  async correctEverything(): Promise<void> {
    while (this.#typos.length > 0) await this.correctTypo();
    for (const sku of [...this.#mispriced]) await this.setPrice({ sku, amount: 1 });
  }

  /**
   * Ends all faults, decides on the writes that the shops return to a restored hub, and checks the ledger. Exactly the
   * rows that have not been corrected must be set aside.
   */
  async settle(decision: "keep-winner" | "keep-loser"): Promise<void> {
    await this.#commitLate?.();
    for (const shop of [...this.#offline]) await this.toggleLink({ shop });
    await this.#eventually(async () => {
      await this.query("delete from recalls; update bridge_rejected set retry_at = now()");
      await this.runBridge();
      for (const { id, kind } of (await this.hub.conflicts()).conflicts)
        if (kind === "waiting") await this.hub.resolveConflict(id, { action: decision });
      await this.expire();
      await this.runBridge();
      for (const [name, shop] of this.#shops) {
        const list = async (replica: any) =>
          (await Readable.from(replica.entries()).toArray())
            .filter(({ attributes }) => ["all", name].includes(attributes.area))
            .map(({ uuid, attributes }) => ({ uuid, attributes }));
        expect(await list(shop)).toEqual(await list(this.hub));
        expect((await shop.unsent()).entries).toBe(0);
      }
      await this.#expectLedger();
    });
  }

  async #expectLedger(): Promise<void> {
    const setAside = await this.query(
      "select coalesce(sku, uuid::text) as name from bridge_rejected left join products using (uuid)",
    );
    expect(setAside.map(({ name }) => name).sort()).toEqual(
      [...this.#mispriced, ...this.#typos.map(({ line }) => line)].sort(),
    );
    const report = await this.query("select * from report");
    for (const [shop, replica] of this.#shops) {
      for (const sku of SKUS) {
        const movements = [...this.#ledger.values()].flat().filter((one) => one.shop === shop && one.sku === sku);
        const [stock, revenue] = (["quantity", "revenue"] as const).map((name) =>
          movements.reduce((sum, one) => sum + one[name], 0),
        );
        const row = report.find((one) => one.shop === shop && one.sku === sku) ?? { stock: 0, revenue: 0 };
        const typos = this.#typos.filter((one) => one.shop === shop && one.sku === sku);
        expect([Number(row.stock), Number(row.revenue), await readStock(replica, sku)], `${sku} in ${shop}`).toEqual([
          stock,
          revenue,
          typos.reduce((left, { amount }) => left - amount, Number(stock)),
        ]);
      }
      await this.#expectPrices(replica);
    }
    expect(await this.hub.kinds.order.count({ placedAt: { lt: new Date(Date.now() - DAY_MS) } })).toBe(0);
  }

  /** Checks that a change on either side causes no write back to that side. */
  async expectNoEcho(): Promise<void> {
    const readOutboxId = () => this.query("select last_value from outbox_id_seq");
    const readVersions = () =>
      this.query("select xmin from products union all select xmin from orders union all select xmin from order_lines");
    await this.setPrice({ sku: "tea", amount: (this.#prices.get("tea") ?? 0) + 1 });
    const before = [await readOutboxId(), await readVersions()];
    await this.runBridge();
    expect([await readOutboxId(), await readVersions()]).toEqual(before);

    await this.sell({ shop: "north", sku: "tea", amount: 1 });
    await this.#eventually(async () => expect((await this.#shops.get("north").unsent()).entries).toBe(0));
    await this.query("insert into outbox (uuid) select uuid from published");
    const { position } = this.hub.changes();
    await this.runBridge();
    expect(await Readable.from(this.hub.changes({ after: position, follow: false })).toArray()).toEqual([]);
    expect(await this.query("select from outbox")).toEqual([]);
  }

  /** Adds rows on both sides, and returns the number of statements and of rows that the bridge needs for them. */
  async countWork(count: number): Promise<number> {
    await this.query(
      "insert into deliveries (shop, sku, quantity) select 'north', 'tea', 1 from generate_series(1, $1)",
      [count],
    );
    await this.hub.transact(async (tx: any) => {
      for (let index = 0; index < count; index += 1)
        await tx.kinds.order.create({ area: "north", placedAt: new Date() });
    });
    // The count must not depend on whether a heartbeat happens to be due.
    await this.query("update bridge_position set view_checks = jsonb_set(view_checks, '{heartbeat,atMs}', '0')");
    let work = 0;
    const pool = intercept(this.pools.bridge, async (run) => {
      const result = await run();
      work += 1 + (result.rowCount ?? 0);
      return result;
    });
    await postgresBridge({ ...MAPPING, pool }).catchUp(this.hub);
    return work;
  }

  /** Repeats a check until it passes, and keeps the links from waiting for their next retry. */
  async #eventually(check: () => Promise<unknown>): Promise<void> {
    const attempt = async (): Promise<boolean> => {
      for (const replica of [this.hub, ...this.#shops.values()]) replica.pullNow();
      await check();
      return true;
    };
    await expect.poll(attempt, { interval: 50 }).toBe(true);
  }
}
