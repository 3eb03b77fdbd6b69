import { cpSync, rmSync } from "node:fs";
import { setImmediate } from "node:timers/promises";
import { type Channel, channelPair } from "@concordat/protocol";
import { systemClock } from "@concordat/replica";
import { outcomeOf } from "@concordat/replica/internal";
import { Random } from "../fuzz/random.js";
import { editDatabase } from "../testing/damaged-files.js";
import { EmbeddedNode } from "./embedded-nodes.js";

/** The links of each topology. Names that start with `h` are full nodes, and the other nodes are sites. */
export const TOPOLOGIES = {
  hubs: ["h1 h2", "h1 s1"],
  sole: ["h1 s1", "h1 s2"],
  mesh: ["h1 h2", "h1 h3", "h2 h3", "h1 s1"],
  chain: ["h1 h2", "h1 s1", "h2 s2", "h2 s1", "h1 s2"],
} as const;

export type Topology = keyof typeof TOPOLOGIES;
export type Pair = readonly [consumer: EmbeddedNode, supplier: EmbeddedNode];

export const PURGE_AGE_MS = 3_600_000;
const PAGE_BYTES = 4_096;
const INTERRUPTED = new Error("The test has interrupted the connection.");

const ATTRIBUTES = {
  area: { index: true },
  name: { unique: true },
  price: { ordered: true },
  sales: { merge: "set" },
  sold: { merge: "counter" },
  tags: { merge: "set" },
} as const;

/** Embedded nodes on LMDB with a manual clock. Their links never connect, so the test decides who pulls from whom. */
export class ManualCluster {
  readonly nodes: readonly EmbeddedNode[];
  readonly pairs: readonly Pair[];
  readonly trace: string[] = [];
  /** The notable things that have happened. */
  readonly events = new Set<string>();
  nowMs = 1_800_000_000_000;
  #isCopying = false;

  constructor(
    topology: Topology,
    private readonly random: Random,
  ) {
    const links = TOPOLOGIES[topology].map((link) => link.split(" "));
    const ofNodes = new Random(random.below(2 ** 30));
    const ignore = (): void => undefined;
    const warn = (event: string): void => void (event === "writes_lost" && this.events.add("loss reported"));
    const options = {
      attributes: ATTRIBUTES,
      changelogMaxAgeMs: PURGE_AGE_MS,
      clock: { ...systemClock, wallMicros: () => this.nowMs * 1_000 },
      history: random.oneIn(3),
      log: { debug: ignore, info: ignore, warn, error: ignore },
      onDiscard: async () => {},
      pollIntervalMs: PURGE_AGE_MS,
      random: { bytes: (length: number) => ofNodes.bytes(length), fraction: () => 0 },
      writerBudget: false as const,
    };
    this.nodes = [...new Set(links.flat())].map((name) => {
      const site = name.startsWith("s") ? { reads: ["all", "shared", name], writes: ["shared", name] } : undefined;
      return new EmbeddedNode(name, options, site);
    });
    this.pairs = links.flatMap((link): Pair[] => {
      const [one, other] = link.map((name) => this.nodes.find((node) => node.name === name)) as unknown as Pair;
      return [
        [other, one],
        [one, other],
      ];
    });
  }

  partnersOf(node: EmbeddedNode): EmbeddedNode[] {
    return this.pairs.filter(([consumer]) => consumer === node).map(([, supplier]) => supplier);
  }

  /** Returns whether one of the two nodes is a site that follows another hub. */
  isStandby(pair: Pair): boolean {
    return pair.some(({ db, site }, at) => site && db.status().site?.follows !== pair[1 - at]?.origin);
  }

  async open(node: EmbeddedNode): Promise<void> {
    await node.open();
    for (const other of this.partnersOf(node)) {
      const connect = async (): Promise<Channel> => {
        if (!this.#isCopying) return new Promise(() => undefined);
        this.#isCopying = false;
        return dial([node, other]);
      };
      node.link(other, { connect, automaticRepair: false });
    }
    await setImmediate();
  }

  /** Pulls once, and takes a copy if the outcome asks for one. Returns the outcome, or `short` if the stream has no end. */
  async pull(pair: Pair, framesMax?: number): Promise<string> {
    const [{ db, name, site }, supplier] = pair;
    const { holes } = db.status();
    this.nowMs += 1;
    let outcome: string;
    try {
      outcome = (await outcomeOf(db.pullFrom(dial(pair, framesMax)))).kind;
      if (outcome === "refresh-required" || outcome === "domain-mismatch") {
        await setImmediate();
        this.#isCopying = true;
        outcome = (await outcomeOf(db.refresh({ from: supplier.origin, localDeletions: "keep" }))).kind;
      }
    } catch (error) {
      if (error !== INTERRUPTED && !/disk damage/.test(String(error))) throw error;
      outcome = "short";
    }
    const how = outcome === "refreshed" ? "copied" : supplier.site ? "fetched from a site" : "fetched";
    if (holes && !db.status().holes) this.events.add(`${site ? "site" : "full node"} ${how}`);
    this.trace.push(`${name} pulls from ${supplier.name}: ${outcome}${db.status().holes ? ", with holes" : ""}`);
    return outcome;
  }

  /** Damages the newest copy of `text`, or a random byte. Damage that takes the node out of service is undone. */
  async damage(node: EmbeddedNode, text: string | undefined): Promise<void> {
    const { directory } = node;
    await node.db.close();
    const intact = editDatabaseAndKeep(directory, (bytes) => harm(bytes, text, this.random));
    await this.open(node);
    const { damage, holes } = node.db.status();
    if (damage) {
      await node.db.close();
      rmSync(directory, { recursive: true });
      cpSync(intact, directory, { recursive: true });
      await this.open(node);
    }
    rmSync(intact, { recursive: true });
    if (holes) this.events.add("hole");
    this.trace.push(`${node.name} is damaged at ${text}: ${damage ? "undone" : holes?.uuids}`);
  }
}

/** Edits the database, and returns the directory of a copy from before the edit. */
const editDatabaseAndKeep = (directory: string, edit: (bytes: Buffer) => void): string => {
  const copy = `${directory} intact`;
  cpSync(directory, copy, { recursive: true });
  editDatabase(directory, edit);
  return copy;
};

const harm = (bytes: Buffer, text: string | undefined, random: Random): void => {
  const copies: number[] = [];
  for (let at = text ? bytes.indexOf(text) : -1; at >= 0; at = bytes.indexOf(text as string, at + 1)) copies.push(at);
  // The outdated versions in older pages stay readable.
  const transactionAt = (at: number): number => Number(bytes.readBigUInt64LE(at - (at % PAGE_BYTES) + 8));
  const anywhere = random.below(bytes.length);
  const at = copies.sort((one, other) => transactionAt(other) - transactionAt(one))[0] ?? anywhere;
  const length = random.pick([1, 1, 1, 512, PAGE_BYTES]);
  if (length === 1) bytes.writeUInt8(bytes.readUInt8(at) ^ (1 << random.below(8)), at);
  else bytes.set(length === PAGE_BYTES ? random.bytes(length) : new Uint8Array(length), at - (at % length));
};

const dial = ([consumer, supplier]: Pair, framesMax = Number.POSITIVE_INFINITY): Channel => {
  const [near, far] = channelPair({ partners: [supplier.origin, consumer.origin] });
  void supplier.db.accept(far);
  const receive = near.receive.bind(near);
  let frames = 0;
  near.receive = (options) => {
    frames += 1;
    return frames > framesMax ? Promise.reject(INTERRUPTED) : receive(options);
  };
  return near;
};
