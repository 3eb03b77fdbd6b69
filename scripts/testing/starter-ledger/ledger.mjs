// What the cashiers have taken and the owner has decided, and the checks of the owner's page against both.
import assert from "node:assert/strict";

const sum = (items, amountOf) => items.reduce((total, item) => total + amountOf(item), 0);

export class Ledger {
  /** Each receipt has an `id`, its `tablet`, its `day` and its `cents`. */
  receipts = [];
  /** The receipts of each day that the page has called complete. */
  finalDays = new Map();
  /** The owner's write-offs. Each has the problem's `key`, and a function `covers` for the receipts that it excuses. */
  writeOffs = [];

  add(receipt) {
    // The first tablet of a till cannot know that the other tills have already completed its day.
    const isLate = this.finalDays.has(receipt.day) && receipt.tablet.finalDaysAtSignIn.has(receipt.day);
    this.receipts.push({ ...receipt, mayBeLate: isLate });
  }

  /** Checks one day of the page. `file` is the CSV file of a complete day. */
  check({ day, isComplete, hold, shops }, file) {
    if (!isComplete) {
      assert(hold || !this.finalDays.has(day), `${day} is no longer complete.`);
      return;
    }
    const rows = file.trim().split("\r\n").slice(1).map(parseRow);
    const counted = new Set();
    for (const key of new Set(rows.map((row) => row.key))) {
      const own = rows.filter((row) => row.key === key);
      const receipt = this.receipts.find((one) => `${one.id} ${one.tablet.till.code}` === key && !one.isRepeated);
      assert(receipt, `${day} has the unknown receipt ${key}.`);
      assert.equal(
        sum(own, (row) => row.cents),
        receipt.cents,
        `The rows of ${key} have another amount.`,
      );
      assert.equal(own[0].type === "correction", receipt.day !== day, `${key} of ${receipt.day} counts on ${day}.`);
      counted.add(receipt);
    }
    for (const { code, takings } of shops) {
      const own = [...counted].filter(({ tablet }) => tablet.till.shop.code === code);
      const sumOf = (sign, method) => sum(own, (one) => (one.method === method ? Math.max(0, sign * one.cents) : 0));
      const methods = { cash: sumOf(1, "cash"), card: sumOf(1, "card") };
      const refunds = { cashRefunds: sumOf(-1, "cash"), cardRefunds: sumOf(-1, "card") };
      const expected = { count: own.length, cents: sum(own, ({ cents }) => cents), ...methods, ...refunds };
      assert.deepEqual(takings, expected, `The takings of ${code} on ${day} differ from the file.`);
    }

    const shown = shops.flatMap(({ problems }) => problems.flatMap(({ key, writeOff }) => (writeOff ? key : [])));
    for (const receipt of this.receipts) {
      if (receipt.day !== day || receipt.mayBeLate || receipt.isRepeated || counted.has(receipt)) continue;
      if (receipt.isHandedBack) continue;
      const isExcused = this.writeOffs.some(
        ({ key, covers, day: decidedOn }) => covers(receipt) && (shown.includes(key) || decidedOn < day),
      );
      assert(isExcused, `${day} is complete without the receipt ${receipt.id} of ${receipt.tablet.till.code}.`);
    }

    const final = this.finalDays.get(day) ?? counted;
    assert(final.size === counted.size && [...final].every((one) => counted.has(one)), `${day} has changed.`);
    for (const [other, receipts] of this.finalDays)
      assert(other === day || ![...counted].some((one) => receipts.has(one)), `${day} and ${other} share a receipt.`);
    this.finalDays.set(day, counted);
  }

  /** Returns the receipts that no complete day has counted, and whose money was not handed back. */
  uncounted() {
    const days = [...this.finalDays.values()];
    return this.receipts.filter(
      (receipt) => !receipt.isRepeated && !receipt.isHandedBack && !days.some((counted) => counted.has(receipt)),
    );
  }
}

const parseRow = (line) => {
  const [, , till, type, , order, , , , , , , total] = line.replaceAll('"', "").split(",");
  const cents = Number(total);
  const isRefund = type === "discount" ? cents > 0 : cents < 0;
  return { key: `${isRefund ? "refund" : "sale"} ${order} ${till}`, type, cents };
};
