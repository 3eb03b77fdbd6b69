import type { Transaction } from "../shared/kinds.ts";
import { SHOPS } from "./chain.ts";

const PRODUCTS = [
  { name: "Flat white", category: "Drinks", cents: 380, icon: "coffee" },
  { name: "Green tea", category: "Drinks", cents: 290, icon: "leaf" },
  { name: "Lemonade", category: "Drinks", cents: 340, icon: "soda" },
  { name: "Orange juice", category: "Drinks", cents: 420, icon: "citrus" },
  { name: "Butter croissant", category: "Bakery", cents: 240, icon: "croissant" },
  { name: "Carrot cake", category: "Bakery", cents: 450, icon: "cake" },
  { name: "Oat cookie", category: "Bakery", cents: 190, icon: "cookie" },
  { name: "Sourdough loaf", category: "Bakery", cents: 560, icon: "wheat" },
  { name: "Club sandwich", category: "Lunch", cents: 690, icon: "sandwich" },
  { name: "Garden salad", category: "Lunch", cents: 750, icon: "salad" },
  { name: "Pizza slice", category: "Lunch", cents: 480, icon: "pizza" },
  { name: "Tomato soup", category: "Lunch", cents: 590, icon: "soup" },
];

/** Fills an empty database with the shops, the products and their stock. */
export const seedCatalogue = async ({ kinds }: Transaction): Promise<void> => {
  if ((await kinds.shop.count()) > 0) return;
  for (const { code, name } of SHOPS) await kinds.shop.create({ code, name });
  for (const attributes of PRODUCTS) {
    const product = await kinds.product.create(attributes);
    for (const { code } of SHOPS) await kinds.stock.create({ area: code, product, quantity: 40 });
  }
};
