import { postgresStorage } from "@concordat/storage-postgres";
import { startPostgres } from "@concordat/storage-postgres/testing";
import pg from "pg";
import { countedStorage } from "../fleet/counted-storage.js";
import { countStatements } from "../storage/count-statements.js";
import { Chain } from "./chain.js";
import type { Counts } from "./grown-counts.js";

const SITES = 40;

/** The ways in which the sites sell, by name. Each makes as many sales as there are sites. */
export const HUB_SALES: Readonly<Record<string, (chain: Chain) => Promise<void>>> = {
  "hub-sale": (chain) => chain.sellInTurn(SITES),
  "hub-rush": (chain) => chain.rush(),
};

/**
 * Counts the statements and commits per sale of a hub on PostgreSQL. Calls are not counted, because they depend on how
 * the server's replies are split into packets. Returns `undefined` if PostgreSQL is not installed.
 */
export const countHubSales = async (): Promise<Record<string, Counts> | undefined> => {
  const server = await startPostgres({ fsync: false });
  if (server === undefined) return undefined;
  let [statements, commits] = [0, 0];
  const stopCounting = countStatements(pg, () => {
    statements += 1;
  });
  const storage = countedStorage(
    postgresStorage(server.url),
    () => undefined,
    () => {
      commits += 1;
    },
  );
  try {
    const chain = await Chain.open(storage, SITES);
    // The first sales open the sessions and fill the row cache.
    await chain.rush();
    const counted: Record<string, Counts> = {};
    for (const [name, sell] of Object.entries(HUB_SALES)) {
      [statements, commits] = [0, 0];
      await sell(chain);
      counted[name] = { statements: perSale(statements), commits: perSale(commits) };
    }
    await chain.close();
    return counted;
  } finally {
    stopCounting();
    await server.stop();
  }
};

const perSale = (total: number): number => Number((total / SITES).toFixed(2));
