import { mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Browser, BrowserContext } from "playwright-core";
import { median } from "../report/measurement.js";
import { markdownTable } from "../report/table.js";
import { threadClockOf, withBrowser } from "./browser.js";
import { barcodeAt, GOODS, type Library, PAGE_SCRIPTS } from "./catalogue-pages.js";
import { type CatalogueSite, startCatalogueSite } from "./catalogue-site.js";

export interface CatalogueOptions {
  readonly chromium: string;
  readonly products: number;
  readonly sales: number;
  readonly rounds: number;
  /** Keeps the node, the devices and the figures of their first sync for another run. */
  readonly directory?: string;
}

/** The figures of each library, by the name of the step. */
type Samples = Partial<Record<Library, Record<string, number[]>>>;

interface Run extends CatalogueOptions {
  readonly site: CatalogueSite;
  readonly samples: Samples;
}

type Tab = Awaited<ReturnType<typeof openTab>>;

const LIBRARIES = Object.keys(PAGE_SCRIPTS) as Library[];
const REOPENINGS = 3;

/**
 * Compares the client with Dexie and with SQLite in WebAssembly, and returns a table. The libraries take turns. The
 * times are medians of the CPU time of the page's main thread, so they omit the browser's own work for IndexedDB.
 */
export const compareCatalogues = async (options: CatalogueOptions): Promise<string> => {
  const directory =
    options.directory ??
    (await mkdtemp(join(process.env.CONCORDAT_BENCH_DIRECTORY ?? tmpdir(), "concordat-catalogue-")));
  await mkdir(directory, { recursive: true });
  const file = join(directory, "prepared.json");
  // IndexedDB belongs to an origin, so a later run needs the same port.
  const { port = 0, samples = {} }: { port?: number; samples?: Samples } = JSON.parse(
    await readFile(file, "utf8").catch(() => "{}"),
  );
  const site = await startCatalogueSite(join(directory, "node"), options.products, port);
  const run = { ...options, site, samples };
  const visit = (library: Library, work: (open: () => Promise<Tab>, run: Run) => Promise<void>): Promise<void> =>
    withBrowser(options.chromium, join(directory, library), (browser) =>
      work(() => openTab(browser, library, run), run),
    );
  try {
    for (const library of LIBRARIES.filter((one) => !samples[one])) {
      await rm(join(directory, library), { recursive: true, force: true });
      await visit(library, prepare);
      await writeFile(file, JSON.stringify({ port: site.port, samples }));
    }
    for (let round = 0; round < options.rounds; round += 1)
      for (const library of LIBRARIES) await visit(library, trade);
    return formatTable(run);
  } finally {
    await site.close();
    if (options.directory === undefined) await rm(directory, { recursive: true, force: true });
  }
};

const prepare = async (open: () => Promise<Tab>, { products, sales }: Run): Promise<void> => {
  const tab = await open();
  await tab.step("The first sync", `await lib.open(); await lib.load(${products});`);
  await tab.recordPeak("Peak memory of the renderer in the first sync, MB");
  await tab.page.evaluate(`lib.keepSales(${sales}, [any(), any(), any()]).then(() => undefined)`);
};

const trade = async (open: () => Promise<Tab>, { site }: Run): Promise<void> => {
  let tab: Tab | undefined;
  do {
    await tab?.page.close();
    tab = await open();
    await tab.step("Reopening, and the first page", "await lib.open(); return (await lib.page()).length;", 20);
    await tab.recordHeap("Heap after reopening, MB");
  } while (tab.countOf("Reopening, and the first page") % REOPENINGS > 0);
  const lookUp = "const barcode = any(); return (await lib.lookUp(barcode)).barcode === barcode;";
  await tab.step("The first lookup by barcode", lookUp, true);
  await tab.step("A later lookup", lookUp, true, 100);
  await tab.step(
    "A page of 20 by name",
    `return (await lib.page(${JSON.stringify(GOODS)}[at] + " l")).length;`,
    20,
    20,
  );
  await tab.step("A sale of three products", "await lib.sell([any(), any(), any()]);", undefined, 20);
  await tab.page.evaluate("lib.pull().then(() => { written = 0; })");
  const { barcode, cents } = await site.change();
  await tab.step("A sync of 100 changes", `await lib.pull(); return (await lib.lookUp("${barcode}")).cents;`, cents);
  tab.record("Written for 100 changes, MB", (await tab.page.evaluate<number>("written")) / 1e6);
  await tab.step("A search for a common word", 'return (await lib.search("classic")).length;', 20);
  await tab.step("The first search for a rare word", 'return (await lib.search("saffron")).length;', 3);
  await tab.step("A later search for a rare word", 'return (await lib.search("saffron".slice(at))).length;', 3, 2);
  await tab.step("A sum over all products", "await lib.total();");
  await tab.recordHeap("Heap after all of this, MB");
};

