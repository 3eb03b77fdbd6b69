import { createHash } from "node:crypto";
import { Readable } from "node:stream";
import type { Uuid } from "@concordat/concordat";
import type { PostgresBridge } from "@concordat/concordat/postgres";
import { expect } from "vitest";
import type { Company } from "../order-database.js";
import { type AuditRow, judgeAudit, type Order } from "./audit.js";
import { type Cluster, KEEP_MS, type Node } from "./cluster.js";
import { DeviceSyncs } from "./device-syncs.js";

/** The errors of a killed connection, a deadlock with the office and a replaced store. */
const EXPECTED_ERRORS = /terminat|connection error|server conn|server login|deadlock|EPIPE|ECONNRESET|closed/i;

/** The steps of a seed. The bridges keep running on both hubs while the steps are taken. */
export class TradingDay {
  readonly orders = new Map<Uuid, Order>();
  readonly breaches = new Set<string>();
  /** Whether a device has had to retry a transaction, whose place in the order of writes nobody knows. */
  hasLostResponses = false;
  readonly #offline = new Set<Node>();
  readonly #running = new Map<Node, Promise<unknown>>();
  /** The orders with a write that only the hubs know of. */
  readonly #atRisk = new Set<Order>();
  #revertible: { readonly order: Order; readonly id: string; readonly isDeletion: boolean } | undefined;
  #backup: Uint8Array[] = [];
  #dumped = new Set<Uuid>();
  #edits = 0;
  #draws = 0;
  readonly #deviceSyncs: DeviceSyncs;

  constructor(
    private readonly seed: number,
    readonly company: Company,
    readonly cluster: Cluster,
    readonly bridge: PostgresBridge,
  ) {
    this.#deviceSyncs = new DeviceSyncs(cluster, () => this.startBridges());
  }

  draw(below: number): number {
    this.#draws += 1;
    return createHash("sha256").update(`${this.seed} ${this.#draws}`).digest().readUInt32BE() % below;
  }

  pick<T>(items: readonly T[]): T {
    return items[this.draw(items.length)] as T;
  }

  /** Starts `catchUp` on each hub where it is not running, and does not wait for it. */
  startBridges(): void {
    const onError = (error: unknown): unknown =>
      EXPECTED_ERRORS.test(String(error)) || this.breaches.add(String(error));
    for (const hub of [this.cluster.hub, this.cluster.second].filter((one) => !this.#running.has(one))) {
      const running = this.bridge.catchUp(hub).catch(onError);
      this.#running.set(
        hub,
        running.finally(() => this.#running.delete(hub)),
      );
    }
  }

  async runBridges(): Promise<void> {
    await Promise.all(this.#running.values());
    this.startBridges();
    await Promise.all(this.#running.values());
  }

  async sell(): Promise<void> {
    await this.#sell(this.pick(["north", "web", "office"] as const), 1 + this.draw(3));
  }

  async sellLongAgo(): Promise<void> {
    await this.#sell("north", 2, true);
  }

  /** Writes orders on the bridge's own node, so that each of them must be committed whole. */
  async sellMany(orderCount: number, lineCount: number): Promise<void> {
    await this.takeOver(this.cluster.hub);
    await this.runBridges();
    const orders = await Promise.all(Array.from({ length: orderCount }, () => this.#sell("office", lineCount)));
    await this.runBridges();
    for (const order of orders) order.wasWhole = true;
  }

  async #sell(area: Order["area"], lineCount: number, isOld = false): Promise<Order> {
    const placedAt = new Date(Date.now() - (isOld ? 2 * KEEP_MS : 0));
    const hasCustomer = this.draw(2) === 0 && !isOld && area !== "web";
    const { result: uuid } = await this.#writerOf(area).transact(async ({ kinds }) => {
      const customer = hasCustomer ? (await kinds.customer.first({ where: { area } }))?.uuid : undefined;
      const order = await kinds.order.create({ area, customer, placedAt, total: 5 * lineCount, note: 0, remark: 0 });
      for (let count = 0; count < lineCount; count += 1) await kinds.line.create({ order, cents: 5 });
      return order;
    });
    const order = {
      uuid,
      area,
      lineCount,
      isOld,
      note: 0,
      cancellations: 0,
      undeletions: 0,
      revived: new Set<string>(),
    };
    this.orders.set(uuid, order);
    if (area === "office") this.#atRisk.add(order);
    return order;
  }

  edit(): Promise<void> {
    return this.#change(undefined, async (kinds, order) => {
      this.#edits += 1;
      order.note = this.#edits;
      await kinds.order.modify(order.uuid, { note: order.note });
    });
  }

