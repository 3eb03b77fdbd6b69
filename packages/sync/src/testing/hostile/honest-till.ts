import assert from "node:assert/strict";
import { type Client, openClient } from "@concordat/client";
import type { SyncRequest } from "@concordat/client/protocol";
import type { Uuid } from "@concordat/replica";
import { withTinyPages } from "../tiny-pages.js";
import type { Dice } from "./dice.js";
import { AREA, SHOP_KINDS, type SharedShop, type ShopKinds, type ShopNode } from "./shared-shop.js";

export type NetworkFault = "lose-request" | "lose-response";

export interface Sale {
  readonly uuid: Uuid;
  readonly stock: Uuid;
  readonly amount: number;
}

/** Ann's device, which runs Concordat's own client. */
export class HonestTill {
  readonly sales: Sale[] = [];
  readonly requests: SyncRequest[] = [];
  node: ShopNode;
  client!: Client<ShopKinds>;
  #fault: NetworkFault | undefined;

  constructor(private readonly shop: SharedShop) {
    this.node = shop.nodes[0] as ShopNode;
  }

  async open({ random }: Dice): Promise<void> {
    this.client = await openClient({
      url: "http://localhost/sync",
      user: "ann",
      kinds: SHOP_KINDS,
      storage: withTinyPages(),
      autoSync: false,
      ports: { clock: this.shop.clock, random },
      fetch: async (url, init) => {
        this.requests.push(JSON.parse(init.body));
        if (this.#fault === "lose-request") throw new TypeError("The request was lost.");
        const headers = { ...init.headers, "x-session": "ann" };
        const response = await this.node.route(new Request(url, { ...init, headers }));
        if (this.#fault === "lose-response") throw new TypeError("The response was lost.");
        return response;
      },
    });
    await this.client.sync();
  }

  async sell(stock: Uuid, amount: number): Promise<void> {
    const { result: uuid } = await this.client.transact(async ({ device, kinds }) => {
      await kinds.stock.modify(stock, { left: { increment: amount } });
      return kinds.sale.create({ area: AREA, device: device?.id ?? "" });
    });
    this.sales.push({ uuid, stock, amount });
  }

  async failToSync(fault: NetworkFault): Promise<void> {
    this.#fault = fault;
    await assert.rejects(this.client.sync(), { code: "offline" });
    this.#fault = undefined;
  }

  /** Syncs, and checks that the node has confirmed every sale without any wait. */
  async sync(): Promise<void> {
    const startMs = this.shop.clock.nowMs;
    await this.client.sync();
    const { rejected, unsent } = this.client.status();
    assert.deepEqual(rejected, [], "The node has rejected a sale of Ann.");
    assert.equal(unsent, 0, "A sale of Ann is still unsent.");
    assert.equal(this.shop.clock.nowMs, startMs, "Ann had to wait for the node.");
    for (const { uuid } of this.sales)
      assert.ok(await this.node.db.kinds.sale.get(uuid), "The node lacks a sale that it has confirmed to Ann.");
  }
}
