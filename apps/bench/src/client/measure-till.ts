import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import type { Server } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { type KindReplica, openReplica, type Uuid } from "@concordat/replica";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { createSync } from "@concordat/sync";
import { serve } from "@hono/node-server";
import type { BrowserContext } from "playwright-core";
import { benchmarkOf } from "../against/built-checkout.js";
import { median } from "../report/measurement.js";
import { markdownTable } from "../report/table.js";
import { sized } from "../sized.js";
import { bundleClient, threadClockOf, withBrowser } from "./browser.js";
import { kinds, TILL_SCRIPT } from "./till-page.js";

const PRODUCTS = sized(20_000, 200);
/** The number of different products that sell in a week. Each gets a stock entry with its first sale. */
const SOLD_PRODUCTS = sized(8_000, 100);
const SALES_OF_WEEK = sized(6_000, 10);
const BATCH = sized(500, 10);
const ROUNDS = sized(5, 1);
const PAYMENTS = sized(20, 1);

const SCREENS = [
  { name: "the stock of 100 products", followsAllStock: false },
  { name: "the stock of all products", followsAllStock: true },
];

interface Till {
  readonly area: string;
  /** The bundled client. */
  readonly client: string;
  readonly earlierSales: number;
  readonly samplesByStep: Map<string, number[]>;
}

interface Shop {
  readonly browser: BrowserContext;
  readonly url: string;
  /** Returns the products of the next sales, as JSON. */
  readonly nextBaskets: (count: number) => string;
}

/**
 * Measures a till on its first day and after a week, with this client and optionally with the client of another
 * version. Returns a table with the medians of the CPU time of the page's main thread. The tills take turns.
 */
export const measureTill = async (browserPath: string, version: string | undefined): Promise<string> => {
  const clients = [await bundleClient()];
  if (version !== undefined) clients.push(await bundleClient(pathToFileURL(benchmarkOf(version))));
  const tills = clients.flatMap((client, at) =>
    [0, SALES_OF_WEEK].map(
      (earlierSales): Till => ({ area: `till-${at}-${earlierSales}`, client, earlierSales, samplesByStep: new Map() }),
    ),
  );
  const directory = await mkdtemp(join(process.env.CONCORDAT_BENCH_DIRECTORY ?? tmpdir(), "concordat-till-"));
  const db = await openReplica({ storage: lmdbStorage(join(directory, "data")), kinds });
  const server = serveTills(db, tills);
  try {
    await once(server, "listening");
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const nextBaskets = await createCatalogue(db);
    await withBrowser(browserPath, join(directory, "profile"), async (browser) => {
      const shop = { browser, url, nextBaskets };
      for (const till of tills) await prepare(shop, till);
      for (let round = 0; round < ROUNDS; round += 1) for (const till of tills) await measureScreens(shop, till);
    });
    return formatTable(tills, version);
  } finally {
    server.close().closeAllConnections();
    await db.close();
    await rm(directory, { recursive: true, force: true });
  }
};

const serveTills = (db: KindReplica<typeof kinds>, tills: readonly Till[]): Server => {
  const areaOf = ({ url }: Request): string => new URL(url).search.slice(1);
  const sync = createSync(db, {
    rightsOf: (request) => {
      const area = areaOf(request);
      return { user: area, reads: ["all", area], writes: [area], kinds: ["product", "stock", "order", "line"] };
    },
  });
  const fetch = (request: Request): Response | Promise<Response> => {
    const { pathname } = new URL(request.url);
    if (pathname === "/sync") return sync(request);
    if (pathname === "/") return new Response("<!doctype html>", { headers: { "content-type": "text/html" } });
    const script = pathname === "/till.js" ? TILL_SCRIPT : tills.find(({ area }) => area === areaOf(request))?.client;
    return new Response(script, { headers: { "content-type": "text/javascript" } });
  };
  return serve({ fetch, hostname: "127.0.0.1", port: 0, overrideGlobalObjects: false }) as Server;
};

const createCatalogue = async (db: KindReplica<typeof kinds>): Promise<Shop["nextBaskets"]> => {
  const products: Uuid[] = [];
  for (let from = 0; from < PRODUCTS; from += BATCH)
    await db.transact(async ({ kinds: { product } }) => {
      for (let at = from; at < from + BATCH; at += 1)
        products.push(
          await product.create({ area: "all", name: `Tea ${at}`, category: `Shelf ${at % 40}`, cents: 480 }),
        );
    });
  let soldCount = 0;
  const nextBasket = () => Array.from({ length: 3 }, () => products[soldCount++ % SOLD_PRODUCTS]);
  return (count) => JSON.stringify(Array.from({ length: count }, nextBasket));
};

/** Downloads the catalogue, and makes the earlier sales. */
const prepare = async (shop: Shop, till: Till): Promise<void> => {
  const batches = Array.from({ length: till.earlierSales / BATCH }, () => `pay(${shop.nextBaskets(BATCH)})`);
  await visit(shop, till, ["open()", "pay([])", ...batches]);
};

const measureScreens = async (shop: Shop, till: Till): Promise<void> => {
  const record = (step: string, ms: number): void =>
    void till.samplesByStep.set(step, [...(till.samplesByStep.get(step) ?? []), ms]);
  for (const { followsAllStock, name } of SCREENS) {
    const calls = [`showScreen(${followsAllStock})`, `payEach(${shop.nextBaskets(PAYMENTS)})`];
    const [screenMs = 0, paymentsMs = 0] = await visit(shop, till, calls);
    record(`The first screen, with ${name}`, screenMs);
    record(`A payment, with ${name}`, paymentsMs / PAYMENTS);
  }
};

/** Opens a new page, calls functions of the till's script, and returns the CPU time of each call. */
const visit = async ({ browser, url }: Shop, { area }: Till, calls: readonly string[]): Promise<number[]> => {
  const page = await browser.newPage();
  try {
    await page.goto(`${url}/?${area}`);
    await page.evaluate('import("/till.js").then((module) => void (globalThis.till = module))');
    const threadMs = await threadClockOf(page);
    const timesMs: number[] = [];
    for (const call of calls) {
      const beforeMs = await threadMs();
      await page.evaluate(`till.${call}`);
      timesMs.push((await threadMs()) - beforeMs);
    }
    return timesMs;
  } finally {
    await page.close();
  }
};

const formatTable = (tills: readonly Till[], version: string | undefined): string => {
  const rows = [...(tills[0]?.samplesByStep.keys() ?? [])].map((step) => [
    step,
    ...tills.map(({ samplesByStep }) => `${median(samplesByStep.get(step) ?? []).toFixed(0)} ms`),
  ]);
  const others = version === undefined ? [] : [`${version}, first day`, `${version}, after a week`];
  return `${markdownTable(["Step", "First day", "After a week", ...others], rows)}\n`;
};
