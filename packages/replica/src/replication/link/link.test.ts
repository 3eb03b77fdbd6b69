import { type Channel, ProtocolError } from "@concordat/protocol";
import { describe, expect, test } from "vitest";
import type { Log, PartnerOptions } from "../../index.js";
import { REPLICA_LIMITS } from "../../runtime/replica-limits.js";
import { settled } from "../../testing/event-loop.js";
import { Gate } from "../../testing/gate.js";
import { becomes, eventually, link, refused, statusOf, usePairOfCopies } from "../../testing/links.js";
import {
  closeAll,
  createEntries,
  dial,
  expectConverged,
  expectSound,
  partner,
  pullOnce,
  type TestNode,
  testNode,
} from "../../testing/test-topology.js";
import { held } from "../../testing/wire.js";

let a: TestNode;
let b: TestNode;

usePairOfCopies((pair) => {
  [a, b] = pair;
});

/** Returns the retry delays of the links, excluding the hourly purge timer. */
const linkSleepsMs = ({ clock }: TestNode): number[] => clock.sleepsMs.filter((ms) => ms <= 15_000);

describe("an unreachable partner", () => {
  const waitsMs = async (): Promise<number> => {
    await eventually(() => expect(linkSleepsMs(b)).toHaveLength(1));
    return linkSleepsMs(b)[0] as number;
  };

  test("an unreachable partner is retried with exponential backoff and jitter, up to the poll interval", async () => {
    b.replica.setPartners([partner(b, a, { connect: refused })]);
    for (let failures = 1; failures <= 9; failures += 1) {
      const ceiling = Math.min(15_000, REPLICA_LIMITS.retryBaseMs * 2 ** (failures - 1));
      const waitMs = await waitsMs();
      expect(waitMs).toBeGreaterThanOrEqual(ceiling / 2);
      expect(waitMs).toBeLessThanOrEqual(ceiling);
      expect(statusOf(b)).toMatchObject({ state: "unreachable", message: "nothing listens there", failures });
      b.clock.advance(waitMs);
      await eventually(() => expect(statusOf(b).failures).toBe(failures + 1));
    }
  });

  test("a link recovers once the partner is reachable, and its backoff is reset", async () => {
    let connect = refused;
    b.replica.setPartners([partner(b, a, { connect: () => connect() })]);
    for (let failures = 1; failures < 5; failures += 1) {
      b.clock.advance(await waitsMs());
      await eventually(() => expect(statusOf(b).failures).toBe(failures + 1));
    }
    let last: Channel | undefined;
    connect = async () => {
      last = dial(b, a);
      return last;
    };
    b.clock.advance(await waitsMs());
    await becomes(b, a, "in-sync");
    expect(statusOf(b).failures).toBe(0);
    connect = refused;
    await last?.close(new ProtocolError("connection_lost", "cut", { blame: "network" }));
    await becomes(b, a, "unreachable");
    await eventually(() => expect(linkSleepsMs(b)[0]).toBeLessThanOrEqual(REPLICA_LIMITS.retryBaseMs));
  });

  test("an unreachable partner is retried immediately when it connects to this node", async () => {
    let connect = refused;
    b.replica.setPartners([partner(b, a, { connect: () => connect() })]);
    await waitsMs();
    connect = async () => dial(b, a);
    await pullOnce(a, b);
    await becomes(b, a, "in-sync");
  });

  test("an unreachable partner is retried immediately on pullNow", async () => {
    let connect = refused;
    b.replica.setPartners([partner(b, a, { connect: () => connect() })]);
    await waitsMs();
    connect = async () => dial(b, a);
    b.replica.pullNow();
    await becomes(b, a, "in-sync");
  });

  test("an unreachable partner is logged as a warning only once", async () => {
    const complaints: string[] = [];
    const log: Log = {
      debug: () => undefined,
      info: () => undefined,
      warn: (event) => complaints.push(event),
      error: () => undefined,
    };
    const c = await testNode("c", { log });
    c.replica.setPartners([partner(c, a, { connect: refused })]);
    for (let failures = 1; failures <= 4; failures += 1) {
      await eventually(() => expect(statusOf(c).failures).toBe(failures));
      c.clock.advance(15_000);
    }
    expect(complaints).toEqual(["partner_failed"]);
    await c.replica.close();
  });

  test("two nodes that both need operator intervention do not cause each other to retry endlessly", async () => {
    const stranger = await testNode("stranger");
    await createEntries(stranger, 1);
    let connections = 0;
    const counted = (from: TestNode, to: TestNode): PartnerOptions => {
      const options = partner(from, to);
      const connect = (signal: AbortSignal): Promise<Channel> => {
        connections += 1;
        // Stop connecting after this many attempts, so that the test ends even if the nodes loop.
        return connections > 20 ? new Promise<Channel>(() => undefined) : options.connect(signal);
      };
      return { ...options, connect };
    };
    b.replica.setPartners([counted(b, stranger)]);
    stranger.replica.setPartners([counted(stranger, b)]);
    await becomes(b, stranger, "domain-mismatch");
    await becomes(stranger, b, "domain-mismatch");
    await settled();
    // Each node makes one attempt. If a node was contacted before it made its own attempt, it may make one more.
    expect(connections).toBeLessThanOrEqual(3);
    await closeAll([stranger]);
  });

  test("writes that are made while a node is offline are not lost", async () => {
    await link(a, b);
    b.replica.setPartners([]);
    await createEntries(a, 5, "away");
    b.replica.setPartners([partner(b, a)]);
    await eventually(() => expect(b.replica.status().totals).toEqual(a.replica.status().totals));
    await expectConverged([a, b]);
  });
});

