import { beforeEach, describe, expect, it } from "vitest";
import type { SiteLink } from "../fleet/observe-sites.js";
import type { SiteContact } from "../fleet/site-contact.js";
import { codeOf, ServiceNetwork, type ServiceNode } from "../testing/service-network.js";
import type { InviteOptions } from "./member-admission.js";

const HOUR_MS = 3_600_000;
const IN_SYNC: SiteLink = { isOnline: true, isInSync: true, version: "7", hasWaitingWrites: false };

let network: ServiceNetwork;
let a: ServiceNode;
let b: ServiceNode;
let shop: ServiceNode;

const openShop = async (name: string, options: InviteOptions = {}): Promise<ServiceNode> => {
  const site = network.caller(name);
  await site.service.join((await a.service.invite({ name, reads: [name], writes: [name], ...options })).token);
  site.follows = a.origin;
  return site;
};

/** Advances the clock, and then runs one round of exchanges on each node. */
const after = async (ms: number, ...nodes: readonly ServiceNode[]): Promise<void> => {
  network.nowMs += ms;
  for (const node of nodes) await node.service.exchange();
};

const contactAt = ({ service }: ServiceNode, name = "shop"): SiteContact | undefined => service.member(name).contact;

const offline = (inSyncAtMs: number): SiteLink => ({ ...IN_SYNC, isOnline: false, isInSync: false, inSyncAtMs });

/** Matches a time approximately, because the connections in a round take a few milliseconds. */
const about = (ms: number): unknown => expect.closeTo(ms, -2);

beforeEach(async () => {
  network = new ServiceNetwork();
  [a, b] = [network.node("a"), network.node("b")];
  await b.service.join((await a.service.invite()).token);
  shop = await openShop("shop");
  await after(10_000, a, b);
});

describe("the connection status of sites", () => {
  it("a full node sees a site go online and offline, even if the site follows another hub", async () => {
    a.siteLinks.set("shop", IN_SYNC);
    await after(10_000, b);
    const onlineAtMs = network.nowMs;
    const seen = { follows: a.origin, version: "7", writesWaitingAt: [], isOverdue: false };
    const online = {
      ...seen,
      isOnline: true,
      lastSeenAtMs: about(onlineAtMs),
      writesArrivedUntilMs: about(onlineAtMs),
    };
    expect(contactAt(b)).toEqual(online);
    a.siteLinks.set("shop", { ...offline(onlineAtMs - 5_000), hasWaitingWrites: true });
    await after(10_000, b);
    await after(HOUR_MS, b);
    const gone = { ...online, isOnline: false, writesArrivedUntilMs: onlineAtMs - 5_000, writesWaitingAt: [a.origin] };
    for (const node of [a, b]) expect(contactAt(node)).toEqual(gone);
    expect(contactAt(shop)).toBeUndefined();
  });

  it("the sites of a failed hub are reported as offline until they switch to another hub", async () => {
    a.siteLinks.set("shop", IN_SYNC);
    await after(10_000, b);
    const diedAtMs = network.nowMs;
    network.nodes.delete(a.origin);
    await after(61_000, b);
    const last = { lastSeenAtMs: about(diedAtMs), writesArrivedUntilMs: about(diedAtMs) };
    expect(contactAt(b)).toMatchObject({ isOnline: false, follows: a.origin, ...last });
    b.siteLinks.set("shop", { ...IN_SYNC, isInSync: false });
    await after(10_000, b);
    expect(contactAt(b)).toMatchObject({ isOnline: true, follows: b.origin, writesArrivedUntilMs: about(diedAtMs) });
  });

  it("sites are reported as online even if their hub's clock is off by minutes and a third node relays the status", async () => {
    const c = network.node("c");
    await c.service.join((await a.service.invite()).token);
    a.clockOffMs = -200_000;
    a.siteLinks.set("shop", IN_SYNC);
    await after(HOUR_MS, b);
    network.nodes.delete(a.origin);
    await after(10_000, c);
    expect(contactAt(c)).toMatchObject({ isOnline: true, follows: a.origin });
  });

  it.each(["its own file", "another node"])(
    "a restarted hub learns from %s when a site was last seen",
    async (from) => {
      a.siteLinks.set("shop", IN_SYNC);
      await after(10_000, b);
      const stoppedAtMs = network.nowMs;
      if (from === "its own file") {
        a.sightings = a.service.sightings;
        network.nodes.delete(b.origin);
      }
      a.siteLinks.clear();
      a.start();
      await after(HOUR_MS, a);
      await after(10_000, a);
      expect(contactAt(a)).toMatchObject({ isOnline: false, lastSeenAtMs: about(stoppedAtMs), version: "7" });
    },
  );

  it("full nodes exchange only the site connection statuses that have changed, and never send them to sites", async () => {
    for (let number = 0; number < 20; number += 1) {
      await openShop(`shop-${number}`, { expectEveryMs: HOUR_MS });
      a.siteLinks.set(`shop-${number}`, IN_SYNC);
    }
    for (let round = 0; round < 2; round += 1) await after(10_000, a, b);
    const sent: string[] = [];
    network.onMessage = (message, to) => {
      if (message.kind === "sightings") sent.push(`${message.sightings.length} to ${to.origin}`);
      if (message.kind === "settings" || message.kind === "setting-ids") sent.push(message.kind);
      if (to === shop && (message.kind === "summary" || message.kind === "heartbeats")) sent.push(message.kind);
    };
    await after(10_000, a, b, shop);
    expect(sent).toEqual([]);
    a.siteLinks.set("shop-3", offline(network.nowMs));
    await after(10_000, a, shop);
    expect(sent).toContain(`1 to ${b.origin}`);
    expect(sent.filter((one) => !one.startsWith("1 to repl://"))).toEqual([]);
    expect(shop.settings).toEqual([]);
  });

  it("the connection status of a removed site is discarded", async () => {
    a.siteLinks.set("shop", IN_SYNC);
    await a.service.expectEvery(["shop"], HOUR_MS);
    await after(10_000, b);
    expect(b.service.sightings.shared.sightings).toHaveLength(1);
    await a.service.remove("shop");
    await after(10_000, a, b);
    await openShop("next", { expectEveryMs: 2 * HOUR_MS });
    for (const node of [a, b]) expect(node.service.sightings.shared.sightings).toEqual([]);
    expect(a.settings).toMatchObject([{ content: { everyMs: 2 * HOUR_MS } }]);
  });
});