  /** The devices take turns at one order, so that the order of their resends matters. */
  async editOnDevices(): Promise<void> {
    const order = this.#listOpenOnDevices()[0] ?? (await this.#sell("web", 1));
    for (const device of this.cluster.devices) {
      await this.syncDevice(device);
      this.#edits += 1;
      if (await device.kinds.order.get(order.uuid)) await device.kinds.order.modify(order.uuid, { note: this.#edits });
      await this.syncDevice(device);
    }
  }

  /** A device books a payment and adds a tag, and may send them only later. */
  async pay(order = this.pick(this.#listOpenOnDevices().slice(-2))): Promise<void> {
    const device = this.pick(this.cluster.devices);
    const [paid, tags] = [{ increment: 1 + this.draw(9) }, { add: [this.#draws] }];
    const changes = this.pick([{ paid }, { tags }, { paid, tags }]);
    if (order && (await device.kinds.order.get(order.uuid))) await device.kinds.order.modify(order.uuid, changes);
    if (this.draw(3) > 0) await this.syncDevice(device);
  }

  /** The devices change one order before, during and after a restore. Only they can return its lost writes. */
  async payAcrossRestore(): Promise<void> {
    const { devices, hub, second } = this.cluster;
    const syncAll = async (): Promise<void> => {
      for (const device of [...devices, ...devices]) await this.syncDevice(device);
    };
    await this.takeOver(hub);
    if (!this.#offline.has(second)) await this.toggleLink(second);
    const order = await this.#sell("web", 1);
    await syncAll();
    if (this.draw(2) === 0) await this.backUpHub();
    for (let count = 2 + this.draw(3); count > 0; count -= 1) await this.pay(order);
    await syncAll();
    await this.runBridges();
    await this.restoreHub(async () => {
      for (let count = 2 + this.draw(3); count > 0; count -= 1) await this.pay(order);
    });
  }

  #listOpenOnDevices(): Order[] {
    return [...this.orders.values()].filter(({ area, cancellations }) => area === "web" && cancellations === 0);
  }

  /** The hub edits another attribute than the order's writer does. */
  remark(): Promise<void> {
    return this.#change(this.cluster.hub, async (kinds, { uuid }) => {
      this.#edits += 1;
      await kinds.order.modify(uuid, { remark: this.#edits });
    });
  }

  cancel(): Promise<void> {
    return this.#change(undefined, async (kinds, order) => {
      order.cancellations += 1;
      await kinds.order.delete(order.uuid);
    });
  }

  async #change(node: Node | undefined, write: (kinds: WrittenKinds, order: Order) => Promise<void>): Promise<void> {
    const order = this.#pickOrder();
    if (order === undefined) return;
    const [writer, { cancellations }] = [node ?? this.#writerOf(order.area), order];
    const { transactionId: id } = await writer.transact(async ({ kinds }) => {
      if (await kinds.order.get(order.uuid)) await write(kinds, order);
    });
    if (writer === this.cluster.hub) this.#atRisk.add(order);
    if (id && order.area === "office")
      this.#revertible = { order, id, isDeletion: order.cancellations > cancellations };
  }

  /** Reverts the hub's last edit or cancellation. */
  async revert(): Promise<void> {
    if (this.#revertible === undefined) return;
    const { id, isDeletion, order } = this.#revertible;
    this.#revertible = undefined;
    await this.runBridges();
    await this.cluster.hub.revert({ transactions: [id] });
    const entry = await this.cluster.hub.kinds.order.get(order.uuid);
    if (entry === undefined) return;
    if (isDeletion) order.undeletions += 1;
    order.note = Number(entry.attributes.note);
    order.revived.add(`note ${order.note}`).add(`remark ${entry.attributes.remark}`);
  }

  /** Prefers the first few orders, so that each of them gets a long history. */
  #pickOrder(): Order | undefined {
    const live = [...this.orders.values()].filter((one) => !one.isOld && one.cancellations === one.undeletions);
    return this.pick([...live.slice(0, 5), ...live.slice(-1), ...live.filter(({ lineCount }) => lineCount > 1_000)]);
  }

  #writerOf(area: Order["area"]): Pick<Node, "transact"> {
    const { devices, hub, site } = this.cluster;
    // A device's transactions have the same methods as those of a node, as far as the steps use them.
    return area === "web" ? (this.pick(devices) as unknown as Node) : { north: site, office: hub }[area];
  }

  /** Returns the error of the sync, if it has failed. */
  async syncDevice(
    device = this.pick(this.cluster.devices),
    losesResponse = this.seed % 4 === 0 && this.draw(4) === 0,
  ): Promise<string[]> {
    this.hasLostResponses ||= losesResponse;
    return this.#deviceSyncs.sync(device, losesResponse);
  }

  /** Each of three writers has its own products, and commits only at its next step. */
  writePrices(): Promise<void> {
    const writer = this.draw(3);
    const sku = `${writer}-${this.draw(3)}`;
    const upsert = `insert into products values ('${sku}', ${this.draw(4)}) on conflict (sku) do update set cents = excluded.cents`;
    const statement = this.draw(5) === 0 ? `delete from products where sku = '${sku}'` : upsert;
    return this.company.write(writer, this.draw(5) === 0 ? "rollback" : "commit", statement);
  }

  /** Ships an order, and keeps its row locked until the next shipment. */
  async ship(): Promise<void> {
    const order = this.#pickOrder();
    if (order)
      await this.company.write(3, "commit", `update orders set status = 'shipped' where uuid = '${order.uuid}'`);
  }

  async invoice(): Promise<void> {
    const statement = "insert into invoices select id from orders where uuid = $1 for key share skip locked";
    await this.company.query(statement, this.#pickOrder()?.uuid);
  }

  async toggleCustomer(): Promise<void> {
    await this.company.query(
      "update customers set active = not active where area = $1",
      this.pick(["north", "office"]),
    );
  }

  async toggleLink(node = this.pick([this.cluster.second, this.cluster.site])): Promise<void> {
    const wasOffline = this.#offline.delete(node);
    if (!wasOffline) this.#offline.add(node);
    for (const { origin } of node.status().partners)
      await (wasOffline ? node.resumePartner(origin) : node.pausePartner(origin));
    this.pull();
  }

  async reconnect(): Promise<void> {
    for (const node of [...this.#offline]) await this.toggleLink(node);
  }

  pull(): void {
    for (const node of [this.cluster.hub, this.cluster.second, this.cluster.site]) node.pullNow();
  }

  killConnections(): Promise<void> {
    return this.company.killConnections();
  }

  async takeOver(hub = this.pick([this.cluster.hub, this.cluster.second])): Promise<void> {
    await expect.poll(() => this.bridge.takeOver(hub).then(() => true)).toBe(true);
  }

  async expire(): Promise<void> {
    await this.cluster.hub
      .runRetention({ includeRecent: true })
      .catch((error: unknown) => expect(error).toMatchObject({ code: "retention_failed" }));
  }

  /** Lets the hub write while its clock is an hour ahead, and waits until it has corrected those timestamps. */
  async correctClock(): Promise<void> {
    const { hub, time } = this.cluster;
    await this.reconnect();
    const { serverUuid } = hub;
    time.aheadMs = 3_600_000;
    await this.#sell("office", 1);
    await this.remark();
    await this.runBridges();
    time.aheadMs = 0;
    this.#revertible = undefined;
    const readServerUuid = (): string => {
      this.pull();
      return hub.serverUuid;
    };
    await expect.poll(readServerUuid, { interval: 200 }).not.toBe(serverUuid);
    await this.remark();
  }

  async backUpHub(): Promise<void> {
    this.#backup = await Readable.from(this.cluster.hub.backup()).toArray();
  }

  /** The partners are often offline, because they would otherwise return the lost writes at once. */
  async restoreHub(beforeResends?: () => Promise<void>): Promise<void> {
    const { hub, second, site } = this.cluster;
    for (const node of [second, site]) if (this.draw(3) > 0 && !this.#offline.has(node)) await this.toggleLink(node);
    await hub.restore({ backup: Readable.from(this.#backup), discardLocalChanges: true });
    this.#revertible = undefined;
    for (const order of this.#atRisk) order.mayBeLost = true;
    await beforeResends?.();
    if (this.draw(2) === 0) return;
    await this.syncDevice();
    await this.runBridges();
  }

  /** The dump usually has an order that is about to expire. */
  async dumpPostgres(): Promise<void> {
    await this.sellLongAgo();
    await this.runBridges();
    const whole = "select uuid from orders where total = (select sum(cents) from lines where order_uuid = orders.uuid)";
    this.#dumped = new Set((await this.company.query<{ uuid: Uuid }>(whole)).map(({ uuid }) => uuid));
    await this.company.dump();
  }

  async restorePostgres(): Promise<void> {
    if (this.draw(2) === 0) await this.expire();
    await this.judge();
    await this.company.restore(() => Promise.all(this.#running.values()));
    for (const order of [...this.orders.values()].filter(({ uuid }) => !this.#dumped.has(uuid))) {
      order.wasWhole = false;
      if (order.isOld) order.mayBeLost = true;
    }
  }

  async judge(): Promise<void> {
    const audit = await this.company.query<AuditRow>("table audit order by id");
    for (const breach of judgeAudit(this.orders, audit)) this.breaches.add(breach);
  }
}

type WrittenKinds = Parameters<Parameters<Node["transact"]>[0]>[0]["kinds"];
