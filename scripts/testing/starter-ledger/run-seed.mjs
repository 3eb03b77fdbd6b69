// Two shops trade for about two weeks, a third shop opens, and one closes. Meanwhile links fail, messages are lost,
// tablets are cleared, lost or have wrong clocks, a release is rolled back, and computers are replaced. After every step,
// each complete day must equal the ledger and its CSV file. In the end, the printed remedies must complete every day,
// and each shop's stock must agree with its orders and its counts.
import assert from "node:assert/strict";
import { Chance } from "../../../apps/whole-application/src/world/chance.ts";
import { DAY_MS, HOUR_MS, MINUTE_MS } from "../../../apps/whole-application/src/world/test-clock.ts";
import { addDays, startOfDay } from "../../../examples/starter/shared/days.ts";
import { time } from "./time.mjs";
import { Trading } from "./trading.mjs";

const TRADING_DAY_COUNT = 10;
const STEPS_PER_DAY = 5;

/** Runs a seed, and throws if a check fails. */
export const runSeed = async (seed, log) => {
  const chance = new Chance(`${seed}`);
  // The clocks in Berlin change on 28 March and on 31 October.
  time.nowMs = Date.parse(chance.pick(["2027-03-20T06:00Z", "2027-10-23T06:00Z"]));
  const trading = new Trading(chance, new Chance(`${seed} library`), log);
  try {
    await trade(trading);
    await applyRemedies(trading);
  } finally {
    for (const { db } of trading.tablets) await db.close();
    await trading.chain.close();
  }
};

const trade = async (trading) => {
  const { chain, chance, log } = trading;
  const step = async (name, work, ...details) => {
    time.nowMs += MINUTE_MS;
    log(name, ...details);
    await work();
    await trading.check();
  };
  await trading.start();
  await trading.openShop("north", 2);
  await trading.openShop("south", 1);
  trading.backup = await chain.backUp();
  const [opening, closing, holiday] = [3 + chance.below(5), 4 + chance.below(3), chance.below(4)];

  for (let index = 0; index < TRADING_DAY_COUNT; index += 1) {
    if (index === opening) {
      if (trading.restoredFrom) await step("the end of a restore", () => trading.finishRestore());
      await step("a new shop", () => trading.openShop("east", 1));
    }
    if (index === closing) await step("a shop's closure", () => announceClosure(trading));

    for (let count = 0; count < STEPS_PER_DAY; count += 1) {
      const till = chance.pick(trading.tills.filter(({ shop }) => isOpen(trading, shop)));
      const name = chance.pick(STEP_NAMES);
      if (STEPS[name].when?.(trading, till) === false) continue;
      await step(name, () => STEPS[name].run(trading, till.tablet, till), till.code);
      if (chance.is(0.3)) await trading.sync(till.tablet);
    }

    time.nowMs += 10 * HOUR_MS;
    for (const { tablet, code, shop } of trading.tills.filter((till) => isOpen(trading, till.shop))) {
      const isLastDay = shop.closedOn === trading.today;
      // A tablet's clock is right again once the tablet is online.
      if (isLastDay || chance.is(0.4)) Object.assign(tablet, { isOnline: true, clockErrorMs: 0 });
      if (isLastDay) await leaveShop(trading, tablet);
      else if (chance.is(0.8)) await step("a cash-up", () => trading.cashUp(tablet), code);
      await trading.sync(tablet);
      if (chance.is(0.1)) await step("a late customer", () => trading.sell(tablet), code);
    }
    if (chance.is(0.25)) await step("replication in the evening", () => replicate(chain));
    for (const shop of chain.shops) shop.isLinked ||= chance.is(0.3);

    beginDay(trading, index === holiday ? chance.pick([2, 3, 9]) : 1);
    await step("replication overnight", () => replicate(chain));
  }
};

const isOpen = ({ today }, { closedOn = today }) => today <= closedOn;

const replicate = async (chain) => {
  for (const shop of chain.shops) if (shop.isLinked) await chain.replicate(shop);
};

const beginDay = ({ today }, days) => {
  time.nowMs = startOfDay(addDays(today, days), "Europe/Berlin").getTime() + 7 * HOUR_MS;
};

const announceClosure = async (trading) => {
  if (trading.restoredFrom) await trading.finishRestore();
  const shop = trading.chain.shops[1];
  shop.closedOn = addDays(trading.today, 1);
  await trading.kinds.shop.modifyAll({ code: shop.code }, { closedOn: shop.closedOn });
  await trading.chain.replicate(shop);
};

