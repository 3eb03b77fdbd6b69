import { cpSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { channelPair } from "@concordat/protocol";
import type { PartnerOptions, Replica, ReplicaOptions, SiteOptions, Transaction, Uuid } from "@concordat/replica";
import * as replica from "@concordat/replica";
import { skipJudging } from "@concordat/replica/internal";
import type { Storage } from "@concordat/storage";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { expect, onTestFinished } from "vitest";
import { damageMetadata, flipBitIn } from "../testing/damaged-files.js";
import { eventually } from "../testing/eventually.js";

export const SHOP: SiteOptions = { reads: ["north"], writes: ["north"] };
export const DAY_MS = 86_400_000;
export const CORRUPT = { code: "database_corrupt" };

/** An embedded replica in a temporary directory, which replicates only when the test connects it. */
export class EmbeddedNode {
  db!: Replica;
  aheadMs = 0;
  /** The release that opens the replica the next time. */
  library = { openReplica: replica.openReplica, lmdbStorage };
  /** Wraps the storage the next time the replica is opened. */
  wrap = (storage: Storage): Storage => storage;
  readonly directory = mkdtempSync(join(tmpdir(), "concordat-test-"));
  readonly origin: string;

  constructor(
    readonly name: string,
    readonly options: Partial<ReplicaOptions> = {},
    /** Set if the node is a site. */
    readonly site?: SiteOptions,
  ) {
    this.origin = `repl://${name}`;
    onTestFinished(async () => {
      await this.db?.close();
      rmSync(this.directory, { recursive: true });
    });
  }

  async open(): Promise<this> {
    await this.db?.close();
    this.db = (await this.library.openReplica({
      storage: this.wrap(this.library.lmdbStorage(this.directory)),
      attributes: { sold: { merge: "counter" } },
      clock: { ...replica.systemClock, wallMicros: () => (Date.now() + this.aheadMs) * 1_000 },
      pollIntervalMs: 50,
      ...this.options,
    })) as Replica;
    return this;
  }

  /** Closes the replica, applies `harm` to its directory, and opens it again. */
  async damage(harm: (directory: string) => void): Promise<void> {
    await this.db.close();
    harm(this.directory);
    await this.open();
  }

  /** Restarts the replica with one flipped bit in every row that contains `text`. */
  spoil(text: string): Promise<void> {
    return this.damage((directory) => flipBitIn(directory, text));
  }

  /** Like `spoil`, but also damages the metadata, so that the replica is out of service until it has been repaired. */
  disable(text: string): Promise<void> {
    return this.damage((directory) => {
      flipBitIn(directory, text);
      damageMetadata(directory);
    });
  }

  get isRepaired(): boolean {
    const { damage, holes } = this.db.status();
    return damage === undefined && holes === undefined;
  }

  /** Returns an unopened node with a copy of this closed node's files. */
  copy(): EmbeddedNode {
    const copy = new EmbeddedNode(this.name, this.options, this.site);
    cpSync(this.directory, copy.directory, { recursive: true });
    return copy;
  }

  /** Creates entries with the names `label-0.`, `label-1.` and so on, each in its own transaction. */
  fill(label: string, count = 20): Promise<Uuid[]> {
    return Promise.all(
      Array.from({ length: count }, (_, at) => this.db.create({ area: "north", name: `${label}-${at}.` })),
    );
  }

  /** Adds `other` as a partner, and returns the function that removes it. */
  link(other: EmbeddedNode, options: Partial<PartnerOptions> = {}): () => void {
    const connect = async () => {
      const [near, far] = channelPair({ partners: [other.origin, this.origin] });
      void other.db.accept(far);
      return near;
    };
    return this.db.addPartner({
      origin: other.origin,
      type: "mutual-pull",
      automaticRefresh: false,
      site: other.site,
      connect,
      ...options,
    });
  }

  async entries(): Promise<unknown[]> {
    return (await this.db.query({})).entries.map(({ attributes, uuid }) => ({ uuid, attributes }));
  }
}

export const until = (isDone: () => unknown): Promise<unknown> => eventually(isDone, Boolean, 30_000);

/** Replicates in both directions until each node has the other's changes. `node` may refresh from `hub`. */
export const meet = async (node: EmbeddedNode, hub: EmbeddedNode): Promise<void> => {
  const ends = [hub.link(node), node.link(hub, { automaticRefresh: true })];
  const linksOf = () => [node, hub].flatMap(({ db }) => db.status().partners);
  await eventually(linksOf, (links) => links.every(({ state }) => state === "in-sync"), 30_000);
  expect(await node.db.waitUntilSent({ timeoutMs: 30_000 })).toEqual({ kind: "sent" });
  for (const end of ends) end();
};

export const expectSameEntries = async (first: EmbeddedNode, ...others: EmbeddedNode[]): Promise<void> => {
  for (const node of [first, ...others]) {
    expect(await node.entries(), node.name).toEqual(await first.entries());
    expect((await node.db.verify()).problems, node.name).toEqual([]);
  }
};

export const collect = async <T>(items: AsyncIterable<T>): Promise<T[]> => {
  const all: T[] = [];
  for await (const item of items) all.push(item);
  return all;
};

/** Moves an entry without a kind although the cluster has sites, as a device's queued write can. */
export const move = (transaction: Transaction, uuid: Uuid, area: string): Promise<unknown> => {
  skipJudging(transaction);
  return transaction.modify(uuid, { area });
};
