import { randomUUID } from "node:crypto";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { enrolSites } from "@concordat/daemon/testing";
import { expect } from "vitest";
import type { TestNode } from "../testing/node.js";
import { applications } from "../testing/nodes.js";
import { Ledger } from "./ledger.js";
import { Network } from "./network.js";
import { addFullNode, findConditions, findOtherMemberCounts, listConflicts } from "./operator.js";
import { KINDS, Shop } from "./shop.js";
import { SECOND_MS, SimulatedTime } from "./simulated-time.js";

/** All shops start within this time. */
const OPENING_MS = 10 * SECOND_MS;

/** A chain of shops with its hubs, which are daemons on LMDB. Everything runs in this process, on simulated time. */
export class Chain {
  readonly time = SimulatedTime.start();
  readonly network = new Network();
  readonly hubs: TestNode[] = [];
  readonly shops: Shop[] = [];
  readonly #ledger = new Ledger();
  readonly #products: readonly string[];

  private constructor(products: number) {
    this.#products = Array.from({ length: products }, () => randomUUID());
  }

  /** Resolves when every shop has the catalogue, and every hub has a sale from every shop. */
  static async start(size: { hubs: number; shops: number; products: number }): Promise<Chain> {
    const chain = new Chain(size.products);
    const first = await addFullNode(chain.network);
    await writeFile(join(first.directory, "kinds.json"), JSON.stringify(KINDS));
    await first.json("schema", "apply", "kinds.json");
    await chain.#writeProducts(first, "create", 100);
    // The first invitation founds the cluster.
    await first.json("invite");
    chain.hubs.push(first);
    while (chain.hubs.length < size.hubs) chain.hubs.push(await addFullNode(chain.network, first));
    await chain.#enrol(first, size.shops);
    await chain.openShops();
    await chain.time.untilNone(() => chain.shops.flatMap(({ hub, name }) => (hub ? [] : `${name} has no copy.`)));
    await chain.sell();
    await chain.settle();
    return chain;
  }

  /** Starts the shops at even intervals. */
  async openShops(): Promise<void> {
    await Promise.all(
      this.shops.map(async (shop, at) => {
        await this.time.pass((OPENING_MS * at) / this.shops.length);
        await shop.open();
      }),
    );
  }

  async closeShops(): Promise<void> {
    await Promise.all(this.shops.map((shop) => shop.close()));
  }

  /** Makes one sale in every shop. */
  async sell(): Promise<void> {
    for (const shop of this.shops) await shop.sell();
  }

  /** Changes the price of every product, in one transaction. */
  publishPrices(hub: TestNode, baseCents: number): Promise<void> {
    return this.#writeProducts(hub, "modify", baseCents);
  }

  /**
   * Waits until the given hubs and all shops match the ledger. The hubs must have no conflict. If all hubs are given,
   * they must also report no problem.
   */
  async settle(hubs: readonly TestNode[] = this.hubs): Promise<void> {
    await this.time.untilNone(() => this.#ledger.compareFullNodes(hubs));
    for (const shop of this.shops) await this.time.untilNone(() => shop.compare());
    if (hubs.length === this.hubs.length) await this.time.untilNone(() => findConditions(hubs));
    for (const hub of hubs) expect(await listConflicts(hub)).toEqual([]);
  }

  /** Runs `event`, and counts its cost for the shops. It also prints the counts, because a full run is long. */
  async count(name: string, event: () => Promise<void>): Promise<EventCounts> {
    const { handshakes } = this.network;
    Object.assign(handshakes, { started: 0, abandoned: 0 });
    for (const { events } of this.shops) events.clear();
    await event();
    const copies = this.shops.map(({ events }) => events.get(COPY_EVENT) ?? 0);
    const counts = {
      handshakesPerShop: handshakes.started / this.shops.length,
      abandonedHandshakes: handshakes.abandoned,
      copies: copies.reduce((sum, count) => sum + count),
      copiesOfOneShopMax: Math.max(...copies),
    };
    process.stdout.write(`${name}, with ${this.shops.length} sites: ${JSON.stringify(counts)}\n`);
    return counts;
  }

  async #enrol(administrator: TestNode, count: number): Promise<void> {
    const directory = await mkdtemp(join(tmpdir(), "concordat-test-"));
    for (let at = 0; at < count; at += 1)
      this.shops.push(new Shop(`shop-${at}`, join(directory, `shop-${at}`), this.#ledger));
    applications.push({ close: () => this.closeShops().then(() => rm(directory, { recursive: true })) });
    await administrator.stop();
    await enrolSites(join(administrator.directory, "data"), this.shops);
    await administrator.start();
    await this.time.untilNone(() => findOtherMemberCounts(this.hubs, this.hubs.length + count));
  }

  async #writeProducts(hub: TestNode, op: "create" | "modify", baseCents: number): Promise<void> {
    const products = this.#products.map((uuid, at) => ({
      uuid,
      attributes: { kind: "product", area: "all", sku: `sku-${at}`, cents: baseCents + at },
    }));
    const operations = products.map(({ uuid, attributes }) => ({
      op,
      uuid,
      attributes: op === "create" ? attributes : { cents: attributes.cents },
    }));
    await hub.ask("POST", "/v1/transactions", { operations });
    for (const { uuid, attributes } of products) this.#ledger.record(uuid, attributes);
  }
}

/** A site logs this event when it has downloaded its areas. */
const COPY_EVENT = "refresh_done";

export interface EventCounts {
  readonly handshakesPerShop: number;
  readonly abandonedHandshakes: number;
  /** How often the shops have downloaded their areas. */
  readonly copies: number;
  readonly copiesOfOneShopMax: number;
}
