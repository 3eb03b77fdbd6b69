import type { ChangeId, Uuid } from "@concordat/crdt";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { outcomeOf } from "../api/failed-outcome.js";
import type { Attributes } from "../index.js";
import { localTimeText } from "../runtime/local-time.js";
import { becomes, statusOf } from "../testing/links.js";
import {
  closeAll,
  expectConverged,
  heal,
  partner,
  pullOnce,
  refreshFrom,
  restart,
  type TestNode,
  topology,
} from "../testing/test-topology.js";

const HOUR_MICROS = 3_600_000_000;
const MONTH_MICROS = 30 * 24 * HOUR_MICROS;

let a: TestNode;
let b: TestNode;
let c: TestNode;
let shared: Uuid;

beforeEach(async () => {
  [a, b, c] = (await topology(["a", "b", "c"])) as [TestNode, TestNode, TestNode];
  shared = await a.replica.create({ title: "at first" });
  await heal([a, b, c]);
});

afterEach(async () => {
  for (const { replica } of [a, b, c]) replica.setPartners([]);
  await heal([a, b, c]);
  await expectConverged([a, b, c]);
  await closeAll([a, b, c]);
});

const write = async ({ replica }: TestNode, attributes: Attributes): Promise<ChangeId> => {
  const { changeId } = await replica.transact((transaction) => transaction.modify(shared, attributes));
  return changeId as ChangeId;
};

const title = async ({ replica }: TestNode): Promise<unknown> => (await replica.get(shared))?.attributes.title;

/** Expects the changes of one server to have strictly increasing timestamps. */
const expectRising = (changes: readonly ChangeId[]): void => {
  for (const [index, { ts }] of changes.slice(1).entries()) expect(ts).toBeGreaterThan(changes[index]?.ts ?? 0);
};

describe("a frozen clock", () => {
  test("timestamps keep increasing when the clock is frozen, and the last write wins on every node", async () => {
    const changes: ChangeId[] = [];
    for (let round = 0; round < 20; round += 1) changes.push(await write(a, { title: round }));
    expectRising(changes);
    await heal([a, b, c]);
    for (const node of [a, b, c]) expect(await title(node)).toBe(19);
  });

  test("with a frozen clock, a node can still overwrite a value that it has read", async () => {
    b.clock.micros += 60_000_000;
    await write(b, { title: "of B, a minute later" });
    await pullOnce(a, b);
    await write(a, { title: "of A, that has read it" });
    await heal([a, b, c]);
    for (const node of [a, b, c]) expect(await title(node)).toBe("of A, that has read it");
    expect((await c.replica.conflicts()).conflicts).toEqual([]);
  });
});

describe("a clock that jumps back by an hour", () => {
  test("no change ID is reused after the clock jumps back, and a new write still replaces an earlier one", async () => {
    const changes = [await write(a, { title: "before" })];
    a.clock.micros -= HOUR_MICROS;
    changes.push(await write(a, { title: "after" }));
    expectRising(changes);
    for (const node of [b, c]) await pullOnce(node, a);
    for (const node of [a, b, c]) expect(await title(node)).toBe("after");
    a.clock.micros += HOUR_MICROS;
  });

  test("no change ID is reused if the clock jumps back while the node is stopped", async () => {
    const changes = [await write(a, { title: "before" })];
    a.clock.micros -= HOUR_MICROS;
    await restart(a);
    changes.push(await write(a, { title: "after" }));
    expectRising(changes);
    await pullOnce(c, a);
    expect(await title(c)).toBe("after");
    a.clock.micros += HOUR_MICROS;
  });

  test("a node whose clock is behind sends its own writes but defers incoming writes, and both nodes report the skew", async () => {
    await write(b, { note: "of B" });
    a.clock.micros -= HOUR_MICROS;
    const [early, late] = [a.clock.micros, b.clock.micros];
    a.replica.setPartners([partner(a, b)]);
    b.replica.setPartners([partner(b, a)]);
    await becomes(a, b, "clock-skew");
    await becomes(b, a, "clock-skew");
    expect(statusOf(a).message).toContain(
      `60 minutes behind the clock of repl://b (${localTimeText(early)} here, ${localTimeText(late)} there)`,
    );
    expect(statusOf(b).message).toContain(
      `60 minutes ahead of the clock of repl://a (${localTimeText(late)} here, ${localTimeText(early)} there)`,
    );
    await write(a, { title: "of the slow one" });
    expect(await pullOnce(b, a)).toMatchObject({ kind: "applied" });
    expect(await title(b)).toBe("of the slow one");
    expect((await a.replica.get(shared))?.attributes.note).toBeUndefined();

    a.clock.micros += HOUR_MICROS;
    a.replica.pullNow();
    await becomes(a, b, "in-sync");
    expect((await a.replica.get(shared))?.attributes.note).toBe("of B");
  });
});

