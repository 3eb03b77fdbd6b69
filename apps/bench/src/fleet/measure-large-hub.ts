import { join } from "node:path";
import { enrolSites } from "@concordat/cluster/testing";
import { freePort } from "../../../node/test/testing/free-port.js";
import { sized } from "../sized.js";
import { endSubjects, startSubject } from "../subject/start-subject.js";
import { temporaryDirectory } from "../subject/temporary-directory.js";
import { costOf, numberText, type Print, startHub } from "./hub-process.js";
import { loadHub } from "./load-hub.js";

const FOREIGN_ORDERS = sized(9_000, 10);
const MOVED_ORDERS = sized(200, 1);
const SITES_MAX = 500;

export interface LargeHubOptions {
  readonly orders: number;
  readonly sites: number;
  /** A directory that keeps the loaded hub for later runs. Each run measures a copy. */
  readonly cache: string | undefined;
}

/**
 * Measures a hub with `orders` orders in 1,000 areas and a heap of 1 GiB, and prints a Markdown table line by line.
 * With more than one site, it also measures a backup, the refresh of a second hub, and the sites' switch to that hub.
 */
export const measureLargeHub = async (options: LargeHubOptions, print: Print): Promise<void> => {
  const { orders, sites } = options;
  if (!Number.isInteger(orders) || orders < 1)
    throw new RangeError(`--orders must be a positive integer, but got ${orders}.`);
  if (!Number.isInteger(sites) || sites < 1 || sites > SITES_MAX)
    throw new RangeError(`With --orders, --sites must be one number from 1 to ${SITES_MAX}.`);
  print(`| A hub with ${numberText(orders)} orders | Rows read | CPU time | Elapsed | Largest heap |`);
  print("| --- | ---: | ---: | ---: | ---: |");
  await runJobs(options, print).finally(endSubjects);
};

const runJobs = async ({ cache, orders, sites }: LargeHubOptions, print: Print): Promise<void> => {
  const base = temporaryDirectory("orders");
  const directory = join(base, "hub");
  const { origin, product } = await loadHub(directory, orders, cache, print);
  const others = Array.from({ length: sites - 1 }, (_, at) => `shop-${at + 1}`).map((name) => ({
    name,
    directory: join(base, name),
  }));
  const shops = startSubject("shops");
  const hub = startHub();
  const measure = async (label: string, work: () => Promise<unknown>, subject = hub): Promise<void> =>
    print(`| ${label} | ${await costOf(subject, work)} |`);

  let price = 0;
  const changePrice = async (): Promise<void> => {
    price += 1;
    await hub.setPrice(product, price);
    await shops.showPrice(product, price);
  };
  await enrolSites(directory, others);
  await measure("Start", () => hub.open(directory, origin));
  const token = await hub.invite("shop-0");
  const copied = numberText(1_000 + Math.ceil(orders / 1_000));
  await measure(`A shop joins, and copies ${copied} entries`, () =>
    shops.startShop("shop-0", join(base, "shop-0"), token),
  );
  const elsewhere = `after ${numberText(FOREIGN_ORDERS)} orders elsewhere`;
  await hub.addOrders(FOREIGN_ORDERS, sites);
  await measure(`One price for a shop, ${elsewhere}`, changePrice);
  await shops.sell(["shop-0"]);
  await measure("One sale with one site", () => shops.sell(["shop-0"]));
  await hub.moveOrders(MOVED_ORDERS);
  await measure(`One price for a shop, after ${MOVED_ORDERS} moves elsewhere`, changePrice);
  await measure("`concordat areas`", () => hub.listAreas());
  await measure("The first list of conflicts", () => hub.listConflicts());
  await measure("The next list of conflicts", () => hub.listConflicts());
  if (sites === 1) return;

  await measure(`${others.length} more sites copy their data at once`, () =>
    Promise.all(others.map((one) => shops.startShop(one.name, one.directory))),
  );
  await shops.sell(others.map(({ name }) => name));
  await measure(`One sale among ${sites} sites`, () => shops.sell(["shop-0"]));
  await hub.addOrders(FOREIGN_ORDERS, sites);
  await measure(`${sites} sites catch up at once, ${elsewhere}`, changePrice);
  await measure("Back up", () => hub.backUp());

  const second = startHub();
  const secondOrigin = `repl://127.0.0.1:${await freePort()}`;
  await second.open(join(base, "second"), secondOrigin);
  const invitation = await hub.invite();
  const refresh = async (): Promise<void> => {
    await measure("Supply a refresh to a second hub", () => second.join(invitation));
    await second.rest();
  };
  await measure("Second hub: refresh, and build the area feed", refresh, second);
  await shops.learnOf(secondOrigin);
  await hub.close();
  await measure(`Second hub: ${sites} sites switch to it`, () => shops.switchTo(secondOrigin), second);
};
