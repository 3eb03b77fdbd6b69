// `npm start` runs one real node. Every confirmed write is on disk, so the process may be stopped at any time.
import { existsSync } from "node:fs";
import { startHeadquarters } from "./headquarters.ts";
import { log, print } from "./log.ts";
import { parseSettings } from "./settings.ts";
import { startShop } from "./shop.ts";

try {
  if (existsSync(".env")) process.loadEnvFile();
  const settings = parseSettings(process.env);
  if (!existsSync(settings.pageDirectory)) throw new Error('The page is missing. Run "npm run build" first.');
  if ("shop" in settings) {
    await startShop(settings);
    print(`The shop "${settings.shop}" listens on http://127.0.0.1:${settings.port}.`);
  } else {
    await startHeadquarters(settings);
    print(`Headquarters listens on ${settings.origin} and http://127.0.0.1:${settings.port}.`);
  }
} catch (error) {
  log.error("start_failed", error instanceof Error ? error.message : String(error));
  process.exit(1);
}
