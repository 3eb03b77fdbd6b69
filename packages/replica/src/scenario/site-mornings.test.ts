/*
 * A site with two hubs is switched off, and starts again while its own hub does not answer. Only the time for which the
 * site runs counts towards `switchAfterMs`. See docs/internals/sites.md.
 */

import type { Channel } from "@concordat/protocol";
import { faultyStorage, memoryStorage } from "@concordat/storage";
import { expect, onTestFinished, test, vi } from "vitest";
import { memberLinksOf } from "../index.js";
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
    night: async ({ isPowerCut = false } = {}): Promise<void> => {
      hasPower = !isPowerCut;
      await site.replica.close();
      hasPower = true;
      skip(NIGHT_MS);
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
  { hub: "refuses connections", fault: refused, runMs: 10_000, isPowerCut: false, runs: [12, 14] },
  { hub: "refuses connections, despite power cuts", fault: refused, runMs: 20_000, isPowerCut: true, runs: [6, 12] },
  { hub: "is frozen", fault: frozen, runMs: 30_000, isPowerCut: false, runs: [4, 5] },
])("the short runs of a site add up while its hub $hub", async ({ fault, isPowerCut, runMs, runs }) => {
  const { a, failHub, follows, night, run } = await openChain();
  const [runsMin = 0, runsMax = 0] = runs;
  failHub(fault);
  let count = 0;
  for (; follows() === originOf(a) && count <= runsMax; count += 1) {
    await night({ isPowerCut });
    await run(runMs);
  }
  expect(count).toBeGreaterThanOrEqual(runsMin);
  expect(count).toBeLessThanOrEqual(runsMax);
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
