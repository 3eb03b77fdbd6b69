// Each test follows the history with a follower that restarts, and checks what its log gets.
import { describe, expect, it, onTestFinished } from "vitest";
import type { HistoryEvent } from "../index.js";
import { AuditedChain, LINK_NAMES, type LinkName } from "../testing/audited-chain.js";
import { actorsAt, DAY_MS, elapseAndPurge, historyNodes, purgeAfter, writeAs } from "../testing/history-nodes.js";
import { createEntries, originOf, pullOnce, restart, type TestNode } from "../testing/test-topology.js";

const HOUR_MS = 3_600_000;

const openChain = async (): Promise<AuditedChain> => {
  const chain = await AuditedChain.open();
  onTestFinished(() => chain.close());
  return chain;
};

const namesOf = (events: readonly HistoryEvent[]): string[] =>
  events.map((event) => (event.kind === "gap" ? "gap" : event.by));

const allBut = (offline: LinkName): LinkName[] => LINK_NAMES.filter((name) => name !== offline);

const holds = async ({ replica }: TestNode, text: string): Promise<boolean> =>
  Buffer.concat(await Array.fromAsync(replica.backup())).includes(text);

describe("a follower", () => {
  it("resumes in its backlog, and then gets an older transaction that has arrived late", async () => {
    const [a, b] = await historyNodes(2);
    await writeAs(b, "late", (tx) => tx.create({}));
    a.clock.advance(1_000);
    const since = new Date(a.clock.micros / 1_000);
    for (const by of ["first", "second"]) await writeAs(a, by, (tx) => tx.create({}));
    const [first] = await Array.fromAsync(a.replica.followHistory({ since, follow: false }));
    await pullOnce(a, b);
    const rest = await Array.fromAsync(a.replica.followHistory({ since, after: first?.position, follow: false }));
    expect(namesOf(rest)).toEqual(["app second", "app late"]);
  });

  it("waits for the rest of an interrupted pull, but not indefinitely", async () => {
    const [a, b] = await historyNodes(2, { chunk: { entriesMax: 1, bytesMax: 1024 } });
    const pullOneRecord = async (): Promise<void> => {
      const { length } = await actorsAt(a);
      for (let afterFrames = 1; (await actorsAt(a)).length === length; afterFrames += 1)
        expect(await pullOnce(a, b, { afterFrames })).toBe("cut");
    };
    await createEntries(b, 1);
    await pullOnce(a, b);
    const feed = a.replica.followHistory()[Symbol.asyncIterator]();
    const uuid = await b.replica.create({ title: "new" });
    for (const _ of [1, 2, 3]) await createEntries(b, 3);
    await writeAs(b, "changed", (tx) => tx.modify(uuid, { note: "later" }));
    await pullOneRecord();
    const first = feed.next();
    await expect.poll(() => a.clock.sleepsMs).toContain(60_000);
    await pullOnce(a, b);
    expect((await first).value.entries[0].after).toEqual({ title: "new" });
    for (const by of ["app", "app", "app", "app changed"]) expect((await feed.next()).value.by).toBe(by);

    await writeAs(b, "stuck", (tx) => tx.create({}));
    for (const _ of [1, 2, 3]) await createEntries(b, 3);
    await pullOneRecord();
    const stuck = feed.next();
    await expect.poll(() => a.clock.sleepsMs).toContain(60_000);
    a.clock.advance(60_000);
    expect((await stuck).value.by).toBe("app stuck");
    await feed.return?.();
  });

  it.for(["the feed", "the backlog"])("reports one gap if unread records of %s have expired", async (part) => {
    const [a] = await historyNodes(1);
    const isBacklog = part === "the backlog";
    for (const by of isBacklog ? ["read", "unread"] : ["read"]) await writeAs(a, by, (tx) => tx.create({}));
    const read = (after?: string) =>
      Array.fromAsync(a.replica.followHistory({ since: new Date(0), after, follow: false }));
    const [first] = await read();
    if (!isBacklog) await writeAs(a, "unread", (tx) => tx.create({}));
    await purgeAfter([a], 8 * DAY_MS);
    await writeAs(a, "new", (tx) => tx.create({}));
    const rest = await read(first?.position);
    expect([namesOf(rest), namesOf(await read(rest[0]?.position))]).toEqual([["gap", "app new"], ["app new"]]);
  });
});

