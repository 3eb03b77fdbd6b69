import { type Client, memoryClientStorage, openClient } from "@concordat/client";
import { type Channel, channelPair, ProtocolError } from "@concordat/protocol";
import * as replica from "@concordat/replica";
import { memoryStorage, type Storage } from "@concordat/storage";
import { createSync } from "@concordat/sync";
import { seededFraction } from "./seeds.js";
import { DAY_MS, VirtualTime } from "./virtual-time.js";

export const KEEP_MS = 10 * DAY_MS;

const COMMON = {
  area: { type: "string", index: true },
  tags: { type: "string", merge: "set" },
  note: { type: "string" },
} as const;

const kinds = replica.defineKinds({
  order: { ...COMMON, at: { type: "date", ordered: true } },
  line: { ...COMMON, order: { reference: "order", belongs: "cascade" } },
  refund: { ...COMMON, order: { reference: "order" } },
});

/** The hub that each node is linked to. A link is named after the node. */
const LINKS = { "hub-2": "hub-1", "full-3": "hub-1", "shop-1": "hub-1", "shop-2": "hub-2" } as const;

export const NODE_NAMES = ["hub-1", "hub-2", "full-3", "shop-1", "shop-2"] as const;
export type NodeName = (typeof NODE_NAMES)[number];

export interface ClusterNode {
  readonly db: replica.KindReplica<typeof kinds>;
  readonly clock: ReturnType<VirtualTime["clock"]>;
  readonly storage: Storage;
}

/**
 * Two hubs, two sites, a third full node and a client. Both hubs have a rule for the same archive, which `hub-1` owns.
 */
export class ArchivingCluster {
  readonly time = new VirtualTime();
  readonly nodes = {} as Record<NodeName, ClusterNode>;
  readonly archived: (replica.ArchiveRow & { readonly archivedMs: number })[] = [];
  readonly discarded: unknown[] = [];
  client!: Client<typeof kinds>;
  /** Runs once, between the next write to the archive and the deletions. */
  afterArchiving: ((rows: readonly replica.ArchiveRow[]) => Promise<unknown>) | undefined;
  readonly #random: replica.Random;
  readonly #partitioned = new Set<string>();
  readonly #channels = new Map<string, Channel[]>();
  #owner: string | undefined;

  constructor(seed: number) {
    const fraction = seededFraction(-seed);
    this.#random = { fraction, bytes: (length) => Uint8Array.from({ length }, () => fraction() * 256) };
  }

  async start(): Promise<void> {
    for (const name of NODE_NAMES) {
      await this.#open(name);
      if (name === "hub-1") await this.time.drive(this.nodes[name].db.create({ area: "all" }));
      await this.reconnect(name);
    }
    const { db, clock } = this.nodes["hub-2"];
    const rights = { user: "ann", reads: ["shop-1"], writes: ["shop-1"], kinds: ["order", "line", "refund"] as const };
    const sync = createSync(db, { rightsOf: () => rights, replicationTimeoutMs: 0, clock });
    this.client = await openClient({
      url: "http://localhost/sync",
      user: "ann",
      kinds,
      storage: memoryClientStorage(),
      fetch: async (url, init) => sync(new Request(url, init)),
      autoSync: false,
      ports: { clock: this.time.clock(), random: this.#random },
    });
  }

  async restart(name: NodeName): Promise<void> {
    await this.time.drive(this.nodes[name].db.close());
    await this.#open(name);
  }

  partition(link: NodeName): void {
    this.#partitioned.add(link);
    for (const channel of this.#channels.get(link)?.splice(0) ?? []) void channel.close();
  }

  async reconnect(...links: readonly NodeName[]): Promise<void> {
    for (const link of links) this.#partitioned.delete(link);
    for (const { db } of Object.values(this.nodes)) db.pullNow();
    await this.time.pass(0, 1_100, 1_100);
  }

  /** Returns the rows that remain after duplicates have been removed, as in the archive's views. */
  archiveView(): replica.ArchiveRow[] {
    const inOrder = this.archived.toSorted((left, right) => left.changedAt.ts - right.changedAt.ts);
    return [...new Map(inOrder.map((row) => [`${row.uuid} ${row.date.getTime()}`, row])).values()];
  }

  async close(): Promise<void> {
    await this.time.drive(
      Promise.all([this.client?.close(), ...Object.values(this.nodes).map(({ db }) => db.close())]),
    );
  }

  async #open(name: NodeName): Promise<void> {
    const { clock = this.time.clock(), storage = memoryStorage() } = this.nodes[name] ?? {};
    const opening = replica.openReplica({
      storage,
      clock,
      kinds,
      area: "area",
      random: this.#random,
      partners: this.#partnersOf(name),
      onDiscard: async (entries) => {
        for await (const entry of entries) this.discarded.push(entry);
      },
      ...(name === "hub-1" && { history: true }),
      ...(name.startsWith("hub") && { retention: { order: { by: "at", keepMs: KEEP_MS, archive: this.#archive() } } }),
    });
    this.nodes[name] = { db: await this.time.drive(opening), clock, storage };
  }

  #archive(): replica.Archive {
    const archive = async (rows: readonly replica.ArchiveRow[]): Promise<void> => {
      this.archived.push(...rows.map((row) => ({ ...row, archivedMs: this.time.nowMs })));
      const { afterArchiving } = this;
      this.afterArchiving = undefined;
      await afterArchiving?.(rows);
    };
    const write = async (owner: string): Promise<void> => {
      this.#owner = owner;
    };
    const marker = { location: "archive", node: undefined, read: async () => this.#owner, write };
    return Object.assign(archive, { marker });
  }

  #partnersOf(name: NodeName): replica.PartnerOptions[] {
    const links = (Object.entries(LINKS) as [NodeName, NodeName][]).filter((ends) => ends.includes(name));
    return links.map(([link, hub]) => {
      const other = name === hub ? link : hub;
      return {
        origin: `repl://${other}`,
        type: "mutual-pull",
        automaticRefresh: other === hub,
        ...(other.startsWith("shop") && { site: { reads: ["all", other], writes: [other] } }),
        connect: async () => this.#connect(link, name, other),
      };
    });
  }

  #connect(link: NodeName, from: NodeName, to: NodeName): Channel {
    if (this.#partitioned.has(link) || !this.nodes[to])
      throw new ProtocolError("connection_lost", "The link is down.", { blame: "network", retryable: true });
    const pair = channelPair({ partners: [`repl://${to}`, `repl://${from}`] });
    this.#channels.set(link, [...(this.#channels.get(link) ?? []), ...pair]);
    void this.nodes[to].db.accept(pair[1]);
    return pair[0];
  }
}
