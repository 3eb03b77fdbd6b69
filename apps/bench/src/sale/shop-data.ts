import { sized } from "../sized.js";

/* The data that Concordat and its peers share. */

export const PRODUCTS: number = sized(10_000, 200);
export const PAGE_SIZE = 20;
const CATEGORIES = 10;

/**
 * Every database starts with this many sales. In an empty database, a sale's rows share a few pages, so the first sales
 * would write far fewer pages than the later sales.
 */
export const EARLIER_SALES: number = sized(1_000, 2);

/** The till does not read this area, so it does not download the earlier sales. */
export const EARLIER_AREA = "south";

/** No two products have the same price, so a price is enough to continue a list. */
export const productAt = (at: number) => ({
  sku: `sku-${at}`,
  title: `Loose leaf tea, number ${at}`,
  category: categoryOf(at),
  cents: 100 + ((at * 37) % PRODUCTS),
});

export const categoryOf = (number: number): string => `category-${number % CATEGORIES}`;

/** Returns the number of the product that a lookup or a bulk change selects. */
export const scattered = (number: number): number => (number * 7) % PRODUCTS;

/** How a shop is set up. The peers have only one setup. */
export interface ShopSetup {
  readonly schema: "plain" | "starter";
  readonly hasHistory: boolean;
  /** Whether the sync route passes each write to `allows`. */
  readonly hasAllows: boolean;
}

export const PLAIN_SETUP: ShopSetup = { schema: "plain", hasHistory: false, hasAllows: false };
