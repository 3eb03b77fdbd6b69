import type { Channel } from "@concordat/protocol";
import { describe, expect, test } from "vitest";
import type { PartnerOptions } from "../../index.js";
import { backupOf, inPieces } from "../../testing/backups.js";
import { Gate } from "../../testing/gate.js";
import { becomes, eventually, link, refused, statusOf, usePairOfCopies } from "../../testing/links.js";
import {
  closeAll,
  createEntries,
  dial,
  expectConverged,
  partner,
  restart,
  type TestNode,
  testNode,
} from "../../testing/test-topology.js";
import { held } from "../../testing/wire.js";

let a: TestNode;
let b: TestNode;

usePairOfCopies((pair) => {
  [a, b] = pair;
});

const pass = (ms: number): void => {
  a.clock.advance(ms);
  b.clock.advance(ms);
};

/** Creates partners whose connections the test can interrupt. */
const cuttable = () => {
  let isCut = false;
  const open = new Set<Channel>();
  const options = (from: TestNode, to: TestNode, more: Partial<PartnerOptions> = {}): PartnerOptions =>
    partner(from, to, {
      connect: async () => {
        if (isCut) return refused();
        const channel = dial(from, to);
        open.add(channel);
        return channel;
      },
      ...more,
    });
  const cut = async (): Promise<void> => {
    isCut = true;
    await Promise.all([...open].map((channel) => channel.close()));
  };
  return { options, cut, reconnect: () => (isCut = false) };
};

/**
 * Returns the time of the latest change that this node made. `acknowledgedOf` returns the time up to which its partner
 * has acknowledged this node's changes.
 */
const seenOf = ({ replica }: TestNode): number => {
  const { ruv, serverUuid } = replica.status();
  return ruv.get(serverUuid)?.seen ?? Number.NaN;
};

const acknowledgedOf = (node: TestNode): number =>
  statusOf(node).acknowledgedRuv?.get(node.replica.status().serverUuid)?.seen ?? Number.NaN;

const NOTHING = { seconds: 0, secondsMax: 0, changes: 0 };

describe("the lag of a link", () => {
  test("the lag is unknown before the first pull, and zero once both nodes are in sync and subscribed", async () => {
    b.replica.setPartners([partner(b, a, { connect: refused })]);
    await becomes(b, a, "unreachable");
    expect(statusOf(b)).toMatchObject({ lag: undefined, behindBy: undefined, forcedRefreshAtMicros: undefined });
    await link(a, b);
    for (const node of [a, b])
      await eventually(() =>
        expect(statusOf(node)).toMatchObject({
          lag: NOTHING,
          behindBy: { seconds: 0, changes: 0 },
          catchingUp: undefined,
        }),
      );
    pass(20_000);
    expect(statusOf(b).lag).toEqual(NOTHING);
  });

  test("the reported lag for an unreachable partner never exceeds the time since the last contact", async () => {
    const { options, cut } = cuttable();
    b.replica.setPartners([options(b, a)]);
    await eventually(() => expect(statusOf(b).lag).toEqual(NOTHING));
    pass(7_000);
    await cut();
    await becomes(b, a, "unreachable");
    await createEntries(a, 2, "while apart");
    pass(60_000);
    const { lag } = statusOf(b);
    expect(lag).toEqual({ seconds: 0, secondsMax: 67, changes: undefined });
  });

  test("a change counts as lag from the time it is announced until it is applied", async () => {
    await link(a, b);
    const gate = new Gate();
    b.replica.setPartners([
      partner(b, a, {
        connect: async () => held(dial(b, a), ({ type }) => (type === "end" ? gate.pass() : undefined)),
      }),
    ]);
    pass(1_000);
    await createEntries(a, 5, "held up");
    pass(2_000);
    await gate.reached;
    await becomes(b, a, "catching-up");
    const { lag, catchingUp } = statusOf(b);
    expect(lag).toMatchObject({ seconds: 2, secondsMax: expect.any(Number) });
    expect(catchingUp?.entries).toBeGreaterThan(0);
    expect(catchingUp?.entriesEstimate).toBeGreaterThanOrEqual(5);
    expect(catchingUp?.bytes).toBeGreaterThan(0);
    expect(lag?.changes).toBe((catchingUp?.entriesEstimate ?? 0) - (catchingUp?.entries ?? 0));
    gate.open();
    await eventually(() => expect(statusOf(b)).toMatchObject({ state: "in-sync", lag: NOTHING }));
    await expectConverged([a, b]);
  });

  test("the reported lag for an offline partner persists across a restart and a change to the partner's options", async () => {
    const { options, cut } = cuttable();
    b.replica.setPartners([options(b, a)]);
    await eventually(() => expect(statusOf(b).lag).toEqual(NOTHING));
    const pulledAtMicros = statusOf(b).lastPullAtMicros;
    await cut();
    await becomes(b, a, "unreachable");
    pass(10_000);
    await restart(b, { partners: [options(b, a)] });
    const known = { lastPullAtMicros: pulledAtMicros, lag: { seconds: 0, secondsMax: 10, changes: undefined } };
    expect(statusOf(b)).toMatchObject({ ...known, forcedRefreshAtMicros: expect.any(Number) });
    b.replica.setPartners([options(b, a)]);
    expect(statusOf(b)).toMatchObject(known);
    await restart(b, { partners: [] });
    b.replica.setPartners([options(b, a)]);
    expect(statusOf(b)).toMatchObject(known);
  });

  test("after a restore, the lag reflects the state at the time of the backup", async () => {
    const { options, cut } = cuttable();
    b.replica.setPartners([options(b, a)]);
    await eventually(() => expect(statusOf(b).lag).toEqual(NOTHING));
    await createEntries(b, 1, "with which it is written");
    const backup = await backupOf(b);
    pass(20_000);
    await createEntries(a, 1, "later");
    await eventually(() => expect(statusOf(b)).toMatchObject({ entriesApplied: 1, lag: NOTHING }));
    await cut();
    await b.replica.restore({ backup: inPieces(backup), discardLocalChanges: true });
    await becomes(b, a, "unreachable");
    expect(statusOf(b).lag).toEqual({ seconds: 0, secondsMax: 20, changes: undefined });
  });

  test("the lag becomes non-zero when a partner misses its heartbeat", async () => {
    b.replica.setPartners([partner(b, a)]);
    await eventually(() => expect(statusOf(b).lag).toEqual(NOTHING));
    // The heartbeat that is due after 30 s never arrives, because only this node's clock advances.
    b.clock.advance(45_000);
    expect(statusOf(b).lag).toEqual({ seconds: 0, secondsMax: 15, changes: 0 });
  });
});

