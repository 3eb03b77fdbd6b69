/*
 * Two full nodes and a site replicate over their links while disks fill up, clocks are set incorrectly and a full node
 * is rebuilt. No operator intervenes at the site. See packages/replica/src/replication/site/README.md.
 */

import type { Uuid } from "@concordat/crdt";
import { faultyStorage, memoryStorage } from "@concordat/storage";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { defineKinds, domainRules, holdsValues, type ReplicaOptions, type SiteOptions } from "../index.js";
import { backupOf, inPieces } from "../testing/backups.js";
import { linkState, refused } from "../testing/links.js";
import { rightsOf } from "../testing/sites.js";
import {
  closeAll,
  dial,
  expectSound,
  originOf,
  partner,
  refreshFrom,
  restart,
  type TestNode,
  testNode,
} from "../testing/test-topology.js";

const SWITCH_AFTER_MS = 60_000;
const STEP_MS = 5_000;
const MONTH_MICROS = 30 * 86_400_000_000;

const openCluster = async () => {
  const [full, offline] = [new Set<string>(), new Set<TestNode>()];
  const copies: string[] = [];
  const freeBytes = new Map<string, number>();
  const open = (name: string, options: Partial<ReplicaOptions> = {}): Promise<TestNode> => {
    const storage = faultyStorage(memoryStorage(), ({ operation }) =>
      operation === "commit" && full.has(name) ? { kind: "error", code: "store_full" } : undefined,
    );
    const openStore = storage.openStore.bind(storage);
    const room = async () => ({ diskBytes: freeBytes.get(name) ?? 2 ** 40, reusableBytes: 0 });
    storage.openStore = async (database) => Object.assign(await openStore(database), { room });
    return testNode(name, { storage, rules: "domain", attributes: {}, switchAfterMs: SWITCH_AFTER_MS, ...options });
  };
  const ignore = (): void => undefined;
  const info = (event: string, message: string): void => void (event === "refresh_done" && copies.push(message));
  const [a, b] = [await open("a"), await open("b")];
  const site = await open("north", { log: { debug: ignore, info, warn: ignore, error: ignore } });
  const nodes = [a, b, site];
  onTestFinished(async () => {
    full.clear();
    await expectSound(nodes);
    await closeAll(nodes);
  });
  const tea = await a.replica.create({ area: "all", price: 480 });
  await refreshFrom(b, a);

  const connections = { count: 0 };
  const to = (from: TestNode, other: TestNode, options = {}) =>
    partner(from, other, {
      automaticRefresh: true,
      connect: async () => {
        if (from === site || other === site) connections.count += 1;
        return offline.has(from) || offline.has(other) ? refused() : dial(from, other);
      },
      ...options,
    });
  const grant = (rights: SiteOptions = rightsOf(site)): void => {
    a.replica.setPartners([to(a, b), to(a, site, { site: rights })]);
    b.replica.setPartners([to(b, a), to(b, site, { site: rights })]);
  };
  const step = async (): Promise<void> => {
    for (const { clock } of nodes) clock.advance(STEP_MS);
    for (let turn = 0; turn < 20; turn += 1) await new Promise(setImmediate);
  };
  /** Advances the clocks until `check` passes. */
  const until = (check: () => unknown): Promise<unknown> =>
    vi.waitFor(() => step().then(check), { interval: 1, timeout: 120_000 });
  const follows = (): string | undefined => site.replica.status().site?.follows;

  grant();
  site.replica.setPartners([to(site, a)]);
  await until(() => expect([follows(), linkState(site, a)]).toEqual([originOf(a), "in-sync"]));
  const hubLink = to(site, a);
  site.replica.setPartners([hubLink, to(site, b)]);
  await until(() => expect(linkState(site, a)).toBe("in-sync"));
  copies.length = 0;
  return {
    ...{ a, b, site, tea, full, freeBytes, copies, grant, until, follows },
    sell: (): Promise<Uuid> => site.replica.create({ item: "bicycle" }),
    arrives: (uuid: Uuid, at: TestNode) => until(async () => expect(await at.replica.get(uuid)).toBeDefined()),
    /** Advances the clocks long enough for a site to switch hubs several times. */
    wait: async (): Promise<void> => {
      for (let ms = 0; ms < 5 * SWITCH_AFTER_MS; ms += STEP_MS) await step();
    },
    /** Advances the clocks, and returns the number of connections to and from the site during that time. */
    connectionsIn: async (minutes: number): Promise<number> => {
      connections.count = 0;
      for (let ms = 0; ms < minutes * 60_000; ms += STEP_MS) await step();
      return connections.count;
    },
    redialStandby: (): void => {
      site.replica.setPartners([hubLink]);
      site.replica.setPartners([hubLink, to(site, b)]);
    },
    disconnect: (node: TestNode): void => {
      offline.add(node);
      grant();
      site.replica.setPartners([to(site, a), to(site, b)]);
    },
  };
};