describe("after an outage that outlasts the history", () => {
  it.for(["north", "spare"] as const)(
    "the log gets the old transactions of %s, even a few hours later",
    async (name) => {
      const chain = await openChain();
      await writeAs(chain.nodes[name], "offline", (tx) => tx.create({ area: name }));
      await chain.elapse(8 * DAY_MS, allBut(name));
      await chain.sync(name);
      await chain.elapse(HOUR_MS, []);
      await chain.syncAll();
      await chain.elapse(6 * HOUR_MS, LINK_NAMES);
      expect(namesOf(await chain.audit())).toEqual(["app offline"]);
      await chain.elapse(DAY_MS, LINK_NAMES);
      for (const node of Object.values(chain.nodes)) expect(await actorsAt(node)).toEqual([]);
    },
  );

  it("a full node keeps its unsent records, and no others, until the application adds its partners", async () => {
    const chain = await openChain();
    const { spare } = chain.nodes;
    const uuid = await spare.replica.create({ name: "Erika" });
    await chain.syncAll();
    await chain.audit();
    await writeAs(spare, "offline", (tx) => tx.delete(uuid));
    await restart(spare);
    for (const ms of [8 * DAY_MS, DAY_MS]) {
      await chain.elapse(ms, allBut("spare"));
      expect(await actorsAt(spare)).toEqual(["app offline"]);
    }
    await chain.restart("spare");
    await chain.syncAll();
    expect(namesOf(await chain.audit())).toEqual(["app offline"]);
  });

  it("a full node drops its unsent records if the application says that it has no partners", async () => {
    const chain = await openChain();
    const { spare } = chain.nodes;
    await writeAs(spare, "offline", (tx) => tx.create({}));
    await restart(spare, { partners: [] });
    await elapseAndPurge([spare], 8 * DAY_MS);
    expect(await actorsAt(spare)).toEqual([]);
  });

  it("an idle hub writes one notice, after which a site that was offline needs no new copy", async () => {
    const chain = await openChain();
    const { hub, north } = chain.nodes;
    await writeAs(hub, "hub", (tx) => tx.create({ area: "north" }));
    await chain.elapse(7 * DAY_MS - HOUR_MS, allBut("spare"));
    await chain.elapse(2 * HOUR_MS, ["office"]);
    const afterNotice = hub.replica.ruv().get(hub.replica.serverUuid)?.seen;
    for (const ms of [HOUR_MS, DAY_MS, DAY_MS]) await chain.elapse(ms, ["office"]);
    expect(await pullOnce(north, hub)).not.toMatchObject({ kind: "refresh-required" });
    expect(hub.replica.ruv().get(hub.replica.serverUuid)?.seen).toBe(afterNotice);
  });

  it.for([
    ["office", ["gap"]],
    ["spare", ["app hub"]],
  ] as const)("only a follower that was offline itself gets a gap (%s was)", async ([offline, expected]) => {
    const chain = await openChain();
    await writeAs(chain.nodes.hub, "hub", (tx) => tx.create({}));
    const events: HistoryEvent[] = [];
    for (const days of [1, 7, 8]) {
      await chain.elapse(days * DAY_MS, allBut(offline));
      events.push(...(await chain.audit()));
    }
    await chain.syncAll();
    expect(namesOf([...events, ...(await chain.audit())])).toEqual(expected);
  });
});

describe("erasure", () => {
  it("removes the records of a lone node", async () => {
    const [a] = await historyNodes(1);
    const uuid = await a.replica.create({ name: "Erika" });
    await a.replica.modify(uuid, { name: "Erika Mustermann" });
    await a.replica.delete(uuid);
    expect(await holds(a, "Erika")).toBe(true);
    await purgeAfter([a], 7 * DAY_MS + HOUR_MS);
    expect(await holds(a, "Erika")).toBe(false);
  });

  it("removes the records of a node whose only partner never pulls from it", async () => {
    const [a, b] = await historyNodes(2);
    const connect = () => new Promise<never>(() => undefined);
    a.replica.setPartners([{ origin: originOf(b), type: "pull", automaticRefresh: false, connect }]);
    await pullOnce(a, b);
    const uuid = await a.replica.create({ name: "Erika" });
    await a.replica.modify(uuid, { name: "Anonymous" });
    await elapseAndPurge([a], 7 * DAY_MS + HOUR_MS);
    expect(await holds(a, "Erika")).toBe(false);
  });

  it.for(["hub", "north"] as const)("removes a returning site's records if %s deleted the entry", async (deleter) => {
    const chain = await openChain();
    const { north } = chain.nodes;
    const uuid = await north.replica.create({ area: "north", name: "Erika" });
    await chain.syncAll();
    await chain.audit();
    await north.replica.modify(uuid, { name: "Erika Mustermann" });
    await writeAs(north, "unrelated", (tx) => tx.create({ area: "north" }));
    if (deleter === "hub") await north.replica.delete(uuid);
    await chain.nodes[deleter].replica.delete(uuid);
    await chain.elapse(8 * DAY_MS, allBut("north"));
    await chain.syncAll();
    for (const _ of [1, 2]) await chain.elapse(HOUR_MS, LINK_NAMES);
    for (const node of Object.values(chain.nodes)) expect(await holds(node, "Erika"), node.name).toBe(false);
    expect(namesOf(await chain.audit())).toEqual(expect.arrayContaining(["gap", "app unrelated"]));
  });
});
