import { describe, expect, test } from "vitest";
import { becomes, statusOf, usePairOfCopies } from "../../testing/links.js";
import { createEntries, expectConverged, heal, partner, type TestNode } from "../../testing/test-topology.js";

let a: TestNode;
let b: TestNode;

usePairOfCopies((pair) => {
  [a, b] = pair;
});

describe("a node whose clock is a month ahead", () => {
  const MONTH_MS = 30 * 86_400_000;

  test("a node reports a partner whose clock is a month ahead, rejects its changes, and does not advance its own clock", async () => {
    a.clock.advance(MONTH_MS);
    await createEntries(a, 2, "from the future");
    const before = { digest: await b.replica.digest(), ruv: b.replica.ruv() };
    b.replica.setPartners([partner(b, a)]);
    await becomes(b, a, "clock-skew");
    expect(statusOf(b).remedy).toContain("Synchronize the clocks");
    expect({ digest: await b.replica.digest(), ruv: b.replica.ruv() }).toEqual(before);
    const { changeId } = await b.replica.transact((transaction) => transaction.create({ title: "now" }));
    expect(changeId?.ts).toBeLessThan(b.clock.micros + 1_000);
  });

  test("writes from a node whose clock was ahead are applied once the clocks are synchronized", async () => {
    a.clock.advance(MONTH_MS);
    await createEntries(a, 2, "from the future");
    b.replica.setPartners([partner(b, a)]);
    await becomes(b, a, "clock-skew");
    b.clock.advance(MONTH_MS);
    await becomes(b, a, "in-sync");
    b.replica.setPartners([]);
    await heal([a, b]);
    await expectConverged([a, b]);
  });

  test("a node reports that its own clock is ahead before it has written anything", async () => {
    a.clock.advance(MONTH_MS);
    await createEntries(b, 1, "still pulled");
    a.replica.setPartners([partner(a, b)]);
    await becomes(a, b, "clock-skew");
    expect(statusOf(a).message).toContain("30 days ahead of the clock of repl://b");
    expect(a.replica.status().totals).toEqual(b.replica.status().totals);
    a.clock.micros -= MONTH_MS * 1_000;
    a.replica.pullNow();
    await becomes(a, b, "in-sync");
    await expectConverged([a, b]);
  });
});
