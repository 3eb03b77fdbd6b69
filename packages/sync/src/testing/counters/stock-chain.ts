import type { Client } from "@concordat/client";
import { channelPair } from "@concordat/protocol";
import { defineKinds, type KindReplica } from "@concordat/replica";
import { outcomeOf } from "@concordat/replica/internal";
import type { Row, Storage } from "@concordat/storage";
import { type Board, Device, SyncWorld, type TestNode } from "../sync-world.js";

const area = { type: "string", index: true, fixed: true } as const;

const tally = { type: "integer" } as const;

/**
 * Each transaction that changes the stock also creates a voucher, which shows where that transaction has arrived.
 * A till's count writes its difference to that till's tally instead, because a node rejects an equal count that
 * creates an entry.
 */
const STOCK_KINDS = defineKinds({
  stock: { area, quantity: { merge: "counter", ordered: true }, firstTally: tally, secondTally: tally },
  voucher: { area },
});

export type StockKinds = typeof STOCK_KINDS;

export const AREA = "north";

export const databaseOf = (node: TestNode): KindReplica<StockKinds> => node.db as unknown as KindReplica<StockKinds>;

export interface Till {
  readonly device: Device;
  readonly client: Client<StockKinds>;
}

/** The rows of a stopped node's database, with the name of their store. */
export interface Disk {
  readonly name: string;
  readonly rows: readonly Row[];
}

/** Two full nodes and a site of the first, which replicate only when they are told to. */
export class StockChain {
  /** For each consumer and supplier, how many commits the supplier had made at the last pull. */
  readonly #pulledAt = new Map<string, number>();

  private constructor(
    readonly world: SyncWorld,
    readonly hub: TestNode,
    readonly others: readonly TestNode[],
  ) {}

  static async open(history: boolean): Promise<StockChain> {
    const world = new SyncWorld({ replica: { kinds: STOCK_KINDS, area: "area", history } });
    const hub = await world.addNode();
    const others = [await world.addNode(), await world.addNode({ site: { reads: [AREA], writes: [AREA] } })];
    world.grant("cashier", [AREA], { kinds: Object.keys(STOCK_KINDS) as (keyof Board)[] });
    return new StockChain(world, hub, others);
  }

  async openTill(node: TestNode): Promise<Till> {
    const device = new Device(this.world, "cashier", node);
    const client = await device.openTab({ kinds: STOCK_KINDS });
    await client.sync();
    return { device, client };
  }

  /** Pulls unless the supplier is unchanged, and takes a new copy if the supplier asks for that. */
  async pull(to: TestNode, from: TestNode): Promise<void> {
    const pair = `${to.origin} ${from.origin}`;
    if (this.#pulledAt.get(pair) === from.commits) return;
    const [near, far] = channelPair({ partners: [from.origin, to.origin] });
    const accepted = from.db.accept(far);
    const { kind } = await outcomeOf(to.db.pullFrom(near));
    await accepted;
    if (kind === "refresh-required") await this.world.copy(to, from);
    else if (kind === "applied" || kind === "up-to-date") this.#pulledAt.set(pair, from.commits);
  }

  /** Brings every change to every node. */
  async meet(): Promise<void> {
    for (const node of this.others) {
      await this.pull(node, this.hub);
      await this.pull(this.hub, node);
    }
    for (const node of this.others) await this.pull(node, this.hub);
  }

  /** Restarts a node under a new writer UUID, and returns its disk. With `earlier`, the disk is rolled back first. */
  async boot(node: TestNode, earlier?: Disk): Promise<Disk> {
    this.#pulledAt.clear();
    await node.db.close();
    const disk = await exchangeDisk(node.storage, earlier);
    node.storage.marker?.write("");
    await node.start(STOCK_KINDS);
    return disk;
  }
}

const exchangeDisk = async (storage: Storage, earlier: Disk | undefined): Promise<Disk> => {
  const current = (await storage.open()) as string;
  const name = earlier?.name ?? current;
  const store = await storage.openStore(name);
  const snapshot = await store.snapshot();
  const { rows } = await snapshot.scan({ from: new Uint8Array(0) }, { rowsMax: 1e6, bytesMax: 1e9 });
  await snapshot.close();
  if (earlier) {
    await store.commit({ operations: [...rows.map(({ key }) => ({ key, value: undefined })), ...earlier.rows] });
    await storage.makeCurrent(name);
  }
  await storage.close();
  return earlier ?? { name, rows };
};
