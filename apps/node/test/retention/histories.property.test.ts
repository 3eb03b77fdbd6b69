import { afterAll, expect, it } from "vitest";
import { ArchivingCluster, KEEP_MS, NODE_NAMES } from "./archiving-cluster.js";
import { RandomHistory } from "./random-history.js";
import { FIRST_SEED } from "./seeds.js";
import { DAY_MS } from "./virtual-time.js";

const SEEDS = Array.from({ length: Number(process.env.CONCORDAT_RETENTION_SEEDS ?? 8) }, (_, at) => FIRST_SEED + at);

const totals: Record<string, number> = {};
const count = (event: string): void => {
  totals[event] = (totals[event] ?? 0) + 1;
};

afterAll(() => {
  process.stdout.write(`${JSON.stringify(totals, Object.keys(totals).sort(), 2)}\n`);
});

const heal = async (cluster: ArchivingCluster): Promise<void> => {
  cluster.afterArchiving = undefined;
  await cluster.reconnect(...NODE_NAMES);
  await cluster.time.pass(20_000, 1_100, 70_000, 1_100, 20_000, 1_100);
  await cluster.time.drive(cluster.client.sync());
  await cluster.time.pass(1_100, 1_100);
};

const contains = (place: unknown, tag: string): boolean => JSON.stringify(place).includes(`"${tag}"`);

const checkWrites = async (cluster: ArchivingCluster, history: RandomHistory): Promise<void> => {
  const { "hub-1": first, "hub-2": second } = cluster.nodes;
  const pages = await Promise.all([first, second].map(({ db }) => db.conflicts({ limit: 1_000 })));
  const conflicts = pages.flatMap((page) => page.conflicts);
  // A waiting conflict names the entry, but does not contain the site's values.
  const waiting = new Set(conflicts.filter(({ kind }) => kind === "waiting").map(({ uuid }) => uuid));
  const places = {
    live: (await first.db.query()).entries,
    archived: cluster.archiveView(),
    replaced: [...history.replaced, ...history.removed],
    "in a conflict": conflicts,
    rejected: cluster.client.status().rejected,
    discarded: cluster.discarded,
    "in a waiting conflict": [...history.siteEdits].filter(([, uuid]) => waiting.has(uuid)),
    "replaced by a later write that did not read them": [...history.notes.values()].map((tags) => tags.slice(0, -1)),
  };
  for (const tag of history.acknowledged) {
    const [place] = Object.entries(places).find(([, content]) => contains(content, tag)) ?? [];
    expect(place, `the place of ${tag} after:\n${history.trace.join("\n")}`).toBeDefined();
    count(`writes ${place}`);
  }
  for (const tag of history.removed) {
    const row = places.archived.find((one) => contains(one, tag));
    count(row ? "removals exempt, because they raced with the deletion" : "removals applied");
    // The exemption holds only if the hub did not have the removal when it last archived the entry.
    const last = row && cluster.archived.findLast(({ uuid }) => uuid === row.uuid);
    if (last && !contains(cluster.discarded, last.uuid)) expect(last.attributes.tags).toContain(tag);
  }
};

const checkEntries = async (cluster: ArchivingCluster, history: RandomHistory): Promise<void> => {
  const { db } = cluster.nodes["hub-1"];
  for (const { archivedMs, uuid } of cluster.archived)
    expect(archivedMs - (history.soldMs.get(uuid) ?? 0), `the age of ${uuid}`).toBeGreaterThanOrEqual(KEEP_MS);
  expect(await cluster.time.drive(db.retention())).toMatchObject([{ state: "active", due: 0 }]);
  expect((await cluster.time.drive(db.verify())).problems).toEqual([]);
  const all = (await db.query()).entries;
  for (const name of NODE_NAMES) {
    const contentOf = (entries: typeof all): unknown[] =>
      entries
        .filter(({ attributes }) => !name.startsWith("shop") || attributes.area === name)
        .map(({ uuid, attributes }) => ({ uuid, ...attributes }));
    expect(contentOf((await cluster.nodes[name].db.query()).entries), name).toEqual(contentOf(all));
  }
};

it.each(SEEDS)("no write is lost and no entry leaves early: CONCORDAT_RETENTION_SEED=%i", async (seed) => {
  const cluster = new ArchivingCluster(seed);
  const history = new RandomHistory(seed, cluster, count);
  try {
    await cluster.start();
    await history.run(80);
    await heal(cluster);
    for (let round = 0; round < 3; round += 1) await cluster.time.pass(4 * DAY_MS, 1_100, 1_100);
    await cluster.time.drive(cluster.nodes["hub-1"].db.runRetention());
    await heal(cluster);
    await checkWrites(cluster, history);
    await checkEntries(cluster, history);
  } finally {
    await cluster.close();
  }
});
