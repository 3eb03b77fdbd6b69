import { setTimeout as sleep } from "node:timers/promises";
import type { ConflictPageJson } from "@concordat/http-api/json";
import { afterEach, expect, it } from "vitest";
import { campaignTimeoutMs } from "../../../../vitest.defaults.js";
import { Random } from "../fuzz/random.js";
import { eventually } from "../testing/eventually.js";
import { converge, type TestNode, useProcesses } from "../testing/node.js";
import { createLine } from "../testing/nodes.js";
import { TcpProxy } from "../testing/tcp-proxy.js";
import { WriteLoad } from "./write-load.js";

useProcesses();

const seed = Number(process.env.CONCORDAT_CHAOS_SEED ?? 2);
const cycles = Number(process.env.CONCORDAT_CHAOS_CYCLES ?? 3);
/** How long tombstones are kept. */
const WINDOW_MS = 1_000;

const loads: WriteLoad[] = [];
const proxies: TcpProxy[] = [];
afterEach(async () => {
  for (const load of loads.splice(0)) await load.stop().catch(() => undefined);
  for (const proxy of proxies.splice(0)) await proxy.close();
});

/** Entries that exist on all nodes. Each is changed in a different way while node C is offline. */
interface Subjects {
  readonly deleted: string;
  readonly changedThere: string;
  readonly deletedThere: string;
  readonly late: string;
}

it("a node that was offline longer than the tombstone retention period rejoins, even if killed while rejoining", {
  timeout: campaignTimeoutMs(process.env.CONCORDAT_CHAOS_CYCLES),
}, async () => {
  const random = new Random(seed);
  const [a, b, c] = await createLine();
  proxies.push(await TcpProxy.to(a.port), await TcpProxy.to(c.port));
  const [toA, toC] = proxies.map(({ port }) => `repl://localhost:${port}`) as [string, string];
  await a.addPartner(b);
  await b.addPartner(a, { automaticRefresh: true });
  await a.addPartner(c, { origin: toC });
  await c.addPartner(a, { origin: toA, automaticRefresh: true });
  for (const node of [a, b, c])
    await node.addReplicationLines(`task_poll_interval = 1\nchangelog_max_age = "${WINDOW_MS / 1_000}s"\n`);
  await a.start();
  await Promise.all([b.start(), c.start()]);
  await b.linkIs(a, "in-sync");
  await c.linkIs({ origin: toA }, "in-sync");
  loads.push(...[a, b, c].map((node) => new WriteLoad(node, 1)));
  let kills = 0;
  for (let cycle = 1; cycle <= cycles; cycle += 1) {
    const again = `cycle ${cycle} of CONCORDAT_CHAOS_SEED=${seed}`;
    const subjects = await createSubjects(a, [b, c]);
    for (const proxy of proxies) {
      proxy.change({ kind: "refusing" });
      proxy.cut();
    }
    for (const load of loads) load.start();
    await changeApart(subjects, a, c);
    await sleep(3 * WINDOW_MS + random.below(WINDOW_MS));
    for (const proxy of proxies) proxy.change({ kind: "none" });
    if (random.oneIn(3)) {
      await sleep(random.below(1_500));
      await c.stop("SIGKILL");
      kills += 1;
      await c.start();
    } else await c.daemon.logged("rejoin_started");
    await sleep(random.below(300));
    for (const load of loads) await load.stop();
    const missing = async () =>
      (await Promise.all([a, b, c].flatMap((node) => loads.map((load) => load.missingOn(node))))).flat();
    await eventually(missing, (found) => found.length === 0, 60_000).catch((error: unknown) => {
      throw new Error(`${again}: ${String(error)}`);
    });
    await converge(a, b, c);
    for (const node of [a, b, c]) await expectSubjects(subjects, node, again);
  }
  const acknowledged = loads.reduce((sum, load) => sum + load.acknowledged, 0);
  process.stdout.write(`chaos: ${cycles} times away, ${kills} killed, ${acknowledged} writes, seed ${seed}\n`);
});

const createSubjects = async (node: TestNode, others: readonly TestNode[]): Promise<Subjects> => {
  const [deleted = "", changedThere = "", deletedThere = "", late = ""] = await Promise.all(
    ["deleted", "changed", "deleted there", "late"].map((title) => node.put({ title })),
  );
  for (const other of others)
    for (const uuid of [deleted, changedThere, deletedThere, late]) await eventually(() => other.has(uuid), Boolean);
  return { deleted, changedThere, deletedThere, late };
};

const changeApart = async (
  { deleted, changedThere, deletedThere, late }: Subjects,
  here: TestNode,
  there: TestNode,
): Promise<void> => {
  for (const uuid of [deleted, late]) await here.remove(uuid);
  await there.remove(deletedThere);
  await there.patch(changedThere, { title: "written while away" });
  await there.patch(late, { title: "written to a deleted entry" });
};

const expectSubjects = async (
  { deleted, changedThere, deletedThere, late }: Subjects,
  node: TestNode,
  again: string,
): Promise<void> => {
  for (const uuid of [deleted, deletedThere, late])
    expect(await node.has(uuid), `${again}, ${node.origin}`).toBe(false);
  expect((await node.entry(changedThere)).attributes, again).toMatchObject({ title: "written while away" });
  // The write to the deleted entry is listed as a conflict, so it can be restored.
  const { conflicts } = await node.ask<ConflictPageJson>("GET", "/v1/conflicts?limit=1000");
  expect(JSON.stringify(conflicts), again).toContain(late);
};
