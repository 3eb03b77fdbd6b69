import { setImmediate as nextTurn } from "node:timers/promises";
import type { Uuid } from "@concordat/replica";
import { memoryStorage, type Storage } from "@concordat/storage";
import { createSaleProducts, SHOP_KINDS, type Shop, writeSale } from "../sample/sample-shop.js";
import { Nodes, partnerOptions, refresh } from "./nodes.js";
import { countablePorts } from "./ports.js";

interface Site {
  readonly db: Shop;
  readonly area: string;
  readonly products: readonly Uuid[];
}

/** The nodes are at rest if they have sent no message for this many turns of the event loop. */
const QUIET_TURNS = 200;

/** A hub with history and its linked sites, in one process and with a stopped clock. The sites are in memory. */
export class Chain {
  #sales = 0;

  private constructor(
    readonly hub: Shop,
    private readonly sites: readonly Site[],
    private readonly untilQuiet: () => Promise<void>,
    readonly close: () => Promise<void>,
  ) {}

  static async open(hubStorage: Storage, siteCount: number): Promise<Chain> {
    let quietTurns = 0;
    const untilQuiet = async (): Promise<void> => {
      for (quietTurns = 0; quietTurns < QUIET_TURNS; quietTurns += 1) await nextTurn();
    };
    const nodes = new Nodes(
      countablePorts(),
      () => memoryStorage(),
      () => {
        quietTurns = 0;
      },
    );
    const hub = await nodes.open(SHOP_KINDS, { area: "area", storage: hubStorage });
    await hub.db.setHistory({ enabled: true });
    const sites: Site[] = [];
    for (let at = 0; at < siteCount; at += 1) {
      const [area, site] = [`shop-${at}`, await nodes.open(SHOP_KINDS, { area: "area" })];
      hub.db.addPartner({ ...partnerOptions(hub, site), site: { reads: [area], writes: [area] } });
      await refresh(site, hub);
      site.db.addPartner(partnerOptions(site, hub));
      sites.push({ db: site.db, area, products: await createSaleProducts(site.db, area) });
      await untilSent(site.db);
    }
    return new Chain(hub.db, sites, untilQuiet, () => nodes.close());
  }

  /** Lets the sites take turns, and makes each sale only after the hub has acknowledged the previous sale. */
  async sellInTurn(sales: number): Promise<void> {
    for (let done = 0; done < sales; done += 1) {
      const site = this.sites[this.#sales % this.sites.length] as Site;
      await this.#sell(site);
      await untilSent(site.db);
    }
  }

  /** Lets every site make one sale. The hub's write lock is held meanwhile, so that all the sales wait together. */
  async rush(): Promise<void> {
    let release = (): void => undefined;
    const released = new Promise<void>((resolve) => {
      release = resolve;
    });
    const locked = this.hub.transact(() => released);
    for (const site of this.sites) await this.#sell(site);
    await this.untilQuiet();
    release();
    await Promise.all([locked, ...this.sites.map(({ db }) => untilSent(db))]);
  }

  #sell({ db, area, products }: Site): Promise<unknown> {
    this.#sales += 1;
    const number = this.#sales;
    return db.transact((transaction) => writeSale(transaction, number, area, products));
  }
}

const untilSent = async (site: Shop): Promise<void> => {
  await site.waitUntilSent();
};
