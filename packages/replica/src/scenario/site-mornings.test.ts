/*
 * A site with two hubs is switched off, and starts again while its own hub does not answer. Only the time for which the
 * site runs counts towards `switchAfterMs`, until the hub has missed whole runs. See
 * packages/replica/src/replication/site/README.md.
 */

import type { Channel } from "@concordat/protocol";
import { faultyStorage, memoryStorage } from "@concordat/storage";
import { expect, onTestFinished, test, vi } from "vitest";
import { localNoteOperations } from "../database/local-notes.js";
import { memberLinksOf } from "../index.js";
import { internalsOf } from "../internals/internals-of.js";
import { linkState, refused } from "../testing/links.js";
import { rightsOf } from "../testing/sites.js";
import { closeAll, dial, originOf, partner, refreshFrom, restart, testNode } from "../testing/test-topology.js";

const SWITCH_AFTER_MS = 120_000;
const STEP_MS = 2_000;
const NIGHT_MS = 10 * 3_600_000;

type Connect = (signal: AbortSignal) => Promise<Channel>;

const frozen: Connect = (signal) =>
  new Promise((_, reject) => signal.addEventListener("abort", () => reject(signal.reason)));

const openChain = async () => {
  let hasPower = true;
  const storage = faultyStorage(memoryStorage(), ({ operation }) =>
    operation === "commit" && !hasPower ? { kind: "error", code: "store_full" } : undefined,
  );
  const [a, b] = [await testNode("a"), await testNode("b")];
  const site = await testNode("north", { storage, switchAfterMs: SWITCH_AFTER_MS });
  const nodes = [a, b, site];
  onTestFinished(() => closeAll(nodes));
  await a.replica.create({ area: "all" });
  await refreshFrom(b, a);
  for (const hub of [a, b]) hub.replica.setPartners([partner(hub, site, { site: rightsOf(site) })]);

  let fault: Connect | undefined;
  const connect: Connect = async (signal) => (fault ? fault(signal) : dial(site, a));
  const partners = [
    partner(site, a, { automaticRefresh: true, connect }),
    partner(site, b, { automaticRefresh: true }),
  ];
  const skip = (ms: number): void => {
    for (const { clock } of nodes) clock.advance(ms);
  };
  const run = async (ms: number): Promise<void> => {
    for (let elapsedMs = 0; elapsedMs <= ms; elapsedMs += STEP_MS) {
      if (elapsedMs > 0) skip(STEP_MS);
      for (let turn = 0; turn < 20; turn += 1) await new Promise(setImmediate);
    }
  };
  const untilInSync = () =>
    vi.waitFor(() => run(STEP_MS).then(() => expect(linkState(site, a)).toBe("in-sync")), { interval: 1 });
  site.replica.setPartners(partners.slice(0, 1));
  await untilInSync();
  site.replica.setPartners(partners);
  return {
    ...{ a, b, site, run, skip, untilInSync },
    follows: () => site.replica.status().site?.follows,
    failHub: (how: Connect | undefined): void => {
      fault = how;
      site.replica.reconnectPartner(originOf(a));
    },
    /** Switches the site off for a night. After a power cut, the site cannot store anything while it closes. */
    night: async ({ isPowerCut = false, ms = NIGHT_MS } = {}): Promise<void> => {
      hasPower = !isPowerCut;
      await site.replica.close();
      hasPower = true;
      skip(ms);
      await restart(site, { partners });
    },
  };
};

test("a site that starts while its hub is down waits as long as it does during the day", async () => {
  const { a, b, failHub, follows, night, run } = await openChain();
  failHub(refused);
  await night();
  await run(SWITCH_AFTER_MS - 10_000);
  expect(follows()).toBe(originOf(a));
  await run(40_000);
  expect(follows()).toBe(originOf(b));
});

test("a site does not count the time for which its machine was asleep", async () => {
  const { a, failHub, follows, run, skip } = await openChain();
  failHub(refused);
  await run(10_000);
  skip(NIGHT_MS);
  await run(60_000);
  expect(follows()).toBe(originOf(a));
});

test.for([
  { hub: "refuses connections", fault: refused, isPowerCut: false },
  { hub: "refuses connections, despite a power cut", fault: refused, isPowerCut: true },
  { hub: "is frozen", fault: frozen, isPowerCut: false },
])("the time before and after a night adds up while the hub $hub", async ({ fault, isPowerCut }) => {
  const { a, b, failHub, follows, night, run } = await openChain();
  failHub(fault);
  await night();
  await run(80_000);
  await night({ isPowerCut });
  await run(30_000);
  expect(follows()).toBe(originOf(a));
  await run(50_000);
  expect(follows()).toBe(originOf(b));
});

