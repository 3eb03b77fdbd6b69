// Renews devices on any of three full nodes, across partitions, restarts and restores. Odd seeds have a rule on every
// node, and even seeds have one rule with an archive. Half of the seeds use `connect`, whose origins name no node.
import { connect, type Uuid } from "@concordat/replica";
import { expect, it, onTestFinished } from "vitest";
import { DeviceCluster, type DeviceNode, KEEP_MS } from "./device-cluster.js";
import { FIRST_SEED, seededFraction } from "./seeds.js";
import { DAY_MS } from "./virtual-time.js";

const SEEDS = Array.from({ length: Number(process.env.CONCORDAT_RETENTION_SEEDS ?? 8) }, (_, at) => FIRST_SEED + at);

type Pair = readonly [DeviceNode, DeviceNode];

class RenewalHistory {
  readonly archived = new Set<Uuid>();
  /** For each device, the date of its last renewal that came in time. */
  readonly renewedMs = new Map<Uuid, number>();
  readonly #pairs: readonly Pair[];
  readonly #links = new Map<Pair, readonly (() => void)[]>();
  readonly #backups = new Map<DeviceNode, Uint8Array>();
  readonly #fraction: () => number;

  constructor(
    private readonly seed: number,
    private readonly cluster: DeviceCluster,
  ) {
    const [a, b, c] = cluster.nodes;
    this.#pairs = [
      [a, b],
      [a, c],
      [b, c],
    ];
    this.#fraction = seededFraction(seed);
    if (seed % 2 === 1) return;
    a.rule = { by: "seen", keepMs: KEEP_MS, archive: async (rows) => rows.map(({ uuid }) => this.archived.add(uuid)) };
    for (const node of [b, c]) node.rule = undefined;
  }

  async start(): Promise<void> {
    const { nodes } = this.cluster;
    for (const node of nodes) await node.start();
    for (let count = 0; count < 6; count += 1) await this.#add(nodes[0]);
    await this.meet();
    for (const node of nodes) this.#backups.set(node, await node.backup());
  }

  async step(): Promise<void> {
    const [node, pair] = [this.#pick(this.cluster.nodes), this.#pick(this.#pairs)];
    await this.#pick<() => unknown>([
      () => this.#add(node),
      () => this.#link(pair),
      () => this.#unlink(pair),
      () => this.#isolate(node),
      () => this.#restart(node),
      () => this.#restore(node),
      async () => this.#backups.set(node, await node.backup()),
      () => this.cluster.time.drive(node.db.runRetention()),
    ])();
    await this.#renew(this.#pick(this.cluster.nodes));
    await this.cluster.pass(Math.floor(this.#fraction() * DAY_MS));
  }

  async meet(): Promise<void> {
    for (const pair of this.#pairs) {
      this.#link(pair);
      await this.cluster.time.pass(0, 1_100);
    }
    await this.cluster.pass();
  }

  /** Returns the devices that are not due yet. */
  inUse(): Uuid[] {
    return [...this.renewedMs].flatMap(([uuid, ms]) => (ms + KEEP_MS > this.cluster.time.nowMs ? [uuid] : []));
  }

  async #add(node: DeviceNode): Promise<void> {
    const { nowMs } = this.cluster.time;
    this.renewedMs.set(await node.addDevice(), nowMs);
  }

  async #renew({ db }: DeviceNode): Promise<void> {
    const { time } = this.cluster;
    const seen = new Date(time.nowMs);
    const uuids = this.inUse().filter(() => this.#fraction() < 0.7);
    const renewing = db.transact(async ({ kinds: { device } }) => {
      for (const uuid of uuids) {
        if (!(await device.get(uuid))) continue;
        await device.modify(uuid, { seen });
        this.renewedMs.set(uuid, seen.getTime());
      }
    });
    await time.drive(renewing);
  }

  async #restart(node: DeviceNode): Promise<void> {
    this.#isolate(node);
    await node.start();
  }

  /** The nodes meet first, because a restore itself discards the renewals that its node has not sent. */
  async #restore(node: DeviceNode): Promise<void> {
    await this.meet();
    this.#isolate(node);
    await node.restore(this.#backups.get(node) as Uint8Array);
  }

  #isolate(node: DeviceNode): void {
    for (const pair of this.#pairs) if (pair.includes(node)) this.#unlink(pair);
  }

  #link(pair: Pair): void {
    if (this.#links.has(pair)) return;
    const [one, other] = (this.#fraction() < 0.5 ? pair : pair.toReversed()) as Pair;
    const isNamed = this.seed % 4 < 2;
    this.#links.set(
      pair,
      isNamed ? [one.pullFrom(other), other.pullFrom(one)] : [connect(one.db, other.db).disconnect],
    );
  }

  #unlink(pair: Pair): void {
    for (const remove of this.#links.get(pair) ?? []) remove();
    this.#links.delete(pair);
  }

  #pick<T>(choices: readonly T[]): T {
    return choices[Math.floor(this.#fraction() * choices.length)] as T;
  }
}

it.each(SEEDS)("only devices that were not renewed expire: CONCORDAT_RETENTION_SEED=%i", async (seed) => {
  const cluster = new DeviceCluster(seed);
  onTestFinished(() => cluster.close());
  const history = new RenewalHistory(seed, cluster);
  await history.start();
  for (let step = 0; step < 20; step += 1) {
    await history.step();
    for (const { db, origin } of cluster.nodes)
      for (const uuid of history.inUse())
        expect((await db.lookup(uuid)).kind, `${origin}, step ${step}`).not.toBe("tombstone");
  }
  const mayRemain = history.inUse();
  await history.meet();
  // Concurrent renewals are conflicts, which hold an archived entry until an operator resolves them.
  const [{ db: archiver }] = cluster.nodes;
  for (const { id } of seed % 2 === 0 ? (await archiver.conflicts()).conflicts : [])
    await cluster.time.drive(archiver.resolveConflict(id, { action: "keep-winner" }));
  // A rule with an archive runs only once in a thirtieth of `keepMs`.
  await cluster.pass(KEEP_MS / 30);
  for (const { db } of cluster.nodes) {
    const live = (await db.kinds.device.query()).entries.map(({ uuid }) => uuid);
    expect(live).toEqual(expect.arrayContaining(history.inUse()));
    expect(mayRemain).toEqual(expect.arrayContaining(live));
    if (seed % 2 === 0) expect(new Set([...live, ...history.archived])).toEqual(new Set(history.renewedMs.keys()));
  }
});
