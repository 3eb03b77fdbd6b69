import { Mutex } from "@concordat/replica/portable";
import type { PostgresServer } from "@concordat/storage-postgres/testing";
import type { ApiWriter } from "./api-writer.js";
import type { BackOffice } from "./back-office.js";
import type { ChainNode } from "./chain-node.js";
import type { Installation } from "./installation.js";
import type { Issuer } from "./issuer.js";
import { Ledger, type Row } from "./ledger.js";
import { Network } from "./network.js";
import type { Seller } from "./seller.js";
import type { Tablet } from "./tablet.js";
import type { Timeline } from "./timeline.js";

/** A backup that was made under load, with its node's entries from just before and just after. */
export interface Backup {
  readonly name: string;
  readonly node: ChainNode;
  readonly before: readonly Row[];
  readonly after: readonly Row[];
}

export const LMDB_HUB = "hub-lmdb";
export const POSTGRES_HUB = "hub-postgres";
export const DAEMON_SHOP = "shop-7";
export const EMBEDDED_SHOP = "shop-8";
export const HUBS = [LMDB_HUB, POSTGRES_HUB];
export const SHOPS = [DAEMON_SHOP, EMBEDDED_SHOP];

/** The parts of one run. `openChain` starts the nodes and the sellers. */
export class Chain {
  readonly ledger = new Ledger();
  readonly network = new Network();
  readonly nodes: ChainNode[] = [];
  readonly closedShops = new Set<ChainNode>();
  /** The nodes that have lost confirmed sales in a procedure. Their tablets resend those sales. */
  readonly restoredNodes = new Set<ChainNode>();
  readonly tablets: Tablet[] = [];
  readonly writers: ApiWriter[] = [];
  readonly backups: Backup[] = [];
  /** Only a drill has a bridge, and therefore a back office. */
  backOffice: BackOffice | undefined;
  readonly #locks = new Map<string, Mutex>();
  readonly #operated = new Set<string>();

  constructor(
    readonly directory: string,
    readonly timeline: Timeline,
    readonly current: Installation,
    readonly postgres: PostgresServer,
    readonly issuer: Issuer,
  ) {}

  get openNodes(): ChainNode[] {
    return this.nodes.filter((node) => !this.closedShops.has(node));
  }

  get hubs(): ChainNode[] {
    return HUBS.map((name) => this.node(name));
  }

  get sellers(): Seller[] {
    return [...this.tablets, ...this.writers, ...(this.backOffice ? [this.backOffice] : [])];
  }

  node(name: string): ChainNode {
    return this.nodes.find((node) => node.name === name) as ChainNode;
  }

  tabletsAt(node: ChainNode): Tablet[] {
    return this.tablets.filter(({ settings }) => settings.home === node);
  }

  writerAt(node: ChainNode): ApiWriter {
    return this.writers.find(({ settings }) => settings.home === node) as ApiWriter;
  }

  /** Runs `work` while nothing else operates on the named node or service. Faults elsewhere continue. */
  operate<T>(name: string, work: () => Promise<T>): Promise<T> {
    const lock = this.#locks.get(name) ?? new Mutex();
    this.#locks.set(name, lock);
    return lock.run(() => {
      this.#operated.add(name);
      return work().finally(() => this.#operated.delete(name));
    });
  }

  isOperatedOn(name: string): boolean {
    return this.#operated.has(name);
  }

  /** Ends all processes and connections, and leaves their files in place. */
  async close(): Promise<void> {
    this.timeline.end();
    await Promise.all(this.nodes.map((node) => node.stop("SIGKILL")));
    await Promise.all([this.network.close(), this.issuer.stop(), ...this.tablets.map((tablet) => tablet.close())]);
    await this.postgres.crash();
  }
}
