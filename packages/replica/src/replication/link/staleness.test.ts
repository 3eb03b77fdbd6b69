import { type Channel, DEFAULT_LIMITS, decodeMessage } from "@concordat/protocol";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { backupOf, inPieces } from "../../testing/backups.js";
import { eventually, link, refused, statusOf } from "../../testing/links.js";
import {
  closeAll,
  createEntries,
  dial,
  originOf,
  partner,
  pullOnce,
  restart,
  type TestNode,
  topology,
} from "../../testing/test-topology.js";
import { wrapped } from "../../testing/wire.js";

const MAX_MS = 5_000;

let a: TestNode;
let b: TestNode;

beforeEach(async () => {
  [a, b] = (await topology(["a", "b"], { stalenessMaxMs: MAX_MS })) as [TestNode, TestNode];
  await createEntries(a, 1);
});
afterEach(() => closeAll([a, b]));

const isStale = (node: TestNode): boolean => node.replica.status().isStale === true;
const unreachable = () => [partner(b, a, { connect: refused })];

describe("stalenessMaxMs", () => {
  it("makes a partitioned node stale until its next pull", async () => {
    await pullOnce(b, a);
    b.replica.setPartners(unreachable());
    b.clock.advance(MAX_MS);
    expect(isStale(b)).toBe(false);
    b.clock.advance(1);
    expect(isStale(b)).toBe(true);
    await link(a, b);
    expect(isStale(b)).toBe(false);
  });

  it("never makes a quiet but connected node stale, even between heartbeats or after its clock is set back", async () => {
    await link(a, b);
    for (let second = 0; second < 70; second += 7) {
      await eventually(() => expect(statusOf(b).lag?.changes).toBe(0));
      for (const { clock } of [a, b]) clock.advance(7_000);
      expect(isStale(b), `after ${second} s`).toBe(false);
      await new Promise(setImmediate);
    }
    b.clock.micros -= 60_000_000;
    expect(isStale(b)).toBe(false);
  });

  it("makes a node stale whose connection has gone silent", async () => {
    await link(a, b);
    b.clock.advance(30_000 + MAX_MS + 1);
    expect(isStale(b)).toBe(true);
  });

  it("keeps a node stale after a slow pull, until it has the writes that were made during that pull", async () => {
    await b.replica.restore({ backup: inPieces(await backupOf(b)) });
    await createEntries(a, 1);
    const staleAtEnds: boolean[] = [];
    const slowly = (channel: Channel): Channel =>
      wrapped(channel, {
        receive: async (options) => {
          const payload = await channel.receive(options);
          if (payload === undefined || decodeMessage(payload, "reply", DEFAULT_LIMITS).type !== "end") return payload;
          if (staleAtEnds.length === 0) {
            await createEntries(a, 1);
            for (const { clock } of [a, b]) clock.advance(2 * MAX_MS);
          }
          staleAtEnds.push(isStale(b));
          return payload;
        },
      });
    b.replica.setPartners([partner(b, a, { connect: async () => slowly(dial(b, a)) })]);
    await eventually(() => expect(staleAtEnds).toHaveLength(2));
    expect(staleAtEnds).toEqual([true, true]);
    await eventually(() => expect(isStale(b)).toBe(false));
  });

  it("counts the time that passes while the clock is set back, or while the machine is suspended", async () => {
    await pullOnce(b, a);
    b.clock.advance(MAX_MS + 1);
    b.clock.micros -= MAX_MS * 1_000;
    expect(isStale(b)).toBe(true);
    await pullOnce(b, a);
    expect(isStale(b)).toBe(false);
    b.clock.micros += 2 * MAX_MS * 1_000;
    expect(isStale(b)).toBe(true);
  });

  it.each([
    [MAX_MS - 1, false],
    [MAX_MS + 1, true],
    [-60_000, true],
  ])("reports a node that restarts %i ms after its last pull as stale: %s", async (laterMs, expected) => {
    await pullOnce(b, a);
    b.clock.micros += laterMs * 1_000;
    await restart(b, { partners: unreachable() });
    expect(isStale(b)).toBe(expected);
  });

  it("makes a restored node stale until it has pulled", async () => {
    await pullOnce(b, a);
    await b.replica.restore({ backup: inPieces(await backupOf(b)) });
    expect(isStale(b)).toBe(true);
    await pullOnce(b, a);
    expect(isStale(b)).toBe(false);
  });

  it("makes a connected node stale from the moment that a restore replaces its database", async () => {
    const backup = await backupOf(b);
    await link(a, b);
    await eventually(() => expect(statusOf(b).lag?.changes).toBe(0));
    const { serverUuid } = b.replica;
    const restoring = b.replica.restore({ backup: inPieces(backup), discardLocalChanges: true });
    // The old connection outlives the switch only briefly, so look after every microtask.
    for (let turn = 1; b.replica.serverUuid === serverUuid; turn += 1)
      await (turn % 1_000 === 0 ? new Promise(setImmediate) : undefined);
    expect(isStale(b)).toBe(true);
    await restoring;
    await eventually(() => expect(isStale(b)).toBe(false));
  });

  it("does not apply to a node without full partners, or once the limit is removed", async () => {
    for (const { clock } of [a, b]) clock.advance(2 * MAX_MS);
    expect([isStale(a), isStale(b)]).toEqual([false, true]);
    b.replica.adjust({ stalenessMaxMs: 0 });
    expect(isStale(b)).toBe(false);
    b.replica.adjust({ stalenessMaxMs: MAX_MS });
    await b.replica.runRetention({ forget: [originOf(a)] });
    expect(isStale(b)).toBe(false);
  });
});
