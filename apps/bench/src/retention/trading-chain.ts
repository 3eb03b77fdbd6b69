import { parquetArchive } from "@concordat/archive";
import { channelPair } from "@concordat/protocol";
import { defineKinds, type KindReplica, openReplica, type ReplicaOptions, systemClock } from "@concordat/replica";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { temporaryDirectory } from "../subject/temporary-directory.js";

const DAY_MS = 86_400_000;
export const KEEP_DAYS = 30;

const kinds = defineKinds({
  order: {
    area: { type: "string", index: true },
    number: { type: "integer", uniqueWith: ["area"] },
    product: { type: "string" },
    status: { type: "string" },
    placedAt: { type: "date", ordered: true },
    quantity: { type: "integer" },
    cents: { type: "integer" },
    note: { type: "string" },
  },
});

const PRODUCTS = Array.from({ length: 1_000 }, () => crypto.randomUUID());

interface ChainNode {
  readonly name: string;
  readonly directory: string;
  readonly db: KindReplica<typeof kinds>;
}

/** A hub that archives orders, and its sites. They use LMDB, and share a real clock that can skip days. */
export class TradingChain {
  readonly archive = temporaryDirectory("archive");
  readonly sites: ChainNode[] = [];
  hub!: ChainNode;
  #skippedMs = 0;
  #orders = 0;

  async start(siteCount: number): Promise<void> {
    const rule = { by: "placedAt", keepMs: KEEP_DAYS * DAY_MS, archive: parquetArchive(this.archive) };
    this.hub = await this.#open("hub", { history: true, retention: { order: rule } });
    await this.hub.db.create({ area: "all" });
    while (this.sites.length < siteCount) this.sites.push(await this.#open(`shop-${this.sites.length}`));
  }

  /** Skips days. The nodes are disconnected meanwhile, so that no connection times out. */
  async skipDays(days: number): Promise<void> {
    for (const { db } of [this.hub, ...this.sites]) db.setPartners([]);
    this.#skippedMs += days * DAY_MS;
    for (const site of this.sites) {
      this.hub.db.addPartner({ ...link(this.hub, site), site: { reads: ["all", site.name], writes: [site.name] } });
      site.db.addPartner({ ...link(site, this.hub), automaticRefresh: true });
    }
    await this.sync();
  }

  async sync(): Promise<void> {
    for (const { db } of this.sites) {
      db.pullNow();
      await db.waitFor(this.hub.db.token(), { timeoutMs: 120_000 });
      await db.waitUntilSent();
    }
  }

  /** Writes orders concurrently, each in its own transaction. */
  async sell({ db, name }: ChainNode, count: number): Promise<void> {
    const upTo = (limit: number): number => Math.floor(Math.random() * limit);
    const sales = Array.from({ length: count }, () => {
      this.#orders += 1;
      return db.kinds.order.create({
        area: name,
        number: this.#orders,
        product: PRODUCTS[upTo(PRODUCTS.length)],
        status: "paid",
        placedAt: new Date(Date.now() + this.#skippedMs - upTo(DAY_MS / 2)),
        quantity: 1 + upTo(5),
        cents: upTo(20_000),
        note: `Sold at till ${upTo(8)}, receipt ${upTo(1_000_000)}`,
      });
    });
    await Promise.all(sales);
  }

  async close(): Promise<void> {
    await Promise.all([this.hub, ...this.sites].map(({ db }) => db.close()));
  }

  async #open(name: string, options: Pick<ReplicaOptions, "history" | "retention"> = {}): Promise<ChainNode> {
    const directory = temporaryDirectory(name);
    const clock = {
      sleep: systemClock.sleep,
      wallMicros: () => systemClock.wallMicros() + this.#skippedMs * 1_000,
      monotonicMs: () => systemClock.monotonicMs() + this.#skippedMs,
    };
    const db = await openReplica({ storage: lmdbStorage(directory), kinds, area: "area", clock, ...options });
    return { name, directory, db };
  }
}

const link = (from: ChainNode, to: ChainNode) => ({
  origin: `repl://${to.name}`,
  type: "mutual-pull" as const,
  automaticRefresh: false,
  connect: async () => {
    const [near, far] = channelPair({ partners: [`repl://${to.name}`, `repl://${from.name}`] });
    void to.db.accept(far);
    return near;
  },
});
