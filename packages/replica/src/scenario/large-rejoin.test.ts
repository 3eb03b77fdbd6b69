/*
 * A hub and its site keep writing while they are cut off from a second full node. That node deletes and purges more
 * entries than a rejoin may remove in one commit, so the hub's link runs a refresh that keeps the local changes.
 */

import type { Uuid } from "@concordat/crdt";
import { type FaultPlan, faultyStorage, memoryStorage, type StorageCall } from "@concordat/storage";
import { expect, test, vi } from "vitest";
import { openReplica } from "../index.js";
import { linkState } from "../testing/links.js";
import { admit, follow, give, shownAt } from "../testing/sites.js";
import {
  closeAll,
  expectConverged,
  expectSound,
  heal,
  partner,
  pullOnce,
  refreshFrom,
  testNode,
} from "../testing/test-topology.js";
import { withLimits } from "../testing/with-limits.js";

const FEW = { rejoinRemovalsMax: 4 };

const cutOff = async (plan: FaultPlan = () => undefined) => {
  const removed = new Set<Uuid>();
  const disk = memoryStorage();
  let isArmed = false;
  const storage = faultyStorage(disk, (call) => (isArmed ? plan(call) : undefined));
  const hub = await testNode("hub", {
    storage,
    onDiscard: async (entries, cause) => {
      for await (const { uuid } of entries) if (cause === "removed") removed.add(uuid);
    },
  });
  const [other, site] = [await testNode("other"), await testNode("s1")];
  const create = (): Promise<Uuid> => other.replica.create({ area: "s1", hits: 1 });
  const [till, edited, gone] = [await create(), await create(), await Promise.all(Array.from({ length: 8 }, create))];
  await refreshFrom(hub, other);
  admit(hub, [site]);
  await follow(site, hub);
  for (const uuid of [edited, ...gone]) await other.replica.delete(uuid);
  await hub.replica.modify(edited, { title: "late" });
  for (const { replica } of [other, hub, site]) await replica.modify(till, { hits: { increment: 10 } });
  await give(site, hub);
  await site.replica.modify(till, { hits: { increment: 100 } });
  for (const { clock } of [other, hub, site]) clock.advance(30 * 86_400_000);
  expect(await other.replica.purge()).toMatchObject({ kind: "purged" });
  const { serverUuid } = hub.replica;

  /** Runs the hub's link until it is in sync or `isOver` returns true. */
  const reconnect = async (isOver = (): boolean => false): Promise<void> => {
    isArmed = true;
    const toSite = partner(hub, site, { site: { reads: ["all", "s1"], writes: ["s1"] }, calls: true });
    hub.replica.setPartners([partner(hub, other), toSite]);
    const isDone = (): boolean => {
      for (const { clock } of [other, hub, site]) clock.advance(100);
      return isOver() || linkState(hub, other) === "in-sync";
    };
    await vi.waitUntil(isDone, { interval: 2, timeout: 20_000 });
    isArmed = false;
  };

  const expectNothingLost = async (): Promise<void> => {
    admit(hub, [site]);
    await follow(site, hub);
    await give(site, hub);
    await heal([hub, other]);
    await follow(site, hub);
    for (const node of [hub, other, site]) expect(await shownAt(node)).toEqual({ [till]: { area: "s1", hits: 131 } });
    expect((await other.replica.conflicts()).conflicts).toMatchObject([{ kind: "deletion", uuid: edited }]);
    expect(removed).toEqual(new Set(gone));
    await expectConverged([hub, other]);
    await expectSound([site]);
    await closeAll([hub, other, site]);
  };
  const isRefreshed = (): boolean => hub.replica.serverUuid !== serverUuid;
  return { disk, expectNothingLost, gone, hub, isRefreshed, other, reconnect, storage };
};

test.each([
  ["few deletions are merged in place", {}, false],
  ["many deletions cause a refresh", FEW, true],
  ["large deleted entries cause a refresh", { rejoinRemovedBytesMax: 100 }, true],
])("%s, and no write is lost", (_, limits, refreshes) =>
  withLimits(limits, async () => {
    const { expectNothingLost, isRefreshed, reconnect } = await cutOff();
    await reconnect();
    expect(isRefreshed()).toBe(refreshes);
    await expectNothingLost();
  }),
);

test("a single pull merges in place, because it cannot run a refresh", () =>
  withLimits(FEW, async () => {
    const { expectNothingLost, hub, other } = await cutOff();
    expect(await pullOnce(hub, other)).toMatchObject({ kind: "applied" });
    await expectNothingLost();
  }));

test("a node without disk space for a second database merges in place", () =>
  withLimits(FEW, async () => {
    const { expectNothingLost, isRefreshed, reconnect } = await cutOff(({ operation }) =>
      operation === "open_store" ? { kind: "error", code: "store_full" } : undefined,
    );
    await reconnect();
    expect(isRefreshed()).toBe(false);
    await expectNothingLost();
  }));

const WRITES: readonly StorageCall["operation"][] = ["commit", "make_current", "drop", "open_store"];

test.each([false, true])("a crash at any write removes all entries or none (write applied: %s)", (applied) =>
  withLimits(FEW, async () => {
    const survivors = new Set<number>();
    for (let crashAt = 1, writes = 1; writes >= crashAt - 1; crashAt += 1) {
      writes = 0;
      const { disk, expectNothingLost, gone, hub, reconnect, storage } = await cutOff(({ operation }) => {
        if (!WRITES.includes(operation)) return undefined;
        writes += 1;
        return writes === crashAt ? { kind: "power_loss", applied } : undefined;
      });
      await reconnect(() => writes >= crashAt);
      await storage.losePower();
      await hub.replica.close().catch(() => undefined);
      hub.replica = await openReplica({ ...hub.options, storage: disk });
      const visible = await shownAt(hub);
      survivors.add(gone.filter((uuid) => uuid in visible).length);
      await reconnect();
      await expectNothingLost();
    }
    expect(survivors).toEqual(new Set([8, 0]));
  }),
);