describe("a clock that jumps ahead by a month and returns", () => {
  test("a temporary forward clock jump has no effect on partners if the node wrote nothing", async () => {
    a.clock.micros += MONTH_MICROS;
    expect(await pullOnce(a, b)).toMatchObject({ kind: "up-to-date" });
    a.clock.micros -= MONTH_MICROS;
    const { ts } = await write(a, { title: "as if nothing had been" });
    expect(ts).toBeLessThan(a.clock.micros + HOUR_MICROS);
    await heal([a, b, c]);
    for (const node of [a, b, c]) expect(await title(node)).toBe("as if nothing had been");
  });

  test("writes made during a forward clock jump reach partners with corrected timestamps", async () => {
    a.clock.micros += MONTH_MICROS;
    const future = await write(a, { title: "of the future" });
    a.clock.micros -= MONTH_MICROS;
    expectRising([future, await write(a, { title: "after the return" })]);
    for (const node of [b, c]) await pullOnce(node, a);
    for (const node of [a, b, c]) expect(await title(node)).toBe("after the return");
    for (const node of [a, b, c])
      expect((await write(node, { note: node.name })).ts).toBeLessThan(a.clock.micros + 1_000);
  });

  test("timestamps from before a clock jump are preserved, even if their commit records are no longer available", async () => {
    const earlier = await write(a, { title: "before the jump" });
    await heal([a, b, c]);
    for (const { clock } of [a, b, c]) clock.advance(MONTH_MICROS / 1_000);
    await pullOnce(a, b);
    await outcomeOf(a.replica.purge());
    a.clock.micros += MONTH_MICROS;
    await a.replica.create({ title: "of the future" });
    a.clock.micros -= MONTH_MICROS;
    await pullOnce(b, a);
    for (const { replica } of [a, b]) expect((await replica.get(shared))?.modifiedAt).toEqual(earlier);
  });

  test("future timestamps are corrected if the clock is fixed during a refresh", async () => {
    const { micros } = a.clock;
    a.clock.micros += MONTH_MICROS;
    await write(a, { title: "of the future" });
    const onProgress = () => {
      a.clock.micros = micros;
    };
    expect(await refreshFrom(a, b, { onProgress })).toMatchObject({ kind: "refreshed", discarded: 0 });
    expect(await title(a)).toBe("of the future");
  });

  test("future timestamps are corrected before a refresh, so that the affected writes are not discarded", async () => {
    a.clock.micros += MONTH_MICROS;
    await write(a, { title: "of the future" });
    a.clock.micros -= MONTH_MICROS;
    expect(await refreshFrom(a, b)).toMatchObject({ kind: "refreshed", discarded: 0 });
    expect(await title(a)).toBe("of the future");
    expect((await write(a, { title: "of today" })).ts).toBeLessThan(a.clock.micros + HOUR_MICROS);
    await heal([a, b, c]);
    for (const node of [a, b, c]) expect(await title(node)).toBe("of today");
  });
});
