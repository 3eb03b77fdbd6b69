// One seed's chain, with everything that its cashiers, its owner and its administrator can do.
import assert from "node:assert/strict";
import { DAY_MS, turns } from "../../../apps/whole-application/src/world/test-clock.ts";
import { exportLines } from "../../../examples/starter/server/export-lines.ts";
import { RESENT_DAY_COUNT } from "../../../examples/starter/server/problems.ts";
import { reportDays } from "../../../examples/starter/server/report.ts";
import { findHold } from "../../../examples/starter/server/restore.ts";
import { addDays, dayOf } from "../../../examples/starter/shared/days.ts";
import { isCount } from "../../../examples/starter/shared/describe-writes.ts";
import * as orders from "../../../examples/starter/shared/orders.ts";
import { discardRejection, reportRejections } from "../../../examples/starter/shared/rejections.ts";
import { countStock, quantityOf, readShelf } from "../../../examples/starter/shared/stock.ts";
import { registerTablet } from "../../../examples/starter/shared/tablets.ts";
import { cashUp } from "../../../examples/starter/shared/takings.ts";
import { describeRejection } from "../../../examples/starter/till/describe-rejection.ts";
import { Chain } from "./chain.mjs";
import { Ledger } from "./ledger.mjs";
import { haveSameCounts, StockCounts } from "./stock-counts.mjs";
import { clock, time, withWrongClock } from "./time.mjs";

const TIME_ZONE = "Europe/Berlin";
const PRODUCT = { sku: "1", name: "Loaf" };

const findWaitingWrite = async (db) => (await db.conflicts()).conflicts.find(({ kind }) => kind === "waiting")?.id;

export class Trading {
  ledger = new Ledger();
  counts = new StockCounts();
  tills = [];
  /** Every tablet that still has its storage, including the lost ones. */
  tablets = [];
  /** The backup that headquarters was restored from, until the restore's procedure is finished. */
  restoredFrom = undefined;
  #checked = {};

  /** @param log Records a step for the replay, and counts its first argument. */
  constructor(chance, random, log) {
    Object.assign(this, { chance, log, chain: new Chain(random), firstDay: this.today });
  }

  get today() {
    return dayOf(new Date(time.nowMs), TIME_ZONE);
  }

  get kinds() {
    return this.chain.headquarters.db.kinds;
  }

  async start() {
    await this.chain.open(this.chain.headquarters);
    await findHold(this.chain.headquarters.db);
    this.product = await this.kinds.product.create({ ...PRODUCT, category: "Bakery", cents: 400 });
  }

  async openShop(code, tillCount) {
    const shop = { code, name: code, timeZone: TIME_ZONE };
    const tills = Array.from({ length: tillCount }, (_, at) => ({ code: `${code}-${at + 1}`, shop }));
    await this.kinds.shop.create(shop);
    for (const till of tills)
      await this.kinds.till.create({ area: code, code: till.code, name: till.code, firstDay: this.today });
    await this.chain.addShop(shop);
    this.tills.push(...tills);
    for (const till of tills) await this.signIn(till);
  }

  async signIn(till) {
    const cashier = { name: "Ann", shop: till.shop.code, till: till.code };
    const finalDaysAtSignIn = new Set(this.ledger.finalDays.keys());
    till.tablet = { till, cashier, isOnline: true, clockErrorMs: 0, finalDaysAtSignIn };
    this.tablets.push(till.tablet);
    await this.loadPage(till.tablet);
  }

  async loadPage(tablet) {
    await this.chain.openPage(tablet);
    if (!tablet.db.status().hasData) assert(await this.chain.sync(tablet), "A new tablet cannot download its data.");
    await this.#transact(tablet, (tx) => registerTablet(tx, tablet.cashier));
    await this.sync(tablet);
  }

  async sync(tablet) {
    if (!tablet.isOnline) return;
    if (this.chance.is(0.3)) {
      const delivered = Array(this.chance.below(2)).fill("nothing");
      const loss = this.chance.pick(["request", "response"]);
      if (!(await this.chain.sync(tablet, [...delivered, loss]))) this.log(`a lost ${loss}`, tablet.till.code);
    }
    await this.chain.sync(tablet);
  }

