// The process of one shop in the demonstration.
import { startShop } from "../server/shop.ts";
import { directoriesOf, ISSUER, PAGE_DIRECTORY } from "./chain.ts";
import { answerCalls } from "./node-process.ts";

const { SHOP: shop = "", SHOP_PORT: port, JOIN_TOKEN: joinToken } = process.env;

await startShop({
  ...directoriesOf(shop),
  shop,
  joinToken,
  issuer: ISSUER,
  audience: "till-sync",
  port: Number(port),
  pageDirectory: PAGE_DIRECTORY,
});
answerCalls({});
