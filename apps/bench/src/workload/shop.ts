import { type Measurement, median, mediansOf, perSecond } from "../report/measurement.js";
import { SITE } from "../sample/sample-shop.js";
import { sized } from "../sized.js";
import type { Written } from "../subject/node-writes.js";
import { startSubject } from "../subject/start-subject.js";
import { makePartners, type Node, startNode } from "./nodes.js";
import { text } from "./workload.js";

const ALONE = sized(500, 2);
const WRITERS = 64;
const TOGETHER = sized(1_920, 64);
const PAGES = sized(500, 2);
const SALES = sized(150, 2);

/** Measures the everyday operations of an application with declared kinds. The README quotes these figures. */
export const shop = async (entries = 20_000): Promise<readonly Measurement[]> => {
  const [hub, partner, site] = [await startNode(), await startNode(), await startNode()];
  const raw = startSubject("raw-lmdb");
  await hub.openShop(entries);
  await makePartners(hub, partner);
  const alone = await mediansOf(6, {
    refresh: async () => {
      await partner.openShop(0);
      return partner.refresh();
    },
    rawCopy: () => raw.writeAtOnce(entries),
    get: () => hub.getProducts(entries),
    page: () => hub.readPages(PAGES),
    rawGet: () => raw.readOneByOne(entries),
  });
  const writes = await mediansOf(6, {
    one: () => hub.addProducts(1, ALONE),
    raw: () => raw.writeOneByOne(ALONE),
    together: () => hub.addProducts(WRITERS, TOGETHER),
  });

  await partner.pull();
  await makePartners(hub, partner, true);
  await partner.followArrivals();
  const replicated = await mediansOf(6, { delay: () => delayOf(() => hub.addProduct(), partner, ALONE) });

  await Promise.all([partner.setPartners([]), site.openShop(0)]);
  await hub.setPartners([await site.address()], true, SITE);
  await site.setPartners([await hub.address()]);
  await site.refresh();
  await site.setPartners([await hub.address()], true);
  await hub.followArrivals();
  const sales = await mediansOf(8, { delay: () => delayOf(() => site.sell(), hub, SALES) });

  const rawCopy = { subject: "raw LMDB", value: perSecond(entries, alone.rawCopy) };
  const rawGet = { subject: "raw LMDB by key", value: perSecond(entries, alone.rawGet) };
  const rawWrite = { subject: "raw LMDB, one writer", value: perSecond(ALONE, writes.raw) };
  const rate = (count: number, ms: number) => ({ value: perSecond(count, ms), unit: "/s" }) as const;
  return [
    {
      what: `refresh of ${text(entries)} products`,
      ...rate(entries, alone.refresh),
      limit: rawCopy,
      usage: alone.usage.refresh,
    },
    { what: "products by uuid", ...rate(entries, alone.get), limit: rawGet, usage: alone.usage.get },
    { what: "sorted pages of 20 products", ...rate(PAGES, alone.page), usage: alone.usage.page },
    { what: "new products, one writer", ...rate(ALONE, writes.one), limit: rawWrite, usage: writes.usage.one },
    {
      what: `new products, ${WRITERS} writers`,
      ...rate(TOGETHER, writes.together),
      limit: rawWrite,
      usage: writes.usage.together,
    },
    { what: "time until a new product is visible on a partner, p50", value: replicated.delay, unit: "ms" },
    {
      what: `time until a client's sale has passed its site and is visible on the hub, p50 of ${SALES}`,
      value: sales.delay,
      unit: "ms",
      usage: sales.usage.delay,
    },
  ];
};

/** Returns the median time in milliseconds until a write is visible on `reader`. Each write waits for the last one. */
const delayOf = async (write: () => Promise<Written>, reader: Node, count: number): Promise<number> => {
  const delays: number[] = [];
  for (let index = 0; index < count; index += 1) {
    const { uuid, atMs } = await write();
    delays.push((await reader.arrivalOf(uuid)) - atMs);
  }
  return median(delays);
};
