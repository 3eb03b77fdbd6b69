import { join } from "node:path";
import { setTimeout as wait } from "node:timers/promises";
import { enrolSites } from "@concordat/cluster/testing";
import type { Uuid } from "@concordat/crdt";
import { freePort } from "../../../node/test/testing/free-port.js";
import { sized } from "../sized.js";
import { type Remote, startSubject } from "../subject/start-subject.js";
import type { Subjects } from "../subject/subject-process.js";
import { temporaryDirectory } from "../subject/temporary-directory.js";
import { standingBytes } from "./traffic.js";

/** The number of processes that run the sites. A single process could not complete a thousand handshakes in time. */
const PROCESSES = sized(4, 1);
const STARTS_AT_ONCE = 32;
const TIMED_SALES = sized(100, 2);

/** Drives one hub and its sites, which run in other processes. */
export class Fleet {
  readonly names: string[] = [];
  hub = startSubject("hub");
  readonly #processes = Array.from({ length: PROCESSES }, () => startSubject("shops"));
  readonly #directory = temporaryDirectory("fleet");
  #origin = "";
  #product = "" as Uuid;
  #price = 0;
  #sales = 0;

  static async start(formerWriters: number): Promise<Fleet> {
    const fleet = new Fleet();
    fleet.#origin = `repl://127.0.0.1:${await freePort()}`;
    await fleet.hub.open(fleet.#directoryOf("hub"), fleet.#origin);
    fleet.#product = await fleet.hub.seed(formerWriters);
    return fleet;
  }

  /** Adds sites until there are `count` of them. Skips the individual invitations to save time. */
  async growTo(count: number): Promise<void> {
    const added = Array.from({ length: count - this.names.length }, () => this.#nextName());
    const sites = added.map((name) => ({ name, directory: this.#directoryOf(name) }));
    await this.#restartHub(() => enrolSites(this.#directoryOf("hub"), sites));
    const work = async (): Promise<void> => {
      for (let site = sites.shift(); site !== undefined; site = sites.shift())
        await this.#processOf(site.name).startShop(site.name, site.directory);
    };
    await Promise.all(Array.from({ length: STARTS_AT_ONCE }, work));
    await this.#untilInSync();
  }

  /** Invites one more site, and lets it join. */
  async joinOne(): Promise<void> {
    const name = this.#nextName();
    await this.#processOf(name).startShop(name, this.#directoryOf(name), await this.hub.invite(name));
  }

  /**
   * Kills the hub and restarts it. The hub is limited to `share` of one CPU core until it is in sync with all sites.
   */
  async restart(share: number): Promise<void> {
    await this.#restartHub(async () => undefined);
    await this.hub.limitProcessor(share);
    await this.changePrice();
    await this.#untilInSync();
    await this.hub.limitProcessor(1);
  }

  /** Creates an order in each of the named shops, and resolves when all the orders have reached the hub. */
  async sell(names: readonly string[]): Promise<void> {
    await Promise.all(this.#processes.map((one) => one.sell(names.filter((name) => this.#processOf(name) === one))));
  }

  /** Creates an order in every shop, and resolves when the traffic has subsided. */
  async sellEverywhere(): Promise<void> {
    await this.sell(this.names);
    await this.calm();
  }

  /** Lets the shops sell in turn, and returns the hub's CPU time per sale in milliseconds. */
  async timeSales(): Promise<number> {
    const before = await this.hub.sample();
    for (const end = this.#sales + TIMED_SALES; this.#sales < end; this.#sales += 1) {
      const name = this.names[this.#sales % this.names.length] as string;
      await this.#processOf(name).sell([name]);
    }
    return ((await this.hub.sample()).processorMs - before.processorMs) / TIMED_SALES;
  }

  /** Advances the named shops' version vectors to `token`. An idle site receives such an update every four hours. */
  async catchUp(names: readonly string[], token: string): Promise<void> {
    await Promise.all(names.map((name) => this.#processOf(name).waitFor(name, token)));
  }

  /** Changes an entry that every site reads, and resolves when all sites have the change. */
  async changePrice(): Promise<void> {
    this.#price += 1;
    await this.hub.setPrice(this.#product, this.#price);
    await Promise.all(this.#processes.map((one) => one.showPrice(this.#product, this.#price)));
  }

  /** Resolves when the hub sends little more than heartbeats, which are 28 to 150 bytes long. */
  async calm(): Promise<void> {
    for (;;) {
      const before = await this.hub.sample();
      await wait(1_500);
      if (standingBytes(before, await this.hub.sample()).sent < 200 + 60 * this.names.length) return;
    }
  }

  async #restartHub(meanwhile: () => Promise<void>): Promise<void> {
    // The call always rejects, because the process exits before it replies.
    await this.hub.crash().catch(() => undefined);
    await meanwhile();
    this.hub = startSubject("hub");
    await this.hub.open(this.#directoryOf("hub"), this.#origin);
  }

  async #untilInSync(): Promise<void> {
    while ((await this.hub.sitesInSync()) < this.names.length) await wait(500 + 2 * this.names.length);
  }

  #nextName(): string {
    const name = `shop-${this.names.length}`;
    this.names.push(name);
    return name;
  }

  #processOf(name: string): Remote<Subjects["shops"]> {
    return this.#processes[this.names.indexOf(name) % PROCESSES] as Remote<Subjects["shops"]>;
  }

  #directoryOf(name: string): string {
    return join(this.#directory, name);
  }
}
