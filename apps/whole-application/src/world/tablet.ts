import type { Client } from "@concordat/client";
import { openClient } from "@concordat/client";
import type { Kinds, Random } from "@concordat/replica";
import { OutboxModel } from "../model/outbox-model.js";
import { includesAreas, type Rights } from "../model/rights.js";
import type { Rows } from "../model/row.js";
import { NO_SUBSCRIPTIONS } from "../model/subscription-model.js";
import type { Write } from "../model/write.js";
import { readRows } from "./conversions.js";
import { type AllKindCalls, kindCallsOf } from "./kind-calls.js";
import type { Crash, Party } from "./party.js";
import type { RunContext } from "./run-context.js";
import type { SchemaVersion } from "./schema.js";
import { TabletDisk } from "./tablet-disk.js";
import { TabletKeys } from "./tablet-keys.js";
import { type RequestWatcher, TabletNetwork } from "./tablet-network.js";
import type { TestClock } from "./test-clock.js";
import type { TestNode } from "./test-node.js";

/** A file cache of this size holds at most a few files. */
const SMALL_CACHE_BYTES = 1_000;

export interface TabletOptions {
  readonly user: string;
  readonly rights: Rights;
  readonly server: TestNode;
  /** The storage of a device that another user works on too. */
  readonly disk?: TabletDisk | undefined;
  /** Creates the checks of the tablet's requests. */
  readonly watcherOf: (tablet: Tablet) => RequestWatcher;
}

/** A device with a client, and what its user has seen and done. */
export class Tablet implements Party {
  readonly name: string;
  readonly role = "tablet";
  readonly clock: TestClock;
  readonly network: TabletNetwork;
  readonly disk: TabletDisk;
  readonly outbox = new OutboxModel();
  rights: Rights;
  subscriptions = NO_SUBSCRIPTIONS;
  schemaVersion: SchemaVersion = 1;
  autoSync = false;
  fileCacheBytesMax: number | undefined;
  /** Whether the tablet has roamed, or has polled a node that was then restored. Its node may be behind it. */
  hasChangedServer = false;
  /** Whether the last sync has succeeded, with the current server, rights and subscriptions. */
  isUpToDate = false;
  /** The server's token after the last sync. A site no longer covers that token after a copy from a lagging hub. */
  serverToken = "";
  /** The markers that the user has overwritten, removed or deleted after seeing them. */
  readonly replacedMarkers = new Set<string>();
  /** The rows that the user has deleted, as they were before each deleting transaction. */
  readonly deletedRows: Rows[number][] = [];
  /** The targets of the deletions that have removed each of those rows, by the row's UUID. */
  readonly deletionTargets = new Map<string, readonly string[]>();
  /** The entries of retried transactions, which the client may have rearranged. */
  readonly retriedUuids = new Set<string>();
  /** The children to which the user has given another parent. */
  readonly reparentedUuids = new Set<string>();
  /** The markers of the user's payments, each of which depends on its order being open. */
  readonly payments = new Set<string>();
  /** The rejections that have had a cause, each as a code and the UUID of an entry of the transaction. */
  readonly expectedRejections = new Set<string>();
  /** The IDs of the rejected items whose cause has been checked. */
  readonly reviewedRejections = new Set<string>();
  /** When the client last began to use a new ID, with which it cannot resend its earlier transactions. */
  renewedAtMs = 0;
  /** The entry with which the user has opened a form. */
  form: Rows[number] | undefined;
  /** The tab in which the user works. */
  db!: Client<Kinds>;
  /** A second tab on the same storage. */
  otherTab: Client<Kinds> | undefined;
  readonly #random: Random;
  readonly #keys: TabletKeys;
  #cached: { readonly db: unknown; readonly revision: number; readonly rows: Rows } | undefined;

  constructor(
    private readonly run: RunContext,
    { disk = new TabletDisk(), rights, server, user, watcherOf }: TabletOptions,
  ) {
    this.name = user;
    this.rights = rights;
    this.disk = disk;
    this.#keys = new TabletKeys(run, user);
    this.fileCacheBytesMax = run.has("smallCache") ? SMALL_CACHE_BYTES : undefined;
    ({ clock: this.clock, random: this.#random } = run.createPorts(user));
    this.network = new TabletNetwork(server, user, watcherOf(this), (error) => run.errors.push(error));
  }

  get kinds(): AllKindCalls {
    return kindCallsOf(this.db);
  }

  get server(): TestNode {
    return this.network.server;
  }

  /** The time by which kept transactions expire. */
  get expiryTimeMs(): number {
    return this.server.clock.nowMs;
  }

  get isAtWrongSite(): boolean {
    return !includesAreas(this.server.rights, this.rights);
  }

  /** Sends the next requests to another node. */
  roamTo(node: TestNode): void {
    if (node === this.server) return;
    this.server.endLongPolls();
    this.hasChangedServer = true;
    this.network.server = node;
    this.isUpToDate = false;
  }

  /** Records that a transaction has been rejected for a cause that the model has confirmed. */
  expectRejection(code: string, writes: readonly Write[]): void {
    for (const { uuid } of writes) this.expectedRejections.add(`${code} ${uuid}`);
    this.outbox.reject(writes);
  }

  async open(): Promise<void> {
    const options = {
      url: "http://localhost/sync",
      user: this.name,
      kinds: this.run.kindsOf(this.schemaVersion) as Kinds,
      ...this.#keys.optionsFor(this.disk.mount()),
      fetch: this.network.fetch,
      autoSync: this.autoSync,
      fileCacheBytesMax: this.fileCacheBytesMax,
      ports: { clock: this.clock, random: this.#random },
    };
    this.db = await openClient(options);
    await this.#keys.checkStores();
    if (this.run.has("tabs") && !this.autoSync) this.otherTab = await openClient(options);
  }

  async close(): Promise<void> {
    await Promise.all([this.db.close(), this.otherTab?.close()]);
  }

  async rows(): Promise<Rows> {
    const { db } = this;
    const { revision } = this.disk;
    // A client with `autoSync` can show a change some time after it has stored it.
    if (this.#cached?.revision === revision && this.#cached.db === db && !this.autoSync) return this.#cached.rows;
    const rows = await readRows(this.kinds);
    this.#cached = { db, revision, rows };
    return rows;
  }

  async transact(work: (kinds: AllKindCalls) => Promise<void>): Promise<undefined> {
    await this.db.transact((transaction) => work(kindCallsOf(transaction)));
  }

  async countUnsent(): Promise<number> {
    return this.db.status().unsent;
  }

  planCrash(crash: Crash): void {
    this.disk.crash = crash;
  }

  async recover(): Promise<boolean> {
    this.disk.crash = undefined;
    if (!this.disk.hasCrashed) return false;
    this.run.log(() => `  the page of ${this.name} is killed during a write, and reloads`);
    this.run.events.add("crashes of a tablet");
    await this.close();
    await this.open();
    return true;
  }
}
