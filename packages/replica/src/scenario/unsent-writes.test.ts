import { describe, expect, it, vi } from "vitest";
import { outcomeOf } from "../api/failed-outcome.js";
import { backupOf, inPieces } from "../testing/backups.js";
import { admit, follow, give } from "../testing/sites.js";
import {
  closeAll,
  createEntries,
  heal,
  partner,
  pullOnce,
  refreshFrom,
  restart,
  type TestNode,
  testNode,
  topology,
} from "../testing/test-topology.js";

const pair = async () => (await topology(["office", "laptop"])) as [TestNode, TestNode];
const unsentAt = async ({ replica }: TestNode) => (await replica.unsent()).entries;

/** A consumer acknowledges a stream with its next request. */
const send = async (from: TestNode, to: TestNode) => {
  await pullOnce(to, from);
  await pullOnce(to, from);
};

describe("unsent writes", () => {
  it("unsent() counts each locally written entry once, and ignores entries from other nodes", async () => {
    const [office, laptop] = await pair();
    const [sent] = await createEntries(laptop, 2);
    await send(laptop, office);
    expect(await laptop.replica.unsent()).toEqual({ entries: 0, sinceMicros: undefined });

    const visit = await laptop.replica.create({ visit: 1 });
    await laptop.replica.modify(visit, { visit: 2 });
    await laptop.replica.delete(sent as typeof visit);
    await createEntries(office, 5);
    await pullOnce(laptop, office);
    expect(await laptop.replica.unsent()).toEqual({ entries: 2, sinceMicros: expect.any(Number) });

    await send(laptop, office);
    expect(await unsentAt(laptop)).toBe(0);
    await closeAll([office, laptop]);
  });

  it.each<[string, (node: TestNode) => Promise<unknown>]>([
    ["a restore", async (node) => node.replica.restore({ backup: inPieces(await backupOf(node)) })],
    ["a new server UUID", ({ replica }) => replica.renewServerUuid()],
  ])("the writes of a writer that no partner has seen stay unsent after %s", async (_, renew) => {
    const [office, laptop] = await pair();
    await createEntries(laptop, 1);
    await send(laptop, office);
    // Closing stores the acknowledgement, so that the backup has it.
    await restart(laptop);
    for (const unsent of [1, 2]) {
      await renew(laptop);
      await createEntries(laptop, 1);
      await renew(laptop);
      await restart(laptop);
      expect(await unsentAt(laptop)).toBe(unsent);
    }
    await send(laptop, office);
    expect(await unsentAt(laptop)).toBe(0);
    await closeAll([office, laptop]);
  });

  it("the unsent count survives restarts and a compaction while the node is offline", async () => {
    const [office, laptop] = await pair();
    await createEntries(laptop, 4);
    await send(laptop, office);
    await restart(laptop);
    expect(await unsentAt(laptop)).toBe(0);

    await createEntries(laptop, 3);
    await restart(laptop);
    await laptop.replica.renewServerUuid();
    await createEntries(laptop, 2);
    await laptop.replica.compact();
    await restart(laptop);
    expect(await unsentAt(laptop)).toBe(5);

    await heal([office, laptop]);
    expect(await unsentAt(laptop)).toBe(0);
    await closeAll([office, laptop]);
  });

  it("after a restart, the status reports how far behind a partner is, even before the partner connects", async () => {
    const [office, laptop] = await pair();
    const unreachable = { connect: () => new Promise<never>(() => undefined), type: "allow-pull" } as const;
    const behind = () => laptop.replica.status().partners[0]?.behindBy;
    const reopen = async () => {
      await restart(laptop);
      laptop.replica.setPartners([partner(laptop, office, unreachable)]);
    };
    await reopen();
    expect(behind()).toBeUndefined();
    await createEntries(laptop, 2);
    await send(laptop, office);
    await reopen();
    expect(behind()).toEqual({ seconds: 0, changes: 0 });

    await createEntries(laptop, 3);
    await reopen();
    expect(behind()?.changes).toBe(3);
    await closeAll([office, laptop]);
  });

  it("a write does not count as sent when only a site has acknowledged it", async () => {
    const [hub, shop] = [await testNode("hub"), await testNode("shop")];
    admit(hub, [shop]);
    await follow(shop, hub);
    await hub.replica.create({ area: "payroll" });
    await send(hub, shop);
    expect(await unsentAt(hub)).toBe(1);
    await closeAll([hub, shop]);
  });

  it("a site's writes still count as unsent after a full resync of the site", async () => {
    const [hub, shop] = [await testNode("hub"), await testNode("shop")];
    await hub.replica.create({ area: "all" });
    admit(hub, [shop]);
    await follow(shop, hub);
    await createEntries(shop, 2);
    admit(hub, [shop], () => ({ reads: ["all", "shop", "east"], writes: ["shop"] }));
    expect(await follow(shop, hub)).toBe("refreshed");
    expect(await unsentAt(shop)).toBe(2);

    await give(shop, hub);
    await give(shop, hub);
    expect(await unsentAt(shop)).toBe(0);
    await closeAll([hub, shop]);
  });
});

describe("waitUntilSent", () => {
  it("waitUntilSent resolves once a partner has received the token's write, even if later writes are still unsent", async () => {
    const [office, laptop] = await pair();
    await laptop.replica.create({ visit: 1 });
    const token = laptop.replica.token();
    const onSent = vi.fn();
    const waiting = laptop.replica.waitUntilSent({ token }).then(onSent);
    await pullOnce(laptop, office);
    expect(onSent).not.toHaveBeenCalled();

    await send(laptop, office);
    await waiting;
    expect(onSent).toHaveBeenCalledWith({ kind: "sent" });
    await laptop.replica.create({ visit: 2 });
    expect(await laptop.replica.waitUntilSent({ token, timeoutMs: 0 })).toEqual({ kind: "sent" });
    expect(await outcomeOf(laptop.replica.waitUntilSent({ signal: AbortSignal.abort() }))).toEqual({ kind: "timeout" });
    await closeAll([office, laptop]);
  });

  it("waitUntilSent never reports a write as sent after a refresh has discarded it", async () => {
    const [office, laptop] = await pair();
    await laptop.replica.create({ visit: 1 });
    await send(laptop, office);
    await laptop.replica.create({ visit: 2 });
    const stop = new AbortController();
    const waiting = outcomeOf(laptop.replica.waitUntilSent({ signal: stop.signal }));
    await refreshFrom(laptop, office, { discardLocalChanges: true });
    await send(laptop, office);
    stop.abort();
    expect(await waiting).toEqual({ kind: "timeout" });
    await closeAll([office, laptop]);
  });

  it("waitUntilSent rejects with `closed` if the replica closes first", async () => {
    const node = await testNode("alone");
    await node.replica.create({ visit: 1 });
    const waiting = expect(node.replica.waitUntilSent()).rejects.toMatchObject({ code: "closed" });
    await node.replica.close();
    await waiting;
  });
});