/** On a shop's last day, the cashier clears the till's notices, and cashes up. */
const leaveShop = async (trading, tablet) => {
  await releaseAgain(trading);
  await trading.sync(tablet);
  await reviewAll(trading, tablet);
  await trading.cashUp(tablet);
};

const releaseAgain = async (trading) => {
  if (!trading.isReleasedAgain) await trading.chain.deployNextRelease();
  trading.isReleasedAgain = true;
};

const reviewAll = async (trading, tablet) => {
  for (let round = 0; round < 3 && tablet.db.status().rejected.length > 0; round += 1) {
    await trading.reviewRejections(tablet);
    await trading.sync(tablet);
  }
};

const replaceTablet = async (trading, till) => {
  till.hasLostData = true;
  Object.assign(till.tablet, { isGone: true, isOnline: false });
  await trading.signIn(till);
};

/** Writes off the problems for which `isDue` returns true, and returns whether there were any. */
const writeOffAll = async (trading, isDue) => {
  const done = new Set();
  for (const { day, shops, hold } of await trading.check())
    for (const { code, problems } of hold || day > trading.today ? [] : shops)
      for (const problem of problems) {
        if (!problem.key || problem.writeOff || done.has(problem.key) || !(await isDue(problem))) continue;
        await trading.writeOff(day, code, problem);
        done.add(problem.key);
      }
  return done.size > 0;
};

const isOfGoneTablet = async (trading, { key }) =>
  key.startsWith("tablet ") && (await trading.findTablet(key.split(" ")[1]))?.isGone;

/** Returns the tablet of the shop's other till, or the till's own tablet if the shop has only one till. */
const otherTabletOf = ({ tills }, till) => (tills.find((one) => one.shop === till.shop && one !== till) ?? till).tablet;

const STEPS = {
  "a sale": { weight: 16, run: (trading, tablet) => trading.sell(tablet) },
  "an open order": {
    weight: 2,
    run: async (trading, tablet, { shop }) => {
      await trading.sell(tablet, { isPaid: false });
      for (const till of [tablet.till, ...trading.tills]) if (till.shop === shop) await trading.sync(till.tablet);
    },
  },
  "a payment": { weight: 3, run: (trading, tablet) => trading.settle(tablet, "open") },
  "a cancellation": { weight: 1, run: (trading, tablet) => trading.cancel(tablet) },
  "an order that two tills deal with": {
    weight: 2,
    run: async (trading, tablet, till) => {
      const order = await trading.sell(tablet, { isPaid: false });
      const other = otherTabletOf(trading, till);
      for (const one of [tablet, other]) await trading.sync(one);
      await (trading.chance.is(0.6) ? trading.cancel(tablet, order) : trading.settle(tablet, "open", order));
      await trading.settle(other, "open", order);
      for (const one of [tablet, other]) await trading.sync(one);
    },
  },
  "a count": {
    weight: 3,
    run: async (trading, tablet, till) => {
      const tablets = new Set([tablet, trading.chance.is(0.6) ? otherTabletOf(trading, till) : tablet]);
      for (const one of [...tablets, tablet]) await trading.sync(one);
      await trading.count(...tablets);
    },
  },
  "a refund": { weight: 4, run: (trading, tablet) => trading.settle(tablet, "paid") },
  "a sale that needs the rolled-back release": {
    weight: 2,
    run: (trading, tablet) => trading.sell(tablet, { note: "sliced" }),
  },
  "a review of rejections": { weight: 2, run: (trading, tablet) => trading.reviewRejections(tablet) },
  "the next release": { weight: 0.5, run: releaseAgain },
  "an offline tablet": { weight: 3, run: (_, tablet) => Object.assign(tablet, { isOnline: false }) },
  "a link that fails": { weight: 1.5, run: (_, __, { shop }) => Object.assign(shop, { isLinked: false }) },
  "a sale with a wrong clock": {
    weight: 1.5,
    run: async (trading, tablet) => {
      tablet.clockErrorMs = trading.chance.pick([-2_000, -2_000, -2, 1, 400]) * DAY_MS;
      tablet.isOnline = false;
      await trading.sell(tablet);
      if (tablet.clockErrorMs > 0 || trading.chance.is(0.7)) tablet.clockErrorMs = 0;
    },
  },
  "a cleared tablet": {
    weight: 0.7,
    run: (trading, tablet, till) => replaceTablet(trading, till).then(() => Object.assign(tablet, { isCleared: true })),
  },
  "a lost tablet": { weight: 0.7, run: (trading, _, till) => replaceTablet(trading, till) },
  // If this tablet is written off and then found, its sale becomes a correction.
  "a lost tablet with an unsent sale": {
    weight: 1,
    run: async (trading, tablet, till) => {
      await trading.sell(Object.assign(tablet, { isOnline: false }));
      await replaceTablet(trading, till);
    },
  },
  "a decision on the missing tablets": {
    weight: 2,
    run: (trading) => writeOffAll(trading, (problem) => isOfGoneTablet(trading, problem)),
  },
  "a search for lost tablets": { weight: 1, run: (trading) => findTablets(trading) },
  "a replaced shop computer": {
    weight: 0.5,
    when: ({ restoredFrom }) => !restoredFrom,
    run: async (trading, _, { shop }) => {
      await trading.chain.replaceComputer(shop);
      // A sign-in that only the old computer knew of returns when the tablet reconnects.
      for (const till of trading.tills.filter((one) => one.shop === shop)) {
        till.hasLostData = true;
        await trading.chain.sync(till.tablet);
      }
    },
  },
  "a backup": {
    weight: 1,
    when: ({ restoredFrom }) => !restoredFrom,
    run: async (trading) => Object.assign(trading, { backup: await trading.chain.backUp() }),
  },
  "a restore of headquarters": { weight: 0.6, run: (trading) => trading.restoreHeadquarters(trading.backup) },
  "the end of a restore": {
    weight: 6,
    when: ({ restoredFrom }) => restoredFrom !== undefined,
    run: (trading) => trading.finishRestore(),
  },
  "the deletion of a closed shop": {
    weight: 4,
    when: (trading) => !isOpen(trading, trading.chain.shops[1]) && !trading.restoredFrom,
    run: (trading) => trading.kinds.shop.deleteAll({ code: "south" }),
  },
};

