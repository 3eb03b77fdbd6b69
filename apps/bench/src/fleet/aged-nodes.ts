import { serve } from "@concordat/cluster";
import { openReplica, type Replica, type Uuid } from "@concordat/replica";
import { memoryStorage, type Storage } from "@concordat/storage";
import { sampleUuid } from "../sample/sample-entries.js";
import { processorMs } from "../subject/processor-time.js";
import { type TrafficSample, watchTraffic } from "./traffic.js";

/*
 * The nodes of the benchmark `age`. One process runs the hubs of all chains, and another runs their shops, so that a
 * young and an old chain use equally warm code. A chain is identified by its number of boots.
 */

const KINDS = { stock: { area: { type: "string", index: true }, quantity: { merge: "counter" } } } as const;
const STOCK: Uuid = sampleUuid(0);
const SHOP = "north";
/** As long as the name that the sync route gives to a client. */
const CLIENT = "x".repeat(24);
const PATIENCE = { timeoutMs: 900_000 };

const sampleTraffic = watchTraffic();
const nodesByBoots = new Map<number, Replica>();
let sales = 0;

const open = (storage: Storage): Promise<Replica> => openReplica({ storage, kinds: KINDS, writerBudget: false });

/** Starts a hub with one stock entry, and returns the invitation for its shop. */
export const startHub = async (boots: number, directory: string, origin: string): Promise<string> => {
  const hub = await open(memoryStorage());
  nodesByBoots.set(boots, hub);
  await hub.create({ kind: "stock", area: SHOP, quantity: 100_000 }, { uuid: STOCK });
  const { members } = await serve(hub, { directory, origin });
  return members.invite({ name: SHOP, reads: [SHOP], writes: [SHOP] });
};

/** Joins a shop, which then sells once after each of its boots. It is online only after the last boot. */
export const startShop = async (boots: number, directory: string, token: string): Promise<void> => {
  const storage = memoryStorage();
  let shop = await open(storage);
  const network = await serve(shop, { directory });
  await network.members.join(token);
  await network.close();
  for (let boot = 0; boot < boots; boot += 1) {
    await shop.close();
    storage.marker?.write("");
    shop = await open(storage);
    await storeSale(shop);
  }
  if (shop.ruv().size < boots) throw new Error(`The shop has only ${shop.ruv().size} writers after ${boots} boots.`);
  nodesByBoots.set(boots, shop);
  await serve(shop, { directory });
};

/** Makes `count` sales, each of which reaches the hub in a pull of its own. */
export const sell = async (boots: number, count: number): Promise<void> => {
  const shop = nodesByBoots.get(boots) as Replica;
  for (let left = count; left > 0; left -= 1) {
    await storeSale(shop);
    await shop.waitUntilSent(PATIENCE);
  }
};

export const entryBytes = (boots: number): number => nodesByBoots.get(boots)?.status().totals.recordBytes ?? 0;

export const sample = (): TrafficSample & { readonly processorMs: number } => ({
  ...sampleTraffic(),
  processorMs: processorMs(),
});

/** Stores a till's running total, as the sync route does. */
const storeSale = (shop: Replica): Promise<unknown> => {
  sales += 1;
  return shop.modify(STOCK, { quantity: { by: CLIENT, step: sales, total: -sales } });
};