const openTab = async (browser: BrowserContext, library: Library, { products, samples, site }: Run) => {
  const page = await browser.newPage();
  await page.goto(`http://127.0.0.1:${site.port}`);
  await page.evaluate(`import("/${library}.js").then((lib) => {
    const any = () => (${barcodeAt})(Math.floor(Math.random() * ${products}));
    Object.assign(globalThis, { lib, any, written: 0 });
    const { put } = IDBObjectStore.prototype;
    IDBObjectStore.prototype.put = function (value, ...rest) {
      written += value.length ?? value.data?.length ?? 0;
      return put.call(this, value, ...rest);
    };
  })`);
  const [threadMs, session] = [await threadClockOf(page), await browser.newCDPSession(page)];
  samples[library] ??= {};
  const own = samples[library];
  const record = (name: string, value: number): void => {
    if (value > 0) own[name] = [...(own[name] ?? []), value];
  };
  return {
    page,
    record,
    countOf: (name: string): number => own[name]?.length ?? 0,
    /** Records the time of one call. The last call must return `expected`. */
    step: async (name: string, code: string, expected?: unknown, calls = 1): Promise<void> => {
      const beforeMs = await threadMs();
      const result = await page.evaluate(`(async () => {
        let result;
        for (let at = 0; at < ${calls}; at += 1) result = await (async () => { ${code} })();
        return result;
      })()`);
      record(name, ((await threadMs()) - beforeMs) / calls);
      if (result !== expected) throw new Error(`${library} returned ${result} instead of ${expected} in "${name}".`);
    },
    recordHeap: async (name: string): Promise<void> => {
      await session.send("HeapProfiler.collectGarbage");
      const { backingStorageSize, usedSize } = await session.send("Runtime.getHeapUsage");
      record(name, (usedSize + backingStorageSize + (await page.evaluate<number>("lib.extraBytes?.() ?? 0"))) / 1e6);
    },
    /** Only Linux reports the peak. */
    recordPeak: async (name: string): Promise<void> => {
      const tools = await (browser.browser() as Browser).newBrowserCDPSession();
      const renderers = (await tools.send("SystemInfo.getProcessInfo")).processInfo.filter(
        ({ type }) => type === "renderer",
      );
      const texts = await Promise.all(
        renderers.map(({ id }) => readFile(`/proc/${id}/status`, "utf8").catch(() => "")),
      );
      record(name, Math.max(...texts.map((text) => Number(/VmHWM:\s*(\d+)/.exec(text)?.[1] ?? 0) / 1e3)));
    },
  };
};

const formatTable = ({ products, sales, samples }: Run): string => {
  const cellOf = (name: string, values: readonly number[] | undefined): string =>
    values ? Number(median(values).toPrecision(2)).toLocaleString("en") + (name.endsWith("MB") ? "" : " ms") : "";
  const rows = Object.keys(samples.concordat ?? {}).map((name) => [
    name,
    ...LIBRARIES.map((library) => cellOf(name, samples[library]?.[name])),
  ]);
  const title = `With ${products.toLocaleString("en")} products and ${sales.toLocaleString("en")} sales`;
  return `${markdownTable([title, "Concordat", "Dexie", "SQLite"], rows)}\n`;
};
