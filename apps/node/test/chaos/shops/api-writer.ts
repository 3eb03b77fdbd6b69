import { randomUUID } from "node:crypto";
import { fetchOnce } from "../../testing/http.js";
import type { ChainNode } from "./chain-node.js";
import { formatReceipt } from "./ledger.js";
import { Seller, type SellerSettings } from "./seller.js";

/**
 * The responses to a repeated creation whose first attempt has taken effect. Retention may have deleted the sale since.
 */
const ALREADY_CREATED = /urn:concordat:error:entry_(exists|deleted)"/;

/**
 * Sells through the HTTP API. A tablet resends the transactions that its node has lost, which would hide the loss. This
 * writer never repeats a confirmed transaction.
 */
export class ApiWriter extends Seller {
  /** @param product The entry in which this writer stores the number of its latest transaction. */
  constructor(
    settings: SellerSettings,
    private readonly product: string,
  ) {
    super(settings);
  }

  /** Makes a transaction, and waits until `node` has it. That node then also has the home node's earlier changes. */
  async reach(node: ChainNode): Promise<void> {
    const { home, timeline } = this.settings;
    await this.transactNow();
    const number = this.transactionCount;
    await timeline.until(
      `${node.name} has caught up with ${home.name}`,
      async () => Number((await node.admin.entry(this.product)).attributes.revision) >= number,
    );
  }

  protected async transact(number: number): Promise<void> {
    const { area, ledger, name, stock } = this.settings;
    const uuid = randomUUID();
    const sale = {
      kind: "sale",
      area,
      receipt: formatReceipt(area, name, number),
      state: "paid",
      placedAt: new Date(),
    };
    await this.#commit([
      { op: "create", uuid, attributes: sale },
      { op: "modify", uuid: stock, attributes: { sold: { increment: 1 } } },
      { op: "modify", uuid: this.product, attributes: { revision: number } },
    ]);
    ledger.write(uuid, sale);
    ledger.increment(stock, "sold", 1);
    ledger.write(this.product, { revision: number });
  }

  /** Repeats a transaction until its outcome is known. The creation makes a second execution fail as a whole. */
  async #commit(operations: readonly object[]): Promise<void> {
    const { home, name, timeline } = this.settings;
    let attempts = 0;
    const { body, status } = await timeline.until(`${home.name} answers ${name}`, async () => {
      attempts += 1;
      const answer = await fetchOnce({
        socketPath: home.admin.socketPath,
        method: "POST",
        path: "/v1/transactions",
        headers: { "content-type": "application/json" },
        body: JSON.stringify({ operations }),
      });
      if (answer.status >= 500) throw new Error(answer.body);
      return answer;
    });
    if (status >= 300 && !(attempts > 1 && ALREADY_CREATED.test(body)))
      throw new Error(`${home.name} rejected a transaction of ${name}: ${body}`);
  }
}
