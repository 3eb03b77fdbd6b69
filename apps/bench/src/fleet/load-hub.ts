import { existsSync } from "node:fs";
import { cp, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { Uuid } from "@concordat/crdt";
import { freePort } from "../../../node/test/testing/free-port.js";
import { endSubjects } from "../subject/start-subject.js";
import { costOf, numberText, type Print, startHub } from "./hub-process.js";

interface LoadedHub {
  readonly origin: string;
  /** The UUID of a product that every site reads. */
  readonly product: Uuid;
}

/**
 * Creates a stopped hub with `orders` orders in `directory`. With a `cache` directory, the hub in that directory
 * receives the orders that it lacks, and is then copied.
 */
export const loadHub = async (
  directory: string,
  orders: number,
  cache: string | undefined,
  print: Print,
): Promise<LoadedHub> => {
  const loaded = await growHub(cache ?? directory, orders, print);
  if (cache !== undefined) await cp(cache, directory, { recursive: true });
  return loaded;
};

const growHub = async (directory: string, orders: number, print: Print): Promise<LoadedHub> => {
  const file = join(directory, "loaded.json");
  const earlier = existsSync(file) ? (JSON.parse(await readFile(file, "utf8")) as LoadedHub) : undefined;
  const origin = earlier?.origin ?? `repl://127.0.0.1:${await freePort()}`;
  // A large young generation lets the objects of a commit die before the garbage collector has to copy them.
  const hub = startHub("--min-semi-space-size=256", "--max-semi-space-size=256");
  await hub.open(directory, origin);
  const loaded = earlier ?? { origin, product: await hub.seed() };
  await writeFile(file, JSON.stringify(loaded));
  const missing = orders - (await hub.countOrders());
  if (missing < 0) throw new RangeError(`${directory} has more than ${orders} orders. Use another --cache directory.`);
  if (missing > 0)
    print(`| Load ${numberText(missing)} orders | ${await costOf(hub, () => hub.addOrders(missing, 0))} |`);
  await hub.close();
  await endSubjects();
  return loaded;
};
