import type { Client, ClientStorage, SyncRequestInit, Uuid } from "@concordat/client";
import type { Installation } from "./installation.js";
import { type Issuer, renewTokens, signIn, type Tokens } from "./issuer.js";
import { findReceiptAreas, formatReceipt, KINDS, type Row } from "./ledger.js";
import { Seller, type SellerSettings } from "./seller.js";

/** This limit keeps the number of live entries level in a long run with retention. */
const UNPAID_MAX = 4;

interface UnpaidSale {
  readonly sale: Uuid;
  readonly line: Uuid;
  readonly quantity: number;
}

/** Makes, pays and voids sales with the real client. It changes only its own sales, so no node may reject anything. */
export class Tablet extends Seller {
  /** The areas of all sales that any response has ever contained. */
  readonly receivedAreas = new Set<string>();
  readonly #storage: ClientStorage;
  readonly #unpaid: UnpaidSale[] = [];
  #client: Client<typeof KINDS> | undefined;
  #tokens: Tokens | undefined;

  constructor(
    settings: SellerSettings,
    readonly till: Uuid,
    private readonly issuer: Issuer,
    /** The version of the client that the next load of the page gets. */
    public library: Installation["client"],
  ) {
    super(settings);
    this.#storage = library.memoryClientStorage();
  }

  /** Opens the client, or closes and reopens it as a reload of the page does. */
  load(): Promise<void> {
    return this.busy.run(async () => {
      await this.close();
      this.#client = await this.library.openClient({
        url: this.settings.home.settings.syncUrl,
        user: this.settings.name,
        kinds: KINDS,
        storage: this.#storage,
        accessToken: ({ refresh }) => this.#getAccessToken(refresh),
        fetch: (url, init) => this.#fetch(url, init),
      });
    });
  }

  async close(): Promise<void> {
    await this.#client?.close();
  }

  /** Waits until the home node has confirmed the transactions that have been made so far. */
  async sync(): Promise<void> {
    await this.settings.timeline.until(`${this.settings.name} has synced`, () => this.#db.sync());
    this.#expectNoRejection();
  }

  /** Returns all entries. Throws if the tablet has unsent or rejected transactions, or reports a problem. */
  async settledRows(): Promise<Row[]> {
    this.#expectNoRejection();
    const { problem, unsent } = this.#db.status();
    if (unsent > 0 || problem)
      throw new Error(`${this.settings.name} has ${unsent} unsent transactions. ${problem ?? ""}`);
    const rows: Row[] = [];
    for (const kind of Object.keys(KINDS) as (keyof typeof KINDS)[]) {
      const reader: { query(): Promise<{ readonly entries: readonly Row[] }> } = this.#db.kinds[kind];
      for (const { attributes, uuid } of (await reader.query()).entries)
        rows.push({ uuid, attributes: { kind, ...attributes } });
    }
    return rows;
  }

  protected async transact(number: number): Promise<void> {
    const { ledger, random } = this.settings;
    this.#expectNoRejection();
    const oldest = random.below(UNPAID_MAX) < this.#unpaid.length ? this.#unpaid.shift() : undefined;
    if (oldest === undefined) await this.#sell(number);
    else if (random.oneIn(4)) await this.#void(oldest, number);
    else await this.#pay(oldest, number);
    ledger.write(this.till, { transactions: number, unpaid: this.#unpaid.map(({ sale }) => sale) });
  }

  async #sell(number: number): Promise<void> {
    const { area, ledger, name, random, stock } = this.settings;
    const [sale, line, quantity] = [this.#db.newUuid(), this.#db.newUuid(), 1 + random.below(9)];
    const attributes = { area, receipt: formatReceipt(area, name, number), state: "open", placedAt: new Date() };
    await this.#db.transact(async ({ kinds }) => {
      await kinds.sale.create(attributes, { uuid: sale });
      await kinds.line.create({ area, sale, quantity }, { uuid: line });
      await kinds.stock.modify(stock, { sold: { increment: quantity } });
      await kinds.till.modify(this.till, { transactions: number, unpaid: { add: [sale] } });
    });
    ledger.write(sale, { kind: "sale", ...attributes });
    ledger.write(line, { kind: "line", area, sale, quantity });
    ledger.increment(stock, "sold", quantity);
    this.#unpaid.push({ sale, line, quantity });
  }

  async #pay({ sale }: UnpaidSale, number: number): Promise<void> {
    await this.#db.transact(async ({ kinds }) => {
      await kinds.sale.modify(sale, { state: "paid" });
      await kinds.till.modify(this.till, { transactions: number, unpaid: { remove: [sale] } });
    });
    this.settings.ledger.write(sale, { state: "paid" });
  }

  async #void({ line, quantity, sale }: UnpaidSale, number: number): Promise<void> {
    const { ledger, stock } = this.settings;
    await this.#db.transact(async ({ kinds }) => {
      await kinds.sale.delete(sale);
      await kinds.stock.modify(stock, { sold: { increment: -quantity }, voided: { increment: 1 } });
      await kinds.till.modify(this.till, { transactions: number, unpaid: { remove: [sale] } });
    });
    ledger.delete(sale);
    ledger.delete(line);
    ledger.increment(stock, "sold", -quantity);
    ledger.increment(stock, "voided", 1);
  }

  get #db(): Client<typeof KINDS> {
    if (this.#client === undefined) throw new Error(`${this.settings.name} has not been loaded.`);
    return this.#client;
  }

  #expectNoRejection(): void {
    const [first] = this.#db.status().rejected;
    if (first) throw new Error(`A transaction of ${this.settings.name} was rejected: ${JSON.stringify(first)}`);
  }

  async #getAccessToken(refresh: boolean): Promise<string> {
    const { name } = this.settings;
    this.#tokens ??= await signIn(this.issuer, name);
    if (refresh || Date.now() >= this.#tokens.expiresAtMs)
      this.#tokens = await renewTokens(this.issuer, name, this.#tokens);
    return this.#tokens.access;
  }

  async #fetch(url: string, init: SyncRequestInit): Promise<Response> {
    const response = await fetch(url, init);
    const text = await response.text();
    for (const area of findReceiptAreas(text)) this.receivedAreas.add(area);
    return new Response(text, response);
  }
}
