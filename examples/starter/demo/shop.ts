// The process of one shop in the demonstration.
import { startShop } from "../server/shop.ts";
import { PAGE_DIRECTORIES, settingsOf } from "./chain.ts";
import { answerCalls } from "./node-process.ts";

const { SHOP: shop = "", SHOP_PORT: port, JOIN_TOKEN: joinToken } = process.env;

await startShop({
  ...settingsOf(shop),
  shop,
  joinToken,
  port: Number(port),
  pageDirectory: PAGE_DIRECTORIES.till,
});
answerCalls({});
