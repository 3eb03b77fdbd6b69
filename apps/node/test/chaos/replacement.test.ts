import { readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, expect, it } from "vitest";
import { campaignTimeoutMs } from "../../../../vitest.defaults.js";
import { Random } from "../fuzz/random.js";
import { eventually } from "../testing/eventually.js";
import { converge, type TestNode, useProcesses } from "../testing/node.js";
import { createPair } from "../testing/nodes.js";
import { CounterLoad } from "./counter-load.js";
import { WriteLoad } from "./write-load.js";

useProcesses();

/** With seed 5, the first three cycles kill the node during a restore and during an automatic refresh. */
const seed = Number(process.env.CONCORDAT_CHAOS_SEED ?? 5);
const cycles = Number(process.env.CONCORDAT_CHAOS_CYCLES ?? 3);

/** The operator actions and disk failures that the test cycles through while the node is under load. */
const ACTS = ["refresh", "restore", "lose-disk"] as const;
type Act = (typeof ACTS)[number];

interface Load {
  start(): void;
  stop(): Promise<void>;
}

const running: Load[] = [];
afterEach(async () => {
  for (const load of running.splice(0)) await load.stop().catch(() => undefined);
});

const say = (line: string): void => void process.stdout.write(`${line}\n`);

it("no write is lost or applied twice across refreshes, restores, disk losses and kills under load", {
  timeout: campaignTimeoutMs(process.env.CONCORDAT_CHAOS_CYCLES),
}, async () => {
  const random = new Random(seed);
  const [a, b] = await createPair();
  for (const node of [a, b]) await node.editConfig((text) => `${text}\n[attributes.hits]\nmerge = "counter"\n`);
  await a.addPartner(b);
  await b.addPartner(a, { automaticRefresh: true });
  await a.start();
  const counter = await a.put({ hits: 0 });
  await b.start();
  await b.linkIs(a, "in-sync");
  const writes = [new WriteLoad(a, 2), new WriteLoad(b, 2)];
  const counts = [new CounterLoad(a, counter), new CounterLoad(b, counter)];
  running.push(...writes, ...counts);
  const done: Record<Act, number> = { refresh: 0, restore: 0, "lose-disk": 0 };
  let kills = 0;
  for (let cycle = 1; cycle <= cycles; cycle += 1) {
    const act = ACTS[(cycle - 1) % ACTS.length] as Act;
    const again = `cycle ${cycle} (${act}) of CONCORDAT_CHAOS_SEED=${seed}`;
    // Remove the database before the load starts, while the partner still has all writes. Otherwise writes would be
    // lost.
    if (act === "lose-disk") await loseDisk(b);
    const backup = join(b.directory, `backup-${cycle}`);
    if (act === "restore") expect((await b.run("backup", backup)).exitCode, again).toBe(0);
    for (const load of running) load.start();
    await sleep(random.below(300));
    const acting = perform(act, b, backup);
    if (random.oneIn(3)) {
      await sleep(random.below(1_500));
      await b.stop("SIGKILL");
      kills += 1;
      await acting.catch(() => undefined);
      await b.start();
    } else expect(await acting, again).toBe(0);
    done[act] += 1;
    await sleep(random.below(200));
    for (const load of running) await load.stop();
    // Wait for any automatic refresh to finish, because it may still save discarded entries to a file.
    await b.linkIs(a, "in-sync");
    await reimportDiscarded(b, again);
    await expectAll([a, b], writes, counts, counter, again);
  }
  for (const node of [a, b])
    for (const load of writes) expect(await load.missingOn(node, "all"), `at the end, seed ${seed}`).toEqual([]);
  const acknowledged = writes.reduce((sum, load) => sum + load.acknowledged, 0);
  say(`chaos: ${JSON.stringify(done)}, ${kills} killed on the way, ${acknowledged} writes acknowledged, seed ${seed}`);
});

const perform = async (act: Act, node: TestNode, backup: string): Promise<number | null> => {
  if (act === "refresh") return (await node.run("refresh-replication-consumer")).exitCode;
  if (act === "restore") return (await node.run("restore", backup, "--discard-local-changes")).exitCode;
  // The node refreshes automatically from its partner, even under load.
  await node.start();
  return 0;
};

const loseDisk = async (node: TestNode): Promise<void> => {
  await node.stop();
  await node.loseDatabase();
};

const reimportDiscarded = async (node: TestNode, again: string): Promise<void> => {
  const directory = join(node.directory, "data");
  for (const name of await readdir(directory)) {
    if (!/^discarded-.*\.ndjson$/.test(name)) continue;
    const { exitCode, stderr } = await node.run("import", join(directory, name));
    expect([exitCode, stderr], again).toEqual([0, expect.any(String)]);
    await rm(join(directory, name));
  }
};

const expectAll = async (
  nodes: readonly TestNode[],
  writes: readonly WriteLoad[],
  counts: readonly CounterLoad[],
  counter: string,
  again: string,
): Promise<void> => {
  const missing = async () =>
    (await Promise.all(nodes.flatMap((node) => writes.map((load) => load.missingOn(node))))).flat();
  await eventually(missing, (found) => found.length === 0, 60_000).catch((error: unknown) => {
    throw new Error(`${again}: ${String(error)}`);
  });
  await converge(...nodes);
  const [node] = nodes;
  const { attributes } = await (node as TestNode).json<{ attributes: { hits: number } }>("entry", "get", counter);
  const least = counts.reduce((sum, { acknowledged }) => sum + acknowledged, 0);
  const most = least + counts.reduce((sum, { unanswered }) => sum + unanswered, 0);
  expect(attributes.hits, `${again}: increments`).toBeGreaterThanOrEqual(least);
  expect(attributes.hits, `${again}: increments`).toBeLessThanOrEqual(most);
};
