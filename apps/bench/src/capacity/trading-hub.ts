import { join } from "node:path";
import { freePort } from "../../../node/test/testing/free-port.js";
import { type Remote, startSubject } from "../subject/start-subject.js";
import type { Subjects } from "../subject/subject-process.js";
import { temporaryDirectory } from "../subject/temporary-directory.js";
import type { HubOptions, HubWork } from "./capacity-hub.js";

/** The hub's work and the elapsed time, per sale. */
export type SaleCost = HubWork & { readonly elapsedMs: number };

const STARTS_AT_ONCE = 10;

/** Drives a hub in one process, and its shops in another. The shops always run this version. */
export class TradingHub {
  #sales = 0;

  private constructor(
    private readonly hub: Remote<Subjects["capacity-hub"]>,
    private readonly hubPid: number,
    private readonly shops: Remote<Subjects["shops"]>,
    private readonly siteCount: number,
  ) {}

  static async start(siteCount: number, options: Pick<HubOptions, "program" | "postgresUrl">): Promise<TradingHub> {
    const [hub, shops, base] = [startSubject("capacity-hub"), startSubject("shops"), temporaryDirectory("capacity")];
    const names = Array.from({ length: siteCount }, (_, at) => `shop-${at}`);
    const sites = names.map((name) => ({ name, directory: join(base, name) }));
    const origin = `repl://127.0.0.1:${await freePort()}`;
    const pid = await hub.open({ ...options, directory: join(base, "hub"), origin, sites });
    for (let at = 0; at < siteCount; at += STARTS_AT_ONCE)
      await Promise.all(
        sites.slice(at, at + STARTS_AT_ONCE).map(({ name, directory }) => shops.startRetailShop(name, directory)),
      );
    await shops.untilSent();
    return new TradingHub(hub, pid, shops, siteCount);
  }

  /**
   * Lets every shop make one sale while the hub is suspended, so that the shops do not compete with the hub for the
   * CPU. The elapsed time lasts from the end of the suspension until the last acknowledgement.
   */
  async rush(): Promise<SaleCost> {
    const before = await this.hub.sample();
    process.kill(this.hubPid, "SIGSTOP");
    await this.shops.sellEverywhere().finally(() => process.kill(this.hubPid, "SIGCONT"));
    return this.#measure(before, this.siteCount, () => this.shops.untilSent());
  }

  /** Makes one sale at a time. The elapsed time includes the shop's own transaction. */
  async sellInTurn(sales: number): Promise<SaleCost> {
    return this.#measure(await this.hub.sample(), sales, () => this.shops.sellInTurn(sales));
  }

  /** Throws unless the hub has stored every sale. */
  async assertComplete(): Promise<void> {
    const orders = await this.hub.countOrders();
    if (orders !== this.#sales) throw new Error(`The shops made ${this.#sales} sales, but the hub has ${orders}.`);
  }

  async #measure(before: HubWork, sales: number, work: () => Promise<void>): Promise<SaleCost> {
    const startedAtMs = performance.now();
    await work();
    const elapsedMs = (performance.now() - startedAtMs) / sales;
    const after = await this.hub.sample();
    this.#sales += sales;
    const perSale = (name: keyof HubWork): number => (after[name] - before[name]) / sales;
    return {
      elapsedMs,
      commits: perSale("commits"),
      processorMs: perSale("processorMs"),
      statements: perSale("statements"),
    };
  }
}
