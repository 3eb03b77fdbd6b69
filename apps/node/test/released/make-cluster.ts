import { once } from "node:events";
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { concordat, startServer, stopServer, until } from "./make-commands.js";
import { HQ_PORT, type ShownCluster, shownMember } from "./shown-cluster.js";

/**
 * Creates three nodes under `directory`: a full node (`hq`), an outbound-only node (`laptop`) and a site (`shop`). They
 * share a schema, and `hq` has two imports that can be undone. The laptop and the shop each have unsent writes that
 * they made while `hq` was offline. The shop was killed instead of being shut down.
 */
export const makeCluster = async (directory: string): Promise<ShownCluster> => {
  const [hq, laptop, shop] = [join(directory, "hq"), join(directory, "laptop"), join(directory, "shop")];
  for (const node of [hq, laptop, shop]) await mkdir(node, { recursive: true });
  await concordat(hq, ["init", "--origin", `repl://localhost:${HQ_PORT}`]);
  const hqServer = await startServer(hq);
  await concordat(hq, ["schema", "set", "product.price", "type=number", "required"]);
  await concordat(hq, ["schema", "set", "product.sku", "unique"]);
  await concordat(hq, ["schema", "set", "product.area", "type=string"]);
  await concordat(hq, ["schema", "set", "sold", "merge=counter"]);
  await concordat(hq, ["schema", "set", "parcel.area", "type=string", "fixed=false"]);

  await joinWith(laptop, hq, ["--name", "laptop"]);
  await joinWith(shop, hq, ["--name", "shop", "--reads", "all,shop", "--writes", "shop"]);
  const [laptopServer, shopServer] = [await startServer(laptop), await startServer(shop)];

  await importCsv(hq, "products.csv", ["product,all,tea,480", "product,all,coffee,650"]);
  await importCsv(hq, "prices.csv", ["product,all,tea,490", "product,all,cocoa,520"]);
  const salaries = await put(hq, { title: "salaries" });
  const order = await put(shop, { title: "order", sold: 2 });
  const transferred = await put(shop, { kind: "parcel", title: "transferred" });
  await arrives(transferred, hq);
  await concordat(hq, ["entry", "patch", transferred, '{"area":"elsewhere"}']);
  const notice = await put(hq, { title: "notice", area: "all" });
  for (const node of [laptop, shop]) await arrives(notice, node);

  await stopServer(hqServer);
  await concordat(shop, ["entry", "patch", order, '{"title":"paid","sold":5}']);
  const offlineOrder = await put(shop, { title: "offline order" });
  const offlineNote = await put(laptop, { title: "offline note", area: "all" });
  const shown = (node: string) => shownMember((...args) => concordat(node, args));
  const [shownLaptop, shownShop] = [await shown(laptop), await shown(shop)];
  await stopServer(laptopServer);
  shopServer.kill("SIGKILL");
  await once(shopServer, "exit");

  const restarted = await startServer(hq);
  const shownHq = await shown(hq);
  await stopServer(restarted);
  return {
    shownAt: new Date().toISOString(),
    uuids: { salaries, order, transferred, offlineOrder, offlineNote },
    nodes: { hq: shownHq, laptop: shownLaptop, shop: shownShop },
  };
};

const joinWith = async (node: string, inviter: string, options: readonly string[]): Promise<void> => {
  const { token } = JSON.parse(await concordat(inviter, ["invite", ...options, "--json"]));
  await concordat(node, ["join", token]);
};

const importCsv = async (node: string, file: string, rows: readonly string[]): Promise<void> => {
  await writeFile(join(node, file), ["kind,area,sku,price", ...rows, ""].join("\n"));
  await concordat(node, ["import", file, "--key", "sku", "--yes"]);
};

const put = async (node: string, attributes: object): Promise<string> =>
  JSON.parse(await concordat(node, ["entry", "put", JSON.stringify(attributes), "--json"])).uuid;

const arrives = (uuid: string, node: string): Promise<boolean> =>
  until(`${node} has ${uuid}`, async () => (await concordat(node, ["export"])).includes(uuid) || undefined);