const MORE_AREAS = { reads: ["all", "north", "offers"], writes: ["north"] };

describe("a site whose clock was ahead", () => {
  test("a site corrects its future timestamps after several full resyncs and a restart", async () => {
    const { a, arrives, copies, grant, sell, site, until } = await openCluster();
    const counter = await site.replica.create({ hits: 1 });
    await arrives(counter, a);
    site.clock.micros += MONTH_MICROS;
    const sales = [await sell()];
    for (const [count, rights] of [MORE_AREAS, rightsOf(site)].entries()) {
      grant(rights);
      await until(() => expect(copies).toHaveLength(count + 1));
      sales.push(await sell());
    }
    await site.replica.modify(counter, { hits: 2 });
    site.clock.micros -= MONTH_MICROS;
    await restart(site, { partners: [partner(site, a)] });
    for (const sale of [...sales, await sell()]) await arrives(sale, a);
    expect((await a.replica.get(counter))?.attributes.hits).toBe(2);
  });

  test("a site does not restamp changes that it has already sent, even if it no longer has their commit records", async () => {
    const { a, arrives, b, copies, grant, sell, site, until } = await openCluster();
    const cancelled = await sell();
    await arrives(cancelled, a);
    // A purge drops only the commits that an earlier purge has dated.
    for (let purges = 0; purges < 2; purges += 1) {
      for (const { clock } of [a, b, site]) clock.micros += MONTH_MICROS;
      await restart(site, { partners: [partner(site, a)] });
      await until(() => site.replica.purge());
    }
    site.clock.micros += MONTH_MICROS;
    await site.replica.delete(cancelled);
    grant(MORE_AREAS);
    await until(() => expect(copies).toHaveLength(1));
    site.clock.micros -= MONTH_MICROS;
    await arrives(await sell(), a);
    expect(await a.replica.get(cancelled)).toBeUndefined();
  });

  test("a site corrects its future timestamps after its full node was rebuilt from an earlier backup", async () => {
    const { a, arrives, b, copies, disconnect, grant, sell, site, until } = await openCluster();
    disconnect(b);
    const backup = await backupOf(a);
    const sales = [await sell()];
    await arrives(sales[0] as Uuid, a);
    grant(MORE_AREAS);
    await until(() => expect(copies).toHaveLength(1));
    site.clock.micros += MONTH_MICROS;
    sales.push(await sell());
    await a.replica.restore({ backup: inPieces(backup), discardLocalChanges: true });
    await until(() => expect(copies).toHaveLength(2));
    site.clock.micros -= MONTH_MICROS;
    for (const sale of sales) await arrives(sale, a);
  });

  test("a site whose clock was ahead still switches away from an offline hub", async () => {
    const { a, arrives, b, copies, disconnect, grant, sell, site, until } = await openCluster();
    site.clock.micros += MONTH_MICROS;
    grant(MORE_AREAS);
    await until(() => expect(copies).toHaveLength(1));
    site.clock.micros -= MONTH_MICROS;
    disconnect(a);
    await arrives(await sell(), b);
  });
});