const STEP_NAMES = Object.entries(STEPS).flatMap(([name, { weight }]) => Array(Math.round(10 * weight)).fill(name));

/** A lost tablet that is found sends its sales, and is not used again. */
const findTablets = async (trading) => {
  for (const tablet of trading.tablets.filter(({ isGone, isCleared }) => isGone && !isCleared))
    tablet.isFound = await trading.chain.sync(tablet);
};

/** Ends the outages, and does what the page and the manual say, until every day is complete. */
const applyRemedies = async (trading) => {
  const { chain, ledger, log } = trading;
  log("the remedies");
  if (trading.restoredFrom) await trading.finishRestore();
  await releaseAgain(trading);
  const { code, name, timeZone, closedOn } = chain.shops[1];
  if ((await trading.kinds.shop.count({ code })) === 0)
    await trading.kinds.shop.create({ code, name, timeZone, closedOn });
  await findTablets(trading);

  // The second day takes the first day's late customers, and the third takes the corrections.
  for (let count = 0; count < 3; count += 1) {
    if (count > 0) beginDay(trading, 1);
    for (const { tablet } of trading.tills.filter(({ shop }) => isOpen(trading, shop))) {
      Object.assign(tablet, { isOnline: true, clockErrorMs: 0 });
      await trading.sync(tablet);
      await reviewAll(trading, tablet);
      await trading.cashUp(tablet);
      await trading.sync(tablet);
    }
    for (const shop of chain.shops) await chain.replicate(shop);
    while (await writeOffAll(trading, () => true));
  }

  const reports = (await trading.check()).slice(0, -1);
  const incomplete = reports.filter(({ isComplete }) => !isComplete);
  assert.deepEqual(incomplete, [], "Some days are still incomplete.");
  for (const { shops } of reports) if (shops.some(({ corrections }) => corrections.length > 0)) log("a correction");
  for (const receipt of ledger.uncounted()) {
    const { id, tablet, day } = receipt;
    const hasArrived = (await trading.takenAtMs(chain.headquarters.db, receipt)) === receipt.takenAtMs;
    const isWrittenOff = ledger.writeOffs.some(({ covers }) => covers({ id, tablet, day }));
    assert(!hasArrived || day > trading.today, `The receipt ${id} has arrived, but counts on no day.`);
    assert(isWrittenOff, `The receipt ${id} of ${day} is neither counted nor written off.`);
  }
  await trading.checkStock();
  // The owner's own routes say the same.
  const { day } = trading.chance.pick(reports);
  const page = (await (await chain.api.request(`/report/${day}`)).json()).at(-1);
  ledger.check(page, await (await chain.api.request(`/lines/${day}`)).text());
};