describe("a partner's lag", () => {
  test("a partner's lag includes the number and age of the changes made since its last request", async () => {
    const { options, cut, reconnect } = cuttable();
    a.replica.setPartners([options(a, b, { type: "allow-pull" })]);
    b.replica.setPartners([options(b, a)]);
    await eventually(() => expect(statusOf(a).behindBy).toEqual({ seconds: 0, changes: 0 }));
    await cut();
    await becomes(b, a, "unreachable");
    pass(10_000);
    await createEntries(a, 3, "first");
    pass(5_000);
    await createEntries(a, 1, "second");
    pass(1_000);
    expect(statusOf(a).behindBy).toEqual({ seconds: 6, changes: 4 });
    expect(acknowledgedOf(a)).toBeLessThan(seenOf(a));
    reconnect();
    pass(15_000);
    await eventually(() => expect(statusOf(a).behindBy).toEqual({ seconds: 0, changes: 0 }));
    expect(acknowledgedOf(a)).toBe(seenOf(a));
    await expectConverged([a, b]);
  });

  test("a partner's lag excludes changes that came from that partner", async () => {
    await link(a, b);
    await createEntries(b, 4, "of b");
    await eventually(() => expect(statusOf(a).entriesApplied).toBe(4));
    await eventually(() => expect(statusOf(a).behindBy).toEqual({ seconds: 0, changes: 0 }));
    expect(statusOf(a).lag).toEqual(NOTHING);
  });

  test("the lag of a partner that does not pull is unknown", async () => {
    b.replica.setPartners([partner(b, a, { type: "pull" })]);
    await becomes(b, a, "in-sync");
    expect(statusOf(b).behindBy).toBeUndefined();
    expect(statusOf(b).acknowledgedRuv).toBeUndefined();
  });
});

test("the status shows a partner's self-reported details, and how long that partner may stay offline", async () => {
  const c = await testNode("c", { changelogMaxAgeMs: 86_400_000, software: "c/1" });
  a.replica.setPartners([partner(a, c)]);
  await becomes(a, c, "domain-mismatch");
  expect(statusOf(a).peer).toMatchObject({
    serverUuid: c.replica.serverUuid,
    domainUuid: c.replica.domainUuid,
    software: "c/1",
    clockAheadMicros: 0,
  });
  expect(statusOf(a)).toMatchObject({ lag: undefined, forcedRefreshAtMicros: undefined });
  c.replica.setPartners([partner(c, a)]);
  await c.replica.refresh();
  await becomes(c, a, "in-sync");
  expect(statusOf(c).forcedRefreshAtMicros).toBe((statusOf(c).lastPullAtMicros ?? 0) + 86_400_000_000);
  await closeAll([c]);
});
