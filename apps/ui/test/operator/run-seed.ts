import { Difference } from "../../../../packages/concordat/test/same-call/difference.js";
import { drawSchema } from "../../../../packages/concordat/test/same-call/draw/draw-schema.js";
import { World } from "../../../../packages/concordat/test/same-call/world.js";
import { enterRegion, REGIONS, type Region } from "./browser.js";
import { printedEntryCanBePutBack } from "./command-property.js";
import * as formProperties from "./form-properties.js";
import { Shop } from "./shop.js";

const PROPERTIES = { ...formProperties, printedEntryCanBePutBack };

/**
 * Checks every property with the schema of a seed, and returns a report for each failure. Six consecutive seeds cover
 * every region with and without history.
 */
export const runSeed = async (seed: number, trace: World["trace"] = () => undefined): Promise<string[]> => {
  const [region, hasHistory] = [REGIONS[seed % REGIONS.length] as Region, seed % 2 === 0];
  const reports: string[] = [];
  for (const [name, check] of Object.entries(PROPERTIES)) {
    const world = new World(`${seed} ${name}`, drawSchema(seed), "", trace);
    world.onClose(enterRegion(region));
    try {
      const shop = await Shop.open(world, region, hasHistory);
      trace(() => `\n${name} with ${JSON.stringify(shop.schema.kinds?.item)}`);
      await check(shop);
    } catch (error) {
      const where = `${name}, in ${region.locale} ${hasHistory ? "with" : "without"} history`;
      const detail = error instanceof Difference ? error.message : (error as Error).stack;
      reports.push(`Seed ${seed} fails ${where}.\n  ${detail}\n  Replay: npm run campaign operator -- --seed ${seed}`);
    } finally {
      await world.close();
    }
  }
  return reports;
};
