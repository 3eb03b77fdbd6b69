import { eventually } from "../testing/eventually.js";
import type { TestNode } from "../testing/node.js";
import { createCaller, createNode } from "../testing/nodes.js";

/** A small chain of tea shops. */
export interface DemoCluster {
  readonly hq: TestNode;
  readonly standby: TestNode;
  readonly shops: readonly TestNode[];
  readonly products: readonly string[];
}

const TEAS = ["Assam", "Darjeeling", "Earl Grey", "Gunpowder", "Jasmine", "Lapsang", "Matcha", "Oolong", "Sencha"];

const SCHEMA: Readonly<Record<string, readonly string[]>> = {
  "product.name": ["type=string", "required", "unique"],
  "product.price": ["type=number", "required", "ordered"],
  "product.tags": ["type=string", "merge=set", "index"],
  "product.stock": ["merge=counter"],
  "order.number": ["type=integer", "uniqueWith=area"],
  "order.customer": ["type=string"],
  "order.product": ["reference=product", "required"],
  "order.state": ["type=string", "default=paid"],
};

/** Starts two full nodes and the named shops, with a schema, products, orders, a backup, tokens and an invitation. */
export const startDemoCluster = async (names: readonly string[]): Promise<DemoCluster> => {
  const [hq, standby] = [await createNode(), await createNode()];
  await Promise.all([hq.start(), standby.start()]);
  await hq.json("history", "on");
  const products: string[] = [];
  for (const [index, name] of TEAS.entries())
    products.push(await hq.put({ kind: "product", area: "all", name, price: 9.5 + index }));
  for (const [name, rules] of Object.entries(SCHEMA)) await hq.ask("POST", "/v1/admin/rules", { name, rules });
  const invite = async (request: object): Promise<string> =>
    (await hq.ask<{ token: string }>("POST", "/v1/admin/invitations", request)).token;
  const shopRequest = (name: string, index: number) => ({
    name,
    reads: ["all", index % 2 === 0 ? "north" : "south", name],
    writes: [name],
  });
  await standby.json("join", await invite({}));
  const shops: TestNode[] = [];
  for (const [index, name] of names.entries()) {
    const shop = await createCaller(name);
    await shop.json("join", await invite(shopRequest(name, index)));
    await shop.start();
    const order = await shop.put({ kind: "order", number: 1_001, product: products[index] });
    await eventually(() => hq.has(order), Boolean);
    shops.push(shop);
  }
  await invite(shopRequest("winterthur", 0));
  await hq.ask("POST", "/v1/admin/backups");
  await hq.ask("POST", "/v1/admin/tokens", { name: "web-shop", scope: "write", everywhere: true });
  await hq.ask("POST", "/v1/admin/tokens", { name: "prometheus", scope: "monitor", lifetimeMs: 90 * 86_400_000 });
  return { hq, standby, shops, products };
};

/** Makes the two full nodes set different prices for a product while replication between them is paused. */
export const disagreeOnPrice = async ({ hq, standby, products: [product = ""] }: DemoCluster): Promise<void> => {
  await hq.pause(standby);
  await hq.patch(product, { price: 13.5 });
  await standby.patch(product, { price: 14.9 });
  await hq.resume(standby);
};
