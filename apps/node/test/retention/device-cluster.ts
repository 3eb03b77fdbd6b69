import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import * as protocol from "@concordat/protocol";
import * as replica from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { seededFraction } from "./seeds.js";
import { DAY_MS, VirtualTime } from "./virtual-time.js";

export const KEEP_MS = 2 * DAY_MS;

export const kinds = replica.defineKinds({ device: { seen: { type: "date", ordered: true } } });

/** A node that deletes each device two days after it was last seen, unless its `rule` is `undefined`. */
export class DeviceNode {
  db!: replica.KindReplica<typeof kinds>;
  rule: replica.RetentionRule | undefined = { by: "seen", keepMs: KEEP_MS };
  readonly storage = memoryStorage();
  readonly clock: ReturnType<VirtualTime["clock"]>;

  constructor(
    readonly origin: string,
    private readonly cluster: DeviceCluster,
  ) {
    this.clock = cluster.time.clock();
  }

  /** Starts or restarts the node, without any links. */
  async start(): Promise<void> {
    const { clock, rule, storage } = this;
    const { random, time } = this.cluster;
    if (this.db) await time.drive(this.db.close());
    const retention = rule ? { device: rule } : {};
    this.db = await time.drive(replica.openReplica({ storage, clock, kinds, random, retention }));
  }

  /** Fills the empty storage with recorded rows, each a key and a value in base64. */
  async load(rows: readonly (readonly [string, string])[]): Promise<void> {
    await this.storage.open();
    const store = await this.storage.openStore("recorded");
    const operations = rows.map(([key, value]) => ({
      key: Buffer.from(key, "base64"),
      value: Buffer.from(value, "base64"),
    }));
    await store.commit({ operations });
    await this.storage.makeCurrent("recorded");
    await this.storage.close();
  }

  /** Adds `other` as a partner under its origin, and returns a function that removes it. */
  pullFrom(other: DeviceNode, options: Partial<replica.PartnerOptions> = {}): () => void {
    const connect = async (): Promise<protocol.Channel> => {
      const [near, far] = protocol.channelPair({ partners: [other.origin, this.origin] });
      void other.db.accept(far);
      return near;
    };
    const automaticRefresh = other.origin < this.origin;
    return this.db.addPartner({ origin: other.origin, type: "mutual-pull", automaticRefresh, connect, ...options });
  }

  addDevice(): Promise<replica.Uuid> {
    const { time } = this.cluster;
    return time.drive(this.db.kinds.device.create({ seen: new Date(time.nowMs) }));
  }

  backup(): Promise<Uint8Array> {
    return this.cluster.time.drive(buffer(Readable.from(this.db.backup())));
  }

  async restore(bytes: Uint8Array): Promise<void> {
    await this.cluster.time.drive(this.db.restore({ backup: Readable.from([bytes]), discardLocalChanges: true }));
  }
}

/** Three full nodes in virtual time. */
export class DeviceCluster {
  readonly time = new VirtualTime();
  readonly random: replica.Random;
  readonly nodes = ["a", "b", "c"].map((name) => new DeviceNode(`repl://${name}`, this)) as [
    DeviceNode,
    DeviceNode,
    DeviceNode,
  ];

  constructor(seed: number) {
    const fraction = seededFraction(-seed);
    this.random = { fraction, bytes: (length) => Uint8Array.from({ length }, () => fraction() * 256) };
  }

  /** Lets `ms` pass, and then enough time for the links to pull and for the rules to run. */
  pass(ms = 0): Promise<void> {
    return this.time.pass(ms, 1_100, 31_000, 1_100, 31_000, 1_100, 1_100);
  }

  async close(): Promise<void> {
    await this.time.drive(Promise.all(this.nodes.map(({ db }) => db?.close())));
  }
}
