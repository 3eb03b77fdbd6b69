// `npm run dev` runs a whole chain on this machine, and deploys each change that you save.
import { resolve } from "node:path";
import { watch } from "chokidar";
import Provider from "oidc-provider";
import { build } from "vite";
import { print } from "../server/log.ts";
import { createIssuer } from "./issuer.mjs";
import { NodeProcess } from "./node-process.ts";
import { reservePorts } from "./ports.ts";

const ports = await reservePorts().catch((error: Error) => {
  print(error.message);
  process.exit(1);
});
// The addresses in chain.ts depend on this variable, in this process and in the nodes' processes.
process.env.PORT = String(ports.firstPort);
const { ISSUER, OWNER_URL, PAGE_DIRECTORIES, SHOPS, TILLS, tillUrlOf } = await import("./chain.ts");

const CTRL_C = "\u0003";

const headquarters = new NodeProcess("demo/headquarters.ts");
const shops = SHOPS.map((shop) => ({ ...shop, node: new NodeProcess("demo/shop.ts") }));

type RunningShop = (typeof shops)[number];

const startIssuer = (): Promise<void> => {
  const tills = SHOPS.flatMap((shop) =>
    TILLS.filter(({ area }) => area === shop.code).map(({ code }) => ({
      name: code,
      claims: { till: code },
      pageUrl: tillUrlOf(shop),
    })),
  );
  const owner = { name: "owner", claims: { roles: ["owner"] }, pageUrl: OWNER_URL };
  return createIssuer(Provider, { url: ISSUER, accounts: [...tills, owner], tokenSeconds: 600 }).start();
};

/** Makes a real build, because a page from Vite's development server cannot open offline. */
const buildPages = async (): Promise<void> => {
  Object.assign(process.env, { VITE_ISSUER: ISSUER, VITE_CLIENT_ID: "till" });
  const buildPage = (configFile: string, directory: string) =>
    build({ configFile, logLevel: "warn", build: { outDir: resolve(directory) } });
  await buildPage("vite.config.ts", PAGE_DIRECTORIES.till);
  await buildPage("vite.owner.config.ts", PAGE_DIRECTORIES.owner);
};

const startShop = async ({ code, node, port }: RunningShop): Promise<void> =>
  node.start({ SHOP: code, SHOP_PORT: String(port), JOIN_TOKEN: await headquarters.call("invite", code) });

const restartNodes = async (): Promise<void> => {
  for (const { node } of shops) await node.stop();
  await headquarters.stop();
  await headquarters.start();
  for (const shop of shops) await startShop(shop);
};

const printAddresses = async (): Promise<void> => {
  print("");
  for (const shop of shops) print(`  ${shop.name.padEnd(14)}${tillUrlOf(shop)}`);
  print(`  Owner's page  ${OWNER_URL}
  Database      ${await headquarters.call("openWebUi")}

  n, s  Cut or restore a shop's link to headquarters.
  N, S  Stop or start a shop's node.
  h     Print a new address for the database's web UI. Each address works once.
  q     Quit. The data stays in the folder "data".
`);
};

const handleKey = async (key: string): Promise<void> => {
  if (key === "h") return printAddresses();
  const shop = shops.find(({ code }) => code.startsWith(key.toLowerCase()));
  if (!shop) return;
  if (key === key.toLowerCase())
    return print(`The link to ${shop.name} is ${await headquarters.call("toggleLink", shop.code)}.`);
  await (shop.node.isRunning ? shop.node.stop() : startShop(shop));
  print(`The node of ${shop.name} is ${shop.node.isRunning ? "up" : "down"}.`);
};

const changedFiles: string[] = [];

/** Upgrades the nodes before the page, because a node rejects attributes that it does not know. */
const deployChanges = async (): Promise<void> => {
  const files = changedFiles.splice(0);
  if (files.length === 0) return;
  if (files.some((file) => /^(server|shared)/.test(file))) {
    await restartNodes();
    await printAddresses();
  }
  await buildPages();
  print("Deployed. Each till reloads once its basket is empty.");
};

let queue = Promise.resolve();

/** Runs a task after the earlier tasks. A failure is only printed, so that a typo does not end the demonstration. */
const enqueue = (task: () => Promise<void>): void => {
  queue = queue.then(task).catch((error) => print(String(error)));
};

print("Starting headquarters and two shops...");
await buildPages();
await ports.release();
await startIssuer();
await restartNodes();
await printAddresses();

watch(["owner", "server", "shared", "till", "ui"], { ignoreInitial: true }).on("all", (_event, file) => {
  changedFiles.push(file);
  // An editor often saves several files at once.
  setTimeout(() => enqueue(deployChanges), 300);
});

if (process.stdin.isTTY) process.stdin.setRawMode(true);
for await (const keys of process.stdin.setEncoding("utf8"))
  for (const key of keys) {
    if (key === "q" || key === CTRL_C) process.exit();
    enqueue(() => handleKey(key));
  }
