import { readlinkSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, expect, it } from "vitest";
import { campaignTimeoutMs } from "../../../../vitest.defaults.js";
import { Random } from "../fuzz/random.js";
import { eventually } from "../testing/eventually.js";
import { converge, type TestNode, useProcesses } from "../testing/node.js";
import { createPair } from "../testing/nodes.js";
import { holdsItsPart, joinShop } from "../testing/sites.js";
import { CounterLoad } from "./counter-load.js";
import { RoutedMachine } from "./routed-machine.js";
import { type Caller, EVENTS, QUICK } from "./router-events.js";
import { WriteLoad } from "./write-load.js";

useProcesses();

const seed = Number(process.env.CONCORDAT_CHAOS_SEED ?? 3);
const cycles = Math.min(100, Number(process.env.CONCORDAT_CHAOS_CYCLES ?? 3));
/** The timeout is longer for long runs, because they may share the machine with other work. */
const WITHIN_MS = cycles > 10 ? 900_000 : 90_000;

const machines: RoutedMachine[] = [];
const running: (WriteLoad | CounterLoad)[] = [];
afterEach(async () => {
  for (const load of running.splice(0)) await load.stop().catch(() => undefined);
  for (const machine of machines.splice(0)) await machine.close();
});

const arrives = (uuid: string, at: TestNode): Promise<unknown> => eventually(() => at.has(uuid), Boolean, WITHIN_MS);

it("three sites behind NAT retain their data and lose no writes despite reboots, dropped connections and a failed full node", {
  timeout: campaignTimeoutMs(process.env.CONCORDAT_CHAOS_CYCLES),
}, async ({ skip }) => {
  const random = new Random(seed);
  const wholeNodes = await createPair();
  const [a, b] = wholeNodes;
  await a.start(QUICK);
  await a.json("schema", "set", "hits", "merge=counter");
  expect(await b.run("join", (await a.json<{ token: string }>("invite")).token)).toMatchObject({ exitCode: 0 });
  await b.start(QUICK);
  const sites: Caller[] = [];
  for (const [name, inviter] of Object.entries({ "shop-1": a, "shop-2": b, "shop-3": a })) {
    const machine = await RoutedMachine.reaching(wholeNodes.map(({ port }) => port));
    if (machine === undefined) return skip("this user may not make network namespaces (unshare --net)");
    machines.push(machine);
    const node = await joinShop(inviter, name, machine.launcher);
    await node.start(QUICK);
    expect(readlinkSync(`/proc/${node.process.pid}/ns/net`)).not.toBe(readlinkSync("/proc/self/ns/net"));
    sites.push({ node, machine });
  }
  const shops = sites.map(({ node }) => node);
  const loads = [
    ...shops.map((shop) => new WriteLoad(shop, 1)),
    new WriteLoad(a, 1, { area: "all" }),
    new WriteLoad(b, 1, { area: "shop-1" }),
  ];
  // Each shop increments the entry's counter while the entry is in that shop's area, and the entry keeps moving between
  // areas.
  await a.json("schema", "set", "parcel.area", "fixed=false");
  const parcel = await a.put({ kind: "parcel", area: "shop-1" });
  const counters = shops.map((shop) => new CounterLoad(shop, parcel));
  running.push(...loads, ...counters);
  const sumOf = (what: "acknowledged" | "unanswered"): number => counters.reduce((sum, one) => sum + one[what], 0);
  const hits = async (): Promise<number> => Number((await a.entry(parcel)).attributes.hits ?? 0);

  const isLive = async (again: string, left: readonly TestNode[]): Promise<void> => {
    for (const shop of shops) {
      const sold = await shop.put({ title: again });
      for (const whole of left) await arrives(sold, whole);
      await arrives(await random.pick(left).put({ title: again, area: shop.origin }), shop);
    }
  };
  const nothingIsLost = async (creations?: "all"): Promise<void> => {
    const missing = async () =>
      (await Promise.all(wholeNodes.flatMap((node) => loads.map((load) => load.missingOn(node, creations))))).flat();
    await eventually(missing, ({ length }) => length === 0, WITHIN_MS);
    const counted = await eventually(hits, (count) => count >= sumOf("acknowledged"), WITHIN_MS);
    expect(counted).toBeLessThanOrEqual(sumOf("acknowledged") + sumOf("unanswered"));
    for (const shop of shops) await holdsItsPart(shop, a, WITHIN_MS);
  };
  const events = Object.entries(EVENTS);
  for (let cycle = 1; cycle <= cycles; cycle += 1) {
    const [what, happen] = events[cycle - 1] ?? random.pick(events);
    const again = `cycle ${cycle} (${what}) of CONCORDAT_CHAOS_SEED=${seed}`;
    try {
      const site = random.pick(sites);
      const follows = (await site.node.status()).site?.follows;
      const [own, other] = follows === a.origin ? [a, b] : [b, a];
      for (const load of running) load.start();
      await other.put({ title: "for whole nodes alone" });
      await sleep(random.below(300));
      // Move the entry on the node that stays up, so that the move is never recorded only on a killed node.
      await other.patch(parcel, { area: random.pick(shops).origin });
      await sleep(random.below(300));
      const end = await happen(site, own);
      await sleep(random.below(300));
      for (const load of running) await load.stop();
      await isLive(again, end ? [other] : wholeNodes);
      await end?.();
      await nothingIsLost();
    } catch (error) {
      expect.unreachable(`${again}: ${error}`);
    }
    const writes = running.reduce((sum, load) => sum + load.acknowledged, 0);
    process.stdout.write(`sites: ${again} is over, ${writes} writes, none lost\n`);
  }
  await nothingIsLost("all");
  await converge(a, b);
  for (const node of [...shops, a, b]) {
    expect((await node.verify()).problems).toEqual([]);
    const status = await eventually(
      () => node.status(),
      ({ health }) => health === "ok",
    );
    expect(status.discardedFiles).toBeUndefined();
  }
});
