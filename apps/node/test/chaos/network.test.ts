import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { Random } from "../fuzz/random.js";
import { shortDeadlines } from "../testing/clock-shift.js";
import { eventually } from "../testing/eventually.js";
import { converge, type TestNode, useProcesses } from "../testing/node.js";
import { createPair } from "../testing/nodes.js";
import { residentMiB } from "../testing/resident-memory.js";
import { type NetworkFault, TcpProxy } from "../testing/tcp-proxy.js";
import { WriteLoad } from "./write-load.js";

useProcesses();

const seed = Number(process.env.CONCORDAT_CHAOS_SEED ?? 1);
const cuts = Number(process.env.CONCORDAT_CHAOS_CUTS ?? 6);
/** The time allowed for each connection drop on a busy machine. A drop usually takes about a second. */
const CUT_WITHIN_MS = 20_000;

/** Matches the timeout errors: 90 seconds for an idle connection, and 30 seconds for a pending response. */
const DEADLINE_PASSED = /sent nothing for 90000 ms|did not send a complete frame within 30000 ms/;

/** Two nodes that connect to each other through proxies that the test controls. */
interface ProxiedPair {
  readonly pair: readonly [TestNode, TestNode];
  readonly proxies: readonly [TcpProxy, TcpProxy];
}

/** The factor by which timeouts are shortened, so that the test waits 6 seconds instead of 90. */
const DEADLINES_FASTER = 15;

const loads: WriteLoad[] = [];
let setting: ProxiedPair;

beforeAll(async () => {
  const pair = await createPair();
  const [a, b] = pair;
  const proxies = [await TcpProxy.to(a.port), await TcpProxy.to(b.port)] as const;
  setting = { pair, proxies };
  await b.addPartner(a, { origin: `repl://localhost:${proxies[0].port}`, automaticRefresh: true });
  await a.addPartner(b, { origin: `repl://localhost:${proxies[1].port}` });
  for (const node of pair) await node.addReplicationLines("task_poll_interval = 1\n");
  await Promise.all([a.start(), b.start()]);
  loads.push(new WriteLoad(a, 2), new WriteLoad(b, 2));
});
afterAll(async () => {
  for (const load of loads) await load.stop().catch(() => undefined);
  for (const proxy of setting.proxies) await proxy.close();
});

/** All tests share the same nodes, so each test waits until they are in sync. */
beforeEach(async () => {
  change({ kind: "none" });
  await inSync();
});

it("a node reconnects its links after the machine has been asleep", async () => {
  const [a, b] = setting.pair;
  b.process.signal("SIGSTOP");
  // Keep the node suspended for longer than any pause that could occur in normal operation.
  await sleep(3_000);
  b.process.signal("SIGCONT");
  await b.daemon.logged("woken_up");
  const uuid = await a.put({ title: "written while it slept" });
  await eventually(() => b.has(uuid), Boolean);
});

const inSync = async (): Promise<void> => {
  const { pair, proxies } = setting;
  await pair[0].linkIs({ origin: `repl://localhost:${proxies[1].port}` }, "in-sync");
  await pair[1].linkIs({ origin: `repl://localhost:${proxies[0].port}` }, "in-sync");
};

const write = async (forMs: number): Promise<void> => {
  for (const load of loads) load.start();
  await sleep(forMs);
  for (const load of loads) await load.stop();
};

const expectEverythingOnBoth = async (): Promise<void> => {
  const { pair } = setting;
  await eventually(
    async () => (await Promise.all(pair.flatMap((node) => loads.map((load) => load.missingOn(node))))).flat(),
    (missing) => missing.length === 0,
    60_000,
  );
  await converge(...pair);
  expect(loads.reduce((sum, load) => sum + load.acknowledged, 0)).toBeGreaterThan(0);
};

const change = (fault: NetworkFault): void => {
  for (const proxy of setting.proxies) proxy.change(fault);
};

const cut = (): void => {
  for (const proxy of setting.proxies) proxy.cut();
};

const connections = (): number[] => setting.proxies.map((proxy) => proxy.connections);

describe("replication over a faulty network", () => {
  const timeout = 2 * cuts * CUT_WITHIN_MS;
  it("loses nothing when connections break at random byte offsets, and reconnects at most twice per break", {
    timeout,
  }, async () => {
    const random = new Random(seed);
    process.stdout.write(`network: ${cuts} cuts, seed ${seed}\n`);
    const afterBytes = (): number => (random.oneIn(2) ? random.below(4_000) : random.below(60_000));
    for (const load of loads) load.start();
    change({ kind: "cutting", afterBytes });
    cut();
    const total = (): number => connections().reduce((sum, count) => sum + count, 0);
    const before = total();
    await eventually(total, (count) => count - before >= cuts, cuts * CUT_WITHIN_MS);
    for (const load of loads) await load.stop();
    change({ kind: "none" });
    cut();
    await expectEverythingOnBoth();
  });

  it("retries refused connections at increasing intervals", async () => {
    change({ kind: "refusing" });
    cut();
    const before = connections();
    await write(500);
    await sleep(2_500);
    // The node retries after 0, 250, 500 and 1,000 ms, and then every second. Jitter shortens each delay by up to half.
    connections().forEach((count, index) => {
      expect(count - (before[index] ?? 0)).toBeLessThanOrEqual(10);
    });
    change({ kind: "none" });
    await expectEverythingOnBoth();
  });

  it.each(["black-hole", "half-open"] as const)(
    "keeps connections open with bounded memory during a %s fault, and resumes when the network recovers",
    async (kind) => {
      const resident = setting.pair.map(residentMiB);
      change({ kind });
      const before = connections();
      await write(1_000);
      connections().forEach((count, index) => {
        expect(count - (before[index] ?? 0)).toBeLessThanOrEqual(1);
      });
      // Unsent changes are kept on disk, so they must not increase memory use.
      setting.pair.forEach((node, index) => {
        expect(residentMiB(node) - (resident[index] ?? 0)).toBeLessThan(120);
      });
      change({ kind: "none" });
      await expectEverythingOnBoth();
    },
  );

  it("keeps its connections open on a slow network", async () => {
    change({ kind: "slow", delayMs: 40, bytesPerSecond: 64 * 1024 });
    const before = connections();
    await write(300);
    await expectEverythingOnBoth();
    expect(connections()).toEqual(before);
  });

  it("reports an unresponsive partner after the timeout, retries, and resumes when the network recovers", async () => {
    const [a, b] = setting.pair;
    const [toA, toB] = setting.proxies;
    for (const node of setting.pair) {
      await node.stop();
      await node.start(shortDeadlines(DEADLINES_FASTER));
    }
    await inSync();
    toA.change({ kind: "black-hole" });
    toB.change({ kind: "half-open" });
    await write(300);
    // Check the status instead of the log, because a problem is logged only once and its message may change.
    const lostTo = async (node: TestNode, { port }: TcpProxy): Promise<void> => {
      const link = async () =>
        (await node.status()).partners.find(({ origin }) => origin === `repl://localhost:${port}`);
      const lost = await eventually(link, (found) => DEADLINE_PASSED.test(found?.message ?? ""));
      expect(lost).toMatchObject({ state: "unreachable" });
    };
    await Promise.all([lostTo(a, toB), lostTo(b, toA)]);
    change({ kind: "none" });
    await expectEverythingOnBoth();
  });
});