describe("switching hubs", () => {
  test("a site switches away from a hub that cannot store the site's writes", async () => {
    const { arrives, b, copies, full, sell, wait } = await openCluster();
    full.add("a");
    await arrives(await sell(), b);
    await wait();
    expect(copies).toHaveLength(1);
  });

  test("a site switches away from a hub that cannot store other nodes' writes, even if the site is idle", async () => {
    const { arrives, b, full, site } = await openCluster();
    full.add("a");
    await arrives(await b.replica.create({ area: "all" }), site);
  });

  test.each([MONTH_MICROS, -MONTH_MICROS])(
    "a site switches away from a hub whose clock is off by %d microseconds",
    async (micros) => {
      const { a, arrives, b, follows, sell, until } = await openCluster();
      a.clock.micros += micros;
      await a.replica.create({ area: "all" });
      await arrives(await sell(), b);
      await until(() => expect(follows()).toBe(originOf(b)));
    },
  );
});

describe("staying with a hub", () => {
  test("a site stays with its hub if disk space is freed on the hub before the switchover delay ends", async () => {
    const { a, arrives, copies, full, sell, site, until, wait } = await openCluster();
    full.add("a");
    const sale = await sell();
    await until(() => expect(linkState(a, site)).toBe("storage-full"));
    full.clear();
    await arrives(sale, a);
    await wait();
    expect(copies).toEqual([]);
  });

  test("a site does not switch away from a hub with a full disk until the alternative hub can store changes", async () => {
    const { a, arrives, b, copies, full, sell, wait } = await openCluster();
    full.add("b");
    await a.replica.create({ area: "all" });
    full.add("a");
    const sale = await sell();
    await wait();
    expect(copies).toEqual([]);
    full.delete("b");
    await arrives(sale, b);
  });

  test("a site stays with its hub if the site's own disk is full", async () => {
    const { a, arrives, b, copies, full, site, wait } = await openCluster();
    full.add("north");
    const offer = await a.replica.create({ area: "all" });
    await wait();
    expect([linkState(site, a), linkState(site, b)]).toEqual(["storage-full", "away"]);
    full.clear();
    await arrives(offer, site);
    expect(copies).toEqual([]);
  });

  test.each([MONTH_MICROS, -MONTH_MICROS])(
    "a site stays with its hub if the site's own clock is off by %d microseconds",
    async (micros) => {
      const { a, b, copies, sell, site, wait } = await openCluster();
      site.clock.micros += micros;
      await sell();
      await a.replica.create({ area: "all" });
      await wait();
      expect([linkState(site, a), linkState(site, b)]).toEqual(["clock-skew", "away"]);
      expect(copies).toEqual([]);
    },
  );

  test.each([MONTH_MICROS, -MONTH_MICROS])(
    "a site stays with its hub after correcting an error of %d microseconds in its own clock",
    async (micros) => {
      const { a, arrives, b, copies, follows, redialStandby, sell, site, until, wait } = await openCluster();
      site.clock.micros += micros;
      const sale = await sell();
      await a.replica.create({ area: "all" });
      await wait();
      site.clock.micros -= micros;
      // After the correction, the site contacts the other full node first.
      redialStandby();
      for (let turn = 0; turn < 100; turn += 1) await new Promise(setImmediate);
      await until(() => expect(linkState(site, a)).toBe("in-sync"));
      await arrives(sale, a);
      expect(follows()).toBe(originOf(a));
      expect(copies.join()).not.toContain(originOf(b));
    },
  );
});