describe("a site's expected contact interval", () => {
  it("every full node reports a site as overdue once it has been offline for longer than expected", async () => {
    await openShop("till", { expectEveryMs: 12 * HOUR_MS });
    a.siteLinks.set("till", offline(network.nowMs));
    await after(11 * HOUR_MS, b);
    expect(contactAt(b, "till")).toMatchObject({ expectEveryMs: 12 * HOUR_MS, isOverdue: false });
    await after(2 * HOUR_MS, b);
    for (const node of [a, b])
      expect([contactAt(node, "till")?.isOverdue, contactAt(node)?.isOverdue]).toEqual([true, false]);
    await b.service.expectEvery(["till"], 0);
    expect(a.start().member("till").contact).toMatchObject({ expectEveryMs: undefined, isOverdue: false });
  });

  it("if a site has never connected, its expected contact interval starts when the interval is configured", async () => {
    await after(100 * HOUR_MS, a);
    await a.service.expectEvery("all", HOUR_MS);
    expect(contactAt(b)).toMatchObject({ lastSeenAtMs: undefined, isOverdue: false });
    await after(2 * HOUR_MS);
    expect(contactAt(b)?.isOverdue).toBe(true);
  });

  it("an expected interval that is out of range or is set for a full node is rejected, and nothing changes", async () => {
    for (const attempt of [
      a.service.expectEvery(["shop", b.origin], HOUR_MS),
      a.service.expectEvery(["shop"], 999),
      a.service.expectEvery(["shop"], Number.NaN),
      a.service.invite({ expectEveryMs: HOUR_MS }),
      a.service.invite({ reads: ["all"], expectEveryMs: 0 }),
    ].map(codeOf))
      expect(await attempt).toMatch(/^expectation_invalid/);
    expect(a.settings).toEqual([]);
  });
});
