import * as protocol from "@concordat/protocol";
import * as replica from "@concordat/replica";
import * as storage from "@concordat/storage";
import { expect, it, onTestFinished } from "vitest";
import { loadRelease } from "../released/released-bundle.js";
import { dialBetween } from "../testing/dial-between.js";
import type { ReleasedLibrary } from "../testing/released-program.js";

const ORDERS = 40;
const DAY_MICROS = 86_400_000_000;

it.for(["site", "hub"])("orders, prices and an erasure arrive if the %s runs version 0.10.0", async (released) => {
  let aheadMicros = 0;
  const clock = {
    ...replica.systemClock,
    wallMicros: () => replica.systemClock.wallMicros() + aheadMicros,
    monotonicMs: () => replica.systemClock.monotonicMs() + aheadMicros / 1_000,
  };
  const open = async (name: string) => {
    const library = name === released ? await loadRelease<ReleasedLibrary>("7339533") : { protocol, replica, storage };
    const db = await library.replica.openReplica({ storage: library.storage.memoryStorage(), area: "area", clock });
    onTestFinished(() => db.close());
    return { name, library, replica: db };
  };
  const [hub, site] = [await open("hub"), await open("site")];
  const partner = (from: typeof hub, to: typeof hub) => ({
    origin: `repl://${to.name}`,
    type: "mutual-pull" as const,
    automaticRefresh: from === site,
    connect: async () => dialBetween(from, to),
  });
  const tea = await hub.replica.create({ area: "all", cents: 280 });
  hub.replica.addPartner({ ...partner(hub, site), site: { reads: ["all", "north"], writes: ["north"] } });
  site.replica.addPartner(partner(site, hub));
  await expect.poll(() => site.replica.get(tea)).toBeDefined();

  for (let cents = 0; cents < ORDERS; cents += 1) {
    const order = await site.replica.create({ cents });
    expect(await site.replica.waitUntilSent()).toEqual({ kind: "sent" });
    expect((await hub.replica.get(order))?.attributes.cents).toBe(cents);
  }

  // The heartbeat would deliver everything after 30 seconds.
  const beforeHeartbeat = { timeout: 20_000 };
  await hub.replica.modify(tea, { cents: 300 });
  await expect.poll(async () => (await site.replica.get(tea))?.attributes.cents, beforeHeartbeat).toBe(300);
  const given = await site.replica.create({ note: "x".repeat(10_000) });
  const storedBytes = () => site.replica.status().totals.recordBytes;
  const before = storedBytes();
  await site.replica.modify(given, { area: "south" });
  // A current site keeps the order hidden until the purge.
  const bytesAfterPurge = async () => {
    await site.replica.waitUntilSent();
    aheadMicros += 4 * DAY_MICROS;
    await hub.replica.modify(tea, { aheadMicros });
    await site.replica.waitFor(hub.replica.token());
    await site.replica.purge();
    return storedBytes();
  };
  const remainingBytes = async () => (released === "site" ? storedBytes() : bytesAfterPurge());
  await expect.poll(remainingBytes, beforeHeartbeat).toBeLessThan(before - 9_000);
});