  async sell(tablet, { note, isPaid = true } = {}) {
    const { placeOrder, recordPayment } = orders;
    const [cents, quantity] = [10 * (1 + this.chance.below(90)), 1 + this.chance.below(3)];
    const line = { ...PRODUCT, product: this.product, cents, quantity, ...(note && { note }) };
    const method = this.chance.pick(["cash", "card"]);
    const order = await this.#transact(tablet, async (tx) => {
      const uuid = await placeOrder(tx, tablet.cashier, [line]);
      if (isPaid) await recordPayment(tx, tablet.cashier, uuid, method);
      return uuid;
    });
    if (order && isPaid) await this.#record(tablet, "sale", order, cents * quantity, method);
    return order;
  }

  /**
   * Takes the payment for an open order, or refunds a paid order. Another till may do the same meanwhile. Without
   * `order`, the cashier chooses the newest order.
   */
  async settle(tablet, status, order) {
    const { entries } = await tablet.db.kinds.order.query({ where: { status }, orderBy: "changedAt" });
    const { uuid, attributes } = entries.findLast((entry) => entry.uuid === (order ?? entry.uuid)) ?? {};
    if (!uuid) return;
    const isDone = await this.#transact(tablet, async (tx) => {
      if (status === "open") await orders.payOrder(tx, tablet.cashier, uuid, "card");
      else await orders.refundOrder(tx, tablet.cashier, uuid);
      return true;
    });
    if (isDone && status === "open") await this.#record(tablet, "sale", uuid, attributes.cents, "card");
    else if (isDone) await this.#record(tablet, "refund", uuid, -attributes.cents, attributes.method);
  }

  /** Cancels an open order. Without `order`, the cashier chooses the newest order. */
  async cancel(tablet, order) {
    const { entries } = await tablet.db.kinds.order.query({ where: { status: "open" }, orderBy: "changedAt" });
    const { uuid } = entries.findLast((entry) => entry.uuid === (order ?? entry.uuid)) ?? {};
    if (uuid) await this.#transact(tablet, (tx) => orders.cancelOrder(tx, tablet.cashier, uuid));
  }

  /**
   * Enters one count on the first tablet, and the same count on each other tablet that expects the same quantity. The
   * first count and a sale may reach the other tablet while its dialog is open.
   */
  async count(...tablets) {
    const { shop } = tablets[0].till;
    const count = this.counts.add(shop, this.today);
    const read = (tablet) => this.#transact(tablet, (tx) => readShelf(tx, shop.code, this.product));
    let expected;
    for (const tablet of count ? tablets : []) {
      const shelf = await read(tablet);
      expected ??= quantityOf(shelf);
      if (quantityOf(shelf) !== expected) continue;
      if (tablet !== tablets[0] && this.chance.is(0.5)) {
        await this.sell(tablets[0]);
        for (const one of tablets) await this.sync(one);
      }
      const [now, quantity] = [await read(tablet), expected - count.loss];
      const rejectedCount = tablet.db.status().rejected.length;
      await this.#transact(tablet, (tx) => countStock(tx, shelf, quantity));
      if (count.tablets.push(tablet) > 1) this.log("the same count on two tills");
      if (now.counted.uuid !== shelf.counted.uuid || !haveSameCounts(quantityOf(now), quantity)) continue;
      this.log("a count that arrives while the dialog is open");
      assert.equal(tablet.db.status().rejected.length, rejectedCount, "A till has rejected an equal count.");
    }
  }

  /** Cashes up the day of the tablet's clock, and any earlier day that the till asks for. */
  async cashUp(tablet, day = dayOf(new Date(time.nowMs + tablet.clockErrorMs), TIME_ZONE)) {
    const { db, cashier, till } = tablet;
    await withWrongClock(tablet.clockErrorMs, () => reportRejections(db, cashier));
    try {
      await this.#transact(tablet, (tx) => cashUp(tx, cashier, till.shop, day, 0));
    } catch (error) {
      if (/has already closed/.test(error.message)) return;
      const [, earlier] = /has receipts on (\S+)\. Cash up/.exec(error.message) ?? assert.fail(error);
      await this.cashUp(tablet, earlier);
      return this.cashUp(tablet, day);
    }
    till.closedDays = [...(till.closedDays ?? []), day];
    tablet.closedDays = [...(tablet.closedDays ?? []), day];
    // The cash-up has taken over the receipts that a wrong clock had dated in the future.
    for (const receipt of this.ledger.receipts.filter((one) => one.tablet.till === till && one.day > day))
      if ((await this.#dayOnTablet(tablet, receipt)) === day) receipt.redatings.push({ tablet, day });
  }

  /** Does what the till advises for each rejected transaction. */
  async reviewRejections(tablet) {
    const { db, cashier } = tablet;
    for (const rejected of db.status().rejected) {
      const [write] = rejected.writes.filter(({ kind }) => kind === "order");
      const order = write && (await db.kinds.order.get(write.uuid))?.attributes;
      const { advice, canRetry, reopens, isRecorded, duplicate } = describeRejection(rejected, order);
      if (rejected.writes.some(isCount)) this.counts.excuse(tablet, canRetry);
      if (reopens) {
        this.log("a recorded sale of a cancelled order", tablet.till.code);
        await this.#transact(tablet, (tx) => orders.reopenOrder(tx, write.uuid));
      }
      if (canRetry) {
        this.log("a retry", tablet.till.code, rejected.code, rejected.message);
        if (rejected.mayHaveBeenApplied) this.log("a retry of a rejection in doubt");
        await db.retry(rejected.id);
        continue;
      }
      this.log(
        isRecorded ? "a rejection that was recorded after all" : "a discarded rejection",
        tablet.till.code,
        rejected.code,
      );
      // One customer in seven has already left.
      const isHandedBack = duplicate !== undefined && order.cents % 7 !== 0;
      if (duplicate) this.log(isHandedBack ? "a payment that is handed back" : "a duplicate whose customer has left");
      await discardRejection(db, cashier, rejected, isHandedBack ? duplicate : undefined);
      if (/count (the stock )?again/.test(advice)) await this.count(tablet);
      if (isRecorded) continue;
      const receipts = this.ledger.receipts.filter(
        (receipt) => receipt.tablet === tablet && rejected.writes.some(({ uuid }) => uuid === receipt.order),
      );
      const losesSale =
        order?.status === "cancelled" && rejected.writes.some(({ changes }) => changes.status === "paid");
      assert(
        !losesSale || rejected.code === "outcome_unknown",
        `The till drops the sale of a cancelled order: ${advice}`,
      );
      for (const receipt of receipts)
        if (isHandedBack && receipt.id === duplicate) receipt.isHandedBack = true;
        else receipt.mayBeDiscarded = true;
      if (advice.includes("enter it again")) for (const receipt of receipts) await this.#enterAgain(receipt);
    }
  }

  /** Asks headquarters for a receipt, and enters the receipt again if it is missing there. */
  async #enterAgain(receipt) {
    const { tablet, type, order, takenAtMs } = receipt;
    if ((await this.takenAtMs(this.chain.headquarters.db, receipt)) === takenAtMs) return;
    this.log("a receipt that is entered again", tablet.till.code, receipt.id);
    if (await tablet.db.kinds.order.get(order)) await this.settle(tablet, type === "sale" ? "open" : "paid", order);
    else if (type === "sale") await this.sell(tablet);
  }

  async #transact(tablet, work) {
    const ifRetired = (error) => (/last day was/.test(error.message) ? {} : Promise.reject(error));
    return (await withWrongClock(tablet.clockErrorMs, () => tablet.db.transact(work)).catch(ifRetired)).result;
  }

  async #record(tablet, type, order, cents, method) {
    const receipt = { id: `${type} ${order}`, type, order, tablet, cents, method, redatings: [] };
    receipt.takenAtMs = await this.takenAtMs(tablet.db, receipt);
    const { today } = this;
    const day = await this.#dayOnTablet(tablet, receipt);
    const isClosedBy = ({ closedDays = [] }) => closedDays.some((closed) => closed >= today);
    if (tablet.clockErrorMs === 0 && !isClosedBy(tablet.till)) assert.equal(day, today, "A receipt has a wrong day.");
    if (day > today) this.log("a receipt for a later day", day);
    // After a rejection or a lost computer, a till can take the same payment again. Only one of them can count.
    for (const one of this.ledger.receipts)
      if (one.id === receipt.id && one.tablet.till === tablet.till) one.isRepeated = true;
    this.ledger.add({ ...receipt, day });
  }

  /** Returns when a database says that the till took a receipt. The time tells two payments of one order apart. */
  async takenAtMs(db, { type, order, tablet }) {
    const [at, by] = type === "sale" ? ["paidAt", "paymentTill"] : ["refundedAt", "refundTill"];
    const attributes = (await db.kinds.order.get(order))?.attributes;
    return attributes?.[by] === tablet.till.code ? attributes[at].getTime() : undefined;
  }

  /** Returns the day of a receipt in a database, unless the order has another till's payment or refund there. */
  async #dayOnTablet({ db }, { type, order, tablet }) {
    const [on, by] = type === "sale" ? ["paidOn", "paymentTill"] : ["refundedOn", "refundTill"];
    const attributes = (await db.kinds.order.get(order))?.attributes;
    return attributes?.[by] === tablet.till.code ? attributes[on] : undefined;
  }

  /** Checks every day until tomorrow. The page depends only on the data at headquarters, and on the date. */
  async check() {
    const { db } = this.chain.headquarters;
    const state = () => JSON.stringify([db.token(), db.status().waitingWrites, this.today]);
    if (this.#checked.state !== state()) {
      const lastDay = addDays(this.today, 1);
      const reports = await reportDays(db, lastDay, (Date.parse(lastDay) - Date.parse(this.firstDay)) / DAY_MS + 1);
      const files = [];
      for (const report of reports) files.push(report.isComplete && (await exportLines(db, report)));
      this.#checked = { state: state(), reports, files };
    }
    const { reports, files } = this.#checked;
    // If the first of two payments has arrived, that payment counts, and the second needs a write-off.
    for (const receipt of this.ledger.receipts.filter(({ isRepeated }) => isRepeated))
      if ((await this.takenAtMs(db, receipt)) === receipt.takenAtMs) receipt.isRepeated = false;
    for (const receipt of this.ledger.receipts.filter(({ redatings }) => redatings.length > 0)) {
      const day = await this.#dayOnTablet({ db }, receipt);
      if (receipt.redatings.some((one) => one.day === day)) receipt.day = day;
    }
    for (const [at, report] of reports.entries()) {
      assert(!(report.isComplete && this.restoredFrom), `${report.day} is complete during a restore.`);
      assert(!(report.isComplete && report.day > this.today), `${report.day} is complete before it has begun.`);
      this.ledger.check(report, files[at]);
    }
    return reports;
  }

  /**
   * Checks that each shop's stock at headquarters has fallen by exactly the goods of the shop's paid orders, and by its
   * counts.
   */
  async checkStock() {
    for (const shop of this.chain.shops) {
      const area = shop.code;
      let sold = 0;
      for (const { uuid } of (await this.kinds.order.query({ where: { area, status: "paid" } })).entries)
        sold += await this.kinds.line.sum("quantity", { where: { order: uuid } });
      const stock = await this.kinds.stock.sum("quantity", { where: { area } });
      this.counts.check(shop, 0 - stock - sold);
    }
  }

  /** Returns the tablet that an entry stands for. */
  async findTablet(uuid) {
    const { device } = (await this.kinds.tablet.get(uuid)).attributes;
    return this.tablets.find(({ db }) => db.device.id === device);
  }

  /** Writes a problem off, which is right only if money was really lost or is really in doubt. */
  async writeOff(day, shop, { key, till: code, text, remedy }) {
    const till = this.tills.find((one) => one.code === code);
    const [type, ...rest] = key.split(" ");
    const missing = type === "tablet" && (await this.findTablet(rest[0]));
    const covers = {
      tablet: ({ tablet }) => tablet === missing,
      rejection: ({ id }) => key.endsWith(`${code} ${id}`),
      gap: ({ tablet }) => tablet.till === till,
    }[type];
    const isDiscarded = this.ledger.receipts.some((one) => one.mayBeDiscarded && key.endsWith(one.id));
    assert(till.hasLostData || isDiscarded, `The owner has to write off "${text}" for ${code} on ${day}.`);

    const hasNotice = this.tablets.some((one) => one.till === till && one.db.status().rejected.length > 0);
    const isHopeless = remedy.includes('Tap "Review"') && !hasNotice && !till.hasLostData && !till.shop.closedOn;
    assert(!isHopeless, `The owner is sent to a notice that ${code} does not show.`);

    if (remedy.includes("Count the stock again")) this.counts.excuseGap(till, addDays(this.today, -RESENT_DAY_COUNT));
    this.log(`a write-off (${type})`, day, key);
    const path = ["/write-off", ...[day, shop, key].map(encodeURIComponent)].join("/");
    const response = await this.chain.api.request(path, { method: "POST" });
    assert.equal(response.status, 204, await response.text());
    const coversDay = (receipt) => receipt.tablet.till === till && receipt.day === day;
    this.ledger.writeOffs.push({ key, covers: covers ?? coversDay, day: type === "tablet" ? this.today : "9999" });
  }

  async restoreHeadquarters(backup) {
    // A day that was closed after the backup is forgotten, unless the shops have received its entries.
    const keysOf = async (db) =>
      (await db.kinds.closedDay.query()).entries.map(({ attributes: { day, area } }) => `${day} ${area}`);
    const before = await keysOf(this.chain.headquarters.db);
    await this.chain.restore(backup);
    const kept = new Set();
    for (const { db } of [this.chain.headquarters, ...this.chain.shops])
      for (const key of await keysOf(db)) kept.add(key);
    for (const key of before.filter((one) => !kept.has(one))) this.ledger.finalDays.delete(key.split(" ")[0]);
    this.restoredFrom = backup;
    this.#checked = {};
  }

  /** Follows "Replace headquarters" in the manual. */
  async finishRestore() {
    const { chain } = this;
    const { db } = chain.headquarters;
    for (const _ of ["before the approval", "after the approval"]) {
      for (const shop of chain.shops) await chain.replicate(shop);
      await this.check();
      // Accepting one write can resolve others.
      for (let id = await findWaitingWrite(db); id; id = await findWaitingWrite(db))
        await db.resolveConflict(id, { action: "keep-loser" });
    }
    while (db.status().waitingWrites) {
      clock.fire((ms) => ms <= 5_000);
      await turns(1);
    }
    const response = await chain.api.request("/finish-restore", { method: "POST" });
    assert.equal(response.status, 204, await response.text());
    this.restoredFrom = undefined;
    this.#checked = {};
  }
}
