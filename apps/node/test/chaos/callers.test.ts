import { readlinkSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, expect, it } from "vitest";
import { campaignTimeoutMs } from "../../../../vitest.defaults.js";
import { Random } from "../fuzz/random.js";
import { eventually } from "../testing/eventually.js";
import { converge, type TestNode, useProcesses } from "../testing/node.js";
import { createCaller, createPair } from "../testing/nodes.js";
import { RoutedMachine } from "./routed-machine.js";
import { type Caller, EVENTS, QUICK } from "./router-events.js";
import { WriteLoad } from "./write-load.js";

useProcesses();

const seed = Number(process.env.CONCORDAT_CHAOS_SEED ?? 3);
/** The number of cycles. Each takes about ten seconds. */
const cycles = Math.min(100, Number(process.env.CONCORDAT_CHAOS_CYCLES ?? 3));
/** The timeout is longer for long runs, because they may share the machine with other work. */
const ARRIVED_WITHIN_MS = cycles > 10 ? 900_000 : 60_000;
const NAMES = ["anna-laptop", "till-3", "clinic"];

const machines: RoutedMachine[] = [];
const loads: WriteLoad[] = [];
afterEach(async () => {
  for (const load of loads.splice(0)) await load.stop().catch(() => undefined);
  for (const machine of machines.splice(0)) await machine.close();
});

const say = (line: string): void => void process.stdout.write(`${line}\n`);

const tokenOf = async (node: TestNode, ...options: string[]): Promise<string> =>
  (await node.json<{ token: string }>("invite", ...options)).token;

it("three nodes behind NAT join and keep replicating despite reboots, dropped connections and a failed partner", {
  timeout: campaignTimeoutMs(process.env.CONCORDAT_CHAOS_CYCLES),
}, async ({ skip }) => {
  const random = new Random(seed);
  const hubs = await createPair();
  const [a, b] = hubs;
  await a.start(QUICK);
  expect(await b.run("join", await tokenOf(a))).toMatchObject({ exitCode: 0 });
  await b.start(QUICK);
  const callers: Caller[] = [];
  for (const name of NAMES) {
    const machine = await RoutedMachine.reaching(hubs.map(({ port }) => port));
    if (machine === undefined) return skip("this user may not make network namespaces (unshare --net)");
    machines.push(machine);
    const node = await createCaller(name);
    node.machine = machine.launcher;
    const { exitCode, stderr } = await node.run("join", await tokenOf(a, "--name", name));
    expect(exitCode, stderr).toBe(0);
    await node.start(QUICK);
    expect(readlinkSync(`/proc/${node.process.pid}/ns/net`)).not.toBe(readlinkSync("/proc/self/ns/net"));
    callers.push({ node, machine });
  }
  const all = [...hubs, ...callers.map(({ node }) => node)];
  loads.push(...all.map((node) => new WriteLoad(node, 1)));

  const everythingIsOn = (nodes: readonly TestNode[], creations?: "all"): Promise<unknown> =>
    eventually(
      async () =>
        (await Promise.all(nodes.flatMap((node) => loads.map((load) => load.missingOn(node, creations))))).flat(),
      (missing) => missing.length === 0,
      ARRIVED_WITHIN_MS,
    );
  for (let cycle = 1; cycle <= cycles; cycle += 1) {
    const events = Object.entries(EVENTS);
    const [what, happen] = events[cycle - 1] ?? random.pick(events);
    const again = `cycle ${cycle} (${what}) of CONCORDAT_CHAOS_SEED=${seed}`;
    for (const load of loads) load.start();
    await sleep(random.below(600));
    const hub = random.pick(hubs);
    const end = await happen(random.pick(callers), hub);
    await sleep(random.below(300));
    for (const load of loads) await load.stop();
    const left = end ? all.filter((node) => node !== hub) : all;
    // A killed node may have the only copy of some writes, so those writes are checked after the node has restarted.
    if (!end) await everythingIsOn(left).catch((error) => expect.unreachable(`${again}: ${error}`));
    for (const from of left) {
      const uuid = await from.put({ title: again });
      for (const to of left)
        await eventually(() => to.has(uuid), Boolean, ARRIVED_WITHIN_MS).catch((error) =>
          expect.unreachable(`${again}: ${error}`),
        );
    }
    await end?.();
    await everythingIsOn(all).catch((error) => expect.unreachable(`${again}: ${error}`));
    say(`callers: ${again} is over, ${loads.reduce((sum, load) => sum + load.acknowledged, 0)} writes, none lost`);
  }
  await everythingIsOn(all, "all");
  await converge(...all);
  for (const { node } of callers) expect(await node.status()).toMatchObject({ health: "ok" });
});