describe("a site whose disk is full", () => {
  test("a site with a full disk still sends its writes when there is no space to copy its new areas", async () => {
    const { a, arrives, full, grant, sell, site } = await openCluster();
    a.replica.setPartners([]);
    const sale = await sell();
    full.add("north");
    grant(MORE_AREAS);
    await arrives(sale, a);
    expect(site.replica.status().site?.reads).toEqual(["all", "north"]);
  });

  test("a site does not start a copy that is larger than its free disk space", async () => {
    const { a, freeBytes, grant, site, until } = await openCluster();
    for (let count = 0; count < 4; count += 1) await a.replica.create({ area: "offers", text: "x".repeat(500_000) });
    freeBytes.set("north", 2.5 * 2 ** 20);
    grant(MORE_AREAS);
    await until(() => expect(site.replica.status().partners[0]?.message).toContain("Free up at least 0.5 MiB"));
    freeBytes.clear();
    await until(() => expect(site.replica.status().site?.reads).toContain("offers"));
  });

  test("a site with a full disk sends its writes to another full node while its hub is offline", async () => {
    const { a, arrives, b, disconnect, full, sell } = await openCluster();
    disconnect(a);
    const sale = await sell();
    full.add("north");
    await arrives(sale, b);
  });

  test("a site with a full disk can start a new application version, and publishes its kinds once there is space", async () => {
    const { full, site, tea, until } = await openCluster();
    full.add("north");
    await restart(site, { rules: "own", ...{ kinds: defineKinds({ sale: { item: { type: "string" } } }) } });
    expect(await site.replica.get(tea)).toBeDefined();
    full.clear();
    await until(() => expect(domainRules(site.replica).stated).toMatchObject([{ kind: "sale", attribute: "item" }]));
  });
});

describe("the schema of a site", () => {
  const UNIQUE = { attribute: "number", rules: { unique: true } };
  const rulesAt = ({ replica }: TestNode): string[] => domainRules(replica).stated.map(({ attribute }) => attribute);

  test("a site drops the schema rules that its hub lost when it was restored from a backup", async () => {
    const { a, b, disconnect, site, until } = await openCluster();
    disconnect(b);
    const backup = await backupOf(a);
    await domainRules(a.replica).state(UNIQUE);
    await until(() => expect(rulesAt(site)).toEqual(["number"]));
    await a.replica.restore({ backup: inPieces(backup), discardLocalChanges: true });
    await until(() => expect(rulesAt(site)).toEqual([]));
  });

  test("schema changes are not replicated to sites or full nodes over a paused link", async () => {
    const { a, b, site, until, wait } = await openCluster();
    await domainRules(a.replica).state({ ...UNIQUE, attribute: "code" });
    await until(() => expect([site, b].map(rulesAt)).toEqual([["code"], ["code"]]));
    for (const other of [b, site]) await a.replica.pausePartner(originOf(other));
    await domainRules(a.replica).state(UNIQUE);
    await wait();
    expect([site, b].map(rulesAt)).toEqual([["code"], ["code"]]);
    await a.replica.resumePartner(originOf(b));
    await until(() => expect(rulesAt(site)).toEqual(["code", "number"]));
  });

  test("a site's status reports the attributes in which its own schema differs from the shared schema", async () => {
    const { a, site, until } = await openCluster();
    await site.replica.setSchema({ number: { unique: true } });
    expect(site.replica.status().site?.differingAttributes).toEqual(["number"]);
    await domainRules(a.replica).state(UNIQUE);
    await until(() => expect(site.replica.status().site?.differingAttributes).toBeUndefined());
  });
});

test("a retired site returns the changes that a rebuilt full node has lost, and then erases its local copy", async () => {
  const { a, arrives, b, disconnect, grant, sell, site, until } = await openCluster();
  disconnect(b);
  const backup = await backupOf(a);
  const sale = await sell();
  await arrives(sale, a);
  await a.replica.modify(sale, { item: "tandem" });
  await until(async () => expect((await site.replica.get(sale))?.attributes.item).toBe("tandem"));
  await a.replica.restore({ backup: inPieces(backup), discardLocalChanges: true });
  grant({ reads: ["x.concordat/retired"], writes: [], was: ["north"] });
  await until(async () => expect(await holdsValues(site.replica)).toBe(false));
  expect((await a.replica.get(sale))?.attributes.item).toBe("tandem");
});