test.for([
  { hub: "refuses connections", fault: refused, runMs: 4_000, isPowerCut: false },
  { hub: "refuses connections", fault: refused, runMs: 4_000, isPowerCut: true },
  { hub: "is frozen", fault: frozen, runMs: 4_000, isPowerCut: false },
  { hub: "is frozen", fault: frozen, runMs: 4_000, isPowerCut: true },
  { hub: "is frozen", fault: frozen, runMs: 30_000, isPowerCut: false },
])(
  "a daily job of $runMs ms switches in its third run if its hub $hub (power cuts: $isPowerCut)",
  async ({ fault, isPowerCut, runMs }) => {
    const { a, b, failHub, follows, night, run } = await openChain();
    failHub(fault);
    const hubs = [];
    for (let day = 0; day < 3; day += 1) {
      await night({ isPowerCut });
      await run(runMs);
      hubs.push(follows());
    }
    expect(hubs).toEqual([a, a, b].map(originOf));
  },
);

test("a job leaves a frozen hub even if its first run is longer than switchAfterMs", async () => {
  const { b, failHub, follows, night, run, site } = await openChain();
  failHub(frozen);
  for (let day = 0; day < 3; day += 1) {
    await night();
    site.replica.adjust({ switchAfterMs: 1_000 });
    await run(4_000);
  }
  expect(follows()).toBe(originOf(b));
});

test("a shop keeps its hub although it lost the hub in the evening, and restarts often in the morning", async () => {
  const { a, failHub, follows, night, run } = await openChain();
  failHub(refused);
  await run(10_000);
  await night();
  for (let restarts = 0; restarts < 4; restarts += 1) {
    await run(10_000);
    await night({ ms: 10_000 });
  }
  await run(10_000);
  expect(follows()).toBe(originOf(a));
});

test("a response of the hub ends a series of missed runs, even after a power cut", async () => {
  const { a, failHub, follows, night, run, untilInSync } = await openChain();
  for (let morning = 0; morning < 4; morning += 1) {
    failHub(refused);
    await night({ isPowerCut: true });
    await run(20_000);
    expect(follows()).toBe(originOf(a));
    failHub(undefined);
    await untilInSync();
  }
});

test("a shop that has been offline for days still waits for a hub that is slow to accept it", async () => {
  const { a, failHub, follows, night, run, site } = await openChain();
  failHub(refused);
  for (let day = 0; day < 2; day += 1) {
    await night();
    await run(40_000);
  }
  failHub((signal) => site.clock.sleep(6_000, signal).then(() => dial(site, a)));
  await night();
  await run(30_000);
  expect([follows(), linkState(site, a)]).toEqual([originOf(a), "in-sync"]);
});

test("a site continues from the time that version 1.4.0 has stored", async () => {
  const { a, b, failHub, follows, night, run, site } = await openChain();
  const { site: copy, store } = internalsOf(site.replica).queries.database;
  const note = `${copy?.follows} ${copy?.copiedAtMicros}\n${SWITCH_AFTER_MS - 20_000}`;
  await store.commit({ operations: localNoteOperations(new Map([["x.concordat/hub-silence", note]])) });
  failHub(refused);
  await night({ isPowerCut: true });
  await run(10_000);
  expect(follows()).toBe(originOf(a));
  await run(40_000);
  expect(follows()).toBe(originOf(b));
});

test("a site looks for another hub from its start if its own hub has been silent for long enough", async () => {
  const { a, failHub, follows, night, run, site } = await openChain();
  const isAvoidedAfter = async (runMs: number): Promise<boolean> => {
    await run(runMs);
    await night();
    await run(0);
    return memberLinksOf(site.replica).avoidsHub(originOf(a));
  };
  failHub(frozen);
  await night();
  expect(await isAvoidedAfter(SWITCH_AFTER_MS - 4_000)).toBe(false);
  // This run ends before the unanswered connection counts as a fault, so the site cannot switch yet.
  expect(await isAvoidedAfter(8_000)).toBe(true);
  expect(follows()).toBe(originOf(a));
});

test("an outage that has ended does not count towards the next one, even after a power cut", async () => {
  const { a, failHub, follows, night, run, untilInSync } = await openChain();
  failHub(refused);
  await run(SWITCH_AFTER_MS - 20_000);
  failHub(undefined);
  await untilInSync();
  await night({ isPowerCut: true });
  failHub(refused);
  await run(SWITCH_AFTER_MS - 20_000);
  expect(follows()).toBe(originOf(a));
});

test("a site does not report a rejected certificate while its hub is too slow to finish handshakes", async () => {
  const { a, failHub, night, run, site } = await openChain();
  const states = new Set<unknown>();
  failHub(async (signal) => {
    await site.clock.sleep(12_000, signal);
    states.add(linkState(site, a));
    return Object.assign(dial(site, a), { receive: async () => undefined });
  });
  await night();
  await run(60_000);
  expect(states).toContain("unreachable");
  expect(states).not.toContain("certificate-refused");
});