describe("a partner in another domain", () => {
  test("a partner in another domain is reported with a remedy, and nothing is applied", async () => {
    const stranger = await testNode("stranger");
    await createEntries(stranger, 2);
    const before = await b.replica.digest();
    b.replica.setPartners([partner(b, stranger)]);
    await becomes(b, stranger, "domain-mismatch");
    expect(statusOf(b)).toMatchObject({
      message: `repl://stranger belongs to a different cluster. Its domain is ${stranger.replica.domainUuid}.`,
      remedy: expect.stringContaining('refresh({ from: "repl://stranger", keepLocalChanges: true })'),
      connected: false,
    });
    expect(await b.replica.digest()).toEqual(before);
    await expectSound([stranger]);
    await stranger.replica.close();
  });

  test("a partner in another domain is retried once per poll interval, and immediately after a manual refresh", async () => {
    const c = await testNode("c");
    c.replica.setPartners([partner(c, a)]);
    await becomes(c, a, "domain-mismatch");
    await eventually(() => expect(linkSleepsMs(c)).toEqual([15_000]));
    expect(await c.replica.refresh()).toMatchObject({ kind: "refreshed" });
    await becomes(c, a, "in-sync");
    await expectConverged([a, c]);
    await c.replica.close();
  });
});

test("a link continues immediately if its pull was superseded by a concurrent pull", async () => {
  await createEntries(a, 5, "pulled twice");
  const gate = new Gate();
  const channels = [held(dial(b, a), ({ type }) => (type === "end" ? gate.pass() : undefined))];
  b.replica.setPartners([partner(b, a, { connect: async () => channels.shift() ?? dial(b, a) })]);
  await gate.reached;
  // The link may still be committing its first chunks. Wait for that commit, so that the other pull finishes ahead of
  // the link and not the other way around.
  await settled();
  const overtaking = await pullOnce(b, a).finally(() => gate.open());
  expect(overtaking).toMatchObject({ kind: "applied" });
  await becomes(b, a, "in-sync");
  expect(statusOf(b).failures).toBe(0);
  await expectConverged([a, b]);
});