describe("a failure that does not change", () => {
  type Cluster = Awaited<ReturnType<typeof openCluster>>;
  type Action = (cluster: Cluster) => unknown;
  const shiftClock =
    (minutes: number): Action =>
    ({ site }) => {
      site.clock.micros += minutes * 60_000_000;
    };

  test.each<[string, Action, Action]>([
    [
      "a pause on the site",
      ({ a, b, site }) => Promise.all([a, b].map((hub) => site.replica.pausePartner(originOf(hub)))),
      ({ a, site }) => site.replica.resumePartner(originOf(a)),
    ],
    [
      "a pause on the hubs",
      ({ a, b, site }) => Promise.all([a, b].map((hub) => hub.replica.pausePartner(originOf(site)))),
      ({ a, site }) => a.replica.resumePartner(originOf(site)),
    ],
    ["a clock that is ahead", shiftClock(60), shiftClock(-60)],
    ["a clock that is behind", shiftClock(-60), shiftClock(60)],
    ["a clock that is slightly wrong", shiftClock(-2), shiftClock(2)],
    [
      "a full disk on the site",
      ({ a, freeBytes, full, tea }) => {
        full.add("north");
        freeBytes.set("north", 0);
        return a.replica.modify(tea, { price: 490 });
      },
      ({ freeBytes, full }) => {
        full.clear();
        freeBytes.clear();
      },
    ],
  ])("%s is retried rarely, and its remedy takes effect at once", async (_, cause, remedy) => {
    const cluster = await openCluster();
    const { a, connectionsIn, sell, site } = cluster;
    await cause(cluster);
    await connectionsIn(20);
    expect(await connectionsIn(16)).toBeLessThanOrEqual(12);
    await remedy(cluster);
    const sale = await sell();
    await connectionsIn(0.5);
    expect([linkState(site, a), linkState(a, site)]).toEqual(["in-sync", "in-sync"]);
    expect(await a.replica.get(sale)).toBeDefined();
  });

  test("a site whose clock is ahead offers its rejected sales again only once the hub can accept them", async () => {
    const { a, arrives, connectionsIn, sell, site } = await openCluster();
    site.clock.micros += 30 * 60_000_000;
    const sale = await sell();
    await connectionsIn(1);
    const lastAskedAt = () => site.replica.status().partners[0]?.lastSuppliedAtMicros;
    const rejectedAt = lastAskedAt();
    expect(await connectionsIn(20)).toBeGreaterThan(0);
    expect([linkState(a, site), lastAskedAt()]).toEqual(["clock-skew", rejectedAt]);
    await arrives(sale, a);
  });

  test("a remedy that neither node can observe takes effect within ten minutes", async () => {
    const { a, connectionsIn, full, site, tea } = await openCluster();
    full.add("north");
    await a.replica.modify(tea, { price: 490 });
    await connectionsIn(90);
    full.clear();
    await connectionsIn(10);
    expect((await site.replica.get(tea))?.attributes.price).toBe(490);
  });
});

test("an early disconnection counts as a rejected certificate only if it happens again", async () => {
  const { a, site, until } = await openCluster();
  let isInterrupted = false;
  const states: unknown[] = [];
  const connect = async () => {
    if (!isInterrupted) return dial(site, a);
    states.push(linkState(site, a));
    return Object.assign(dial(site, a), { receive: async () => undefined });
  };
  site.replica.setPartners([partner(site, a, { connect })]);
  await until(() => expect(linkState(site, a)).toBe("in-sync"));
  isInterrupted = true;
  site.replica.reconnectPartner(originOf(a));
  await until(() => expect(states.length).toBeGreaterThan(2));
  expect(states.slice(1, 3)).toEqual(["unreachable", "certificate-refused"]);
});
