import { setImmediate as nextTurn } from "node:timers/promises";
import { type Channel, channelPair } from "@concordat/protocol";
import {
  type Clock,
  type KindReplica,
  type Kinds,
  openReplica,
  type PartnerOptions,
  type Random,
  type Replica,
  type ReplicaOptions,
  SILENT_LOG,
} from "@concordat/replica";
import { temporaryDirectory } from "../subject/temporary-directory.js";

/** A node whose replica is replaced at each restart. */
export interface Node<Db = Replica> {
  readonly origin: string;
  /** Called for each message on a connection that this node has opened, in either direction. */
  readonly onMessage: () => void;
  db: Db;
}

/** The nodes that one operation uses. */
export class Nodes {
  readonly #opened = new Map<Node, () => Promise<Replica>>();

  /** @param ports The clock and the randomness of all nodes and clients. */
  constructor(
    readonly ports: { readonly clock: Clock; readonly random: Random },
    private readonly storageIn: (directory: string) => ReplicaOptions["storage"],
    private readonly onMessage: () => void = () => undefined,
  ) {}

  async open<K extends Kinds>(
    kinds: K,
    options?: Partial<Pick<ReplicaOptions, "area" | "storage">>,
  ): Promise<Node<KindReplica<K>>> {
    const directory = temporaryDirectory("counts");
    const given = { ...this.ports, log: SILENT_LOG, ...options, kinds };
    const open = () => openReplica({ storage: this.storageIn(directory), ...given }) as Promise<KindReplica<K>>;
    const node = { origin: `repl://node-${this.#opened.size}`, onMessage: this.onMessage, db: await open() };
    this.#opened.set(node, open);
    return node;
  }

  /** Restarts all nodes, which moves their write-ahead logs into their LMDB files. */
  async restart(): Promise<void> {
    await this.close();
    for (const [node, open] of this.#opened) node.db = await open();
  }

  async close(): Promise<void> {
    for (const { db } of this.#opened.keys()) await db.close();
  }
}

export const openChannel = (from: Node, to: Node): Channel => {
  const [near, far] = channelPair({ partners: [to.origin, from.origin] });
  for (const end of [near, far]) {
    const send = end.send.bind(end);
    end.send = (parts) => {
      from.onMessage();
      return send(parts);
    };
  }
  void to.db.accept(far);
  return near;
};

export const partnerOptions = (from: Node, to: Node): PartnerOptions => ({
  origin: to.origin,
  type: "mutual-pull",
  automaticRefresh: false,
  connect: async () => openChannel(from, to),
});

/** Replaces the consumer's database with a copy of the supplier's database, and leaves the nodes disconnected. */
export const refresh = async (consumer: Node, supplier: Node): Promise<void> => {
  consumer.db.setPartners([partnerOptions(consumer, supplier)]);
  while (consumer.db.status().partners[0]?.state === "never-connected") await nextTurn();
  await consumer.db.refresh({ discardLocalChanges: true });
  consumer.db.setPartners([]);
};

/** Pulls once, and throws unless the pull has brought exactly this many entries. */
export const pullAll = async (consumer: Node, supplier: Node, entries: number): Promise<void> => {
  const outcome = await consumer.db.pullFrom(openChannel(consumer, supplier));
  if (!("entries" in outcome) || outcome.entries !== entries)
    throw new Error(`The pull did not complete: ${JSON.stringify(outcome)}`);
};
