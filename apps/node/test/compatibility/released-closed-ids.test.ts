import { readFileSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { memoryClientStorage, openClient } from "@concordat/client";
import { connect, openReplica } from "@concordat/replica";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { createSync } from "@concordat/sync";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { PAID_ORDER_UUID } from "../released/make-closed.js";
import type { StoredKeptSales } from "../released/make-kept.js";
import { CLOSED_ID_RELEASES } from "../released/releases.js";
import { TILL_CLIENT_OPTIONS, TILL_KINDS, TILL_SYNC_OPTIONS } from "../released/shown-outbox.js";
import { unpackReleased } from "../testing/released-node.js";

// The stored client has paid 1 cent and 10 cents. The restored node has rejected the resend of the second payment.
describe.each(CLOSED_ID_RELEASES)("a closed client ID from release %s", (release) => {
  const openFixture = async () => {
    const file = new URL(`../released/${release}/closed.json`, import.meta.url);
    const { rows, shownAt, storeName }: StoredKeptSales = JSON.parse(readFileSync(file, "utf8"));
    vi.useFakeTimers({ toFake: ["Date"], now: new Date(shownAt), shouldAdvanceTime: true });
    const directory = await unpackReleased(release, "closed-nodes");
    const open = (name: string) =>
      openReplica({ storage: lmdbStorage(join(directory, name)), kinds: TILL_KINDS, area: "area" });
    const [db, partner] = [await open("restored"), await open("partner")];
    const handle = createSync(db, { ...TILL_SYNC_OPTIONS, replicationTimeoutMs: 0 });
    const storage = memoryClientStorage();
    await (await storage.open(storeName)).write(new Map(Object.entries(rows)), { key: "", value: undefined });
    const till = await openClient({
      ...TILL_CLIENT_OPTIONS,
      storage,
      fetch: (url, init) => handle(new Request(url, init)),
    });
    onTestFinished(async () => {
      await till.close();
      await Promise.all([db.close(), partner.close()]);
      vi.useRealTimers();
      await rm(directory, { recursive: true });
    });

    const paidOn = async (node: typeof db) => (await node.kinds.order.get(PAID_ORDER_UUID))?.attributes.paidCents;
    expect([await paidOn(db), await paidOn(partner)]).toEqual([1, 11]);
    const pay = async (increment: number): Promise<void> => {
      await till.kinds.order.modify(PAID_ORDER_UUID, { paidCents: { increment } });
      await till.sync();
    };
    /** Connects the nodes, and returns the counter on each of them. */
    const reconnect = async () => {
      connect(db, partner);
      await Promise.all([db.waitFor(partner.token()), partner.waitFor(db.token())]);
      return [await paidOn(db), await paidOn(partner)];
    };
    return { till, pay, paidOnRestored: () => paidOn(db), reconnect };
  };

  it("does not let a later increment hide the rejected increment", async () => {
    const { pay, paidOnRestored, reconnect } = await openFixture();
    await pay(100);
    expect(await paidOnRestored()).toBe(101);
    expect(await reconnect()).toEqual([111, 111]);
  });

  it("counts a retry of the rejected increment once", async () => {
    const { till, pay, paidOnRestored, reconnect } = await openFixture();
    await pay(100);
    expect(till.status().rejected).toMatchObject([{ mayHaveBeenApplied: true }]);
    await till.retry(till.status().rejected[0]?.id ?? "");
    await till.sync();
    expect(await paidOnRestored()).toBe(111);
    expect(await reconnect()).toEqual([111, 111]);
  });
});
