import { describe, expect, test } from "vitest";
import { becomes, eventually, refused, statusOf, usePairOfCopies } from "../testing/links.js";
import { createEntries, partner, type TestNode } from "../testing/test-topology.js";

let a: TestNode;
let b: TestNode;

usePairOfCopies((pair) => {
  [a, b] = pair;
});

describe("changing settings at run time", () => {
  test("a shorter poll interval applies immediately to a link that is waiting to retry", async () => {
    b.replica.adjust({ pollIntervalMs: 86_400_000 });
    let tries = 0;
    const connect = () => {
      tries += 1;
      return refused();
    };
    b.replica.setPartners([partner(b, a, { connect })]);
    // Let the retry delay grow to hours.
    for (let failures = 1; failures < 20; failures += 1) {
      await eventually(() => expect(statusOf(b).failures).toBe(failures));
      await eventually(() => expect(longestSleepMs(b)).toBeGreaterThan(0));
      b.replica.pullNow();
    }
    await eventually(() => expect(longestSleepMs(b)).toBeGreaterThan(3_600_000));
    const before = tries;
    b.replica.adjust({ pollIntervalMs: 500 });
    await eventually(() => expect(tries).toBe(before + 1));
    await eventually(() => expect(Math.max(...retrySleepsMs(b))).toBeLessThanOrEqual(500));
  });

  test("a rejected change is applied once the allowed clock skew is raised", async () => {
    a.clock.advance(600_000);
    await createEntries(a, 1, "ten minutes ahead");
    b.replica.setPartners([partner(b, a)]);
    await becomes(b, a, "clock-skew");
    b.replica.adjust({ clockSkewMaxMs: 900_000 });
    await becomes(b, a, "in-sync");
    expect((await b.replica.digest()).sha256).toBe((await a.replica.digest()).sha256);
  });

  test("lowering changelogMaxAgeMs purges the deletions that are older than the new limit", async () => {
    const [uuid] = await createEntries(a, 1);
    await a.replica.delete(uuid as NonNullable<typeof uuid>);
    a.clock.advance(3_600_000);
    a.replica.adjust({ changelogMaxAgeMs: 60_000 });
    await eventually(() => expect(Math.min(...a.clock.sleepsMs)).toBe(6_000));
    a.clock.advance(6_000);
    await eventually(() => expect(a.replica.status().totals.tombstones).toBe(0));
    // The other node has not received the deletion yet.
    b.replica.setPartners([partner(b, a)]);
    await eventually(async () => expect(await b.replica.get(uuid as NonNullable<typeof uuid>)).toBeUndefined());
  });

  test("adjust leaves omitted settings unchanged", () => {
    const before = a.clock.sleepsMs;
    expect(before).toContain(3_600_000);
    a.replica.adjust({});
    a.replica.adjust({ pollIntervalMs: undefined });
    expect(a.clock.sleepsMs).toEqual(before);
  });
});

/** Returns the retry delays, excluding the timers of the purge and of the comparison. */
const retrySleepsMs = ({ clock }: TestNode): readonly number[] =>
  clock.sleepsMs.filter((ms) => ms !== 3_600_000 && ms !== 600_000);

const longestSleepMs = (node: TestNode): number => Math.max(0, ...retrySleepsMs(node));
