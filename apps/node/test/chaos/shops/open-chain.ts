import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { Uuid } from "@concordat/client";
import { Random } from "../../fuzz/random.js";
import { freePort } from "../../testing/free-port.js";
import { ApiWriter } from "./api-writer.js";
import { BackOffice, installBridge } from "./back-office.js";
import { type Chain, DAEMON_SHOP, EMBEDDED_SHOP, LMDB_HUB, POSTGRES_HUB, SHOPS } from "./chain.js";
import { ChainNode, type NodeSettings, wifi } from "./chain-node.js";
import { headquartersUrlOf } from "./drill.js";
import { formatToml } from "./format-toml.js";
import { APPLICATION, HEADQUARTERS_APPLICATION, type Installation, installReleasedClient } from "./installation.js";
import { AUDIENCE } from "./issuer.js";
import { type Attributes, expectRows, KINDS } from "./ledger.js";
import type { Plan } from "./plan.js";
import type { SellerSettings } from "./seller.js";
import { Tablet } from "./tablet.js";

/** Shop 9 has no node of its own, so its tablets sync with the hubs. */
export const CLERKS = [
  { user: "ann", shop: "7", home: DAEMON_SHOP },
  { user: "bob", shop: "7", home: DAEMON_SHOP },
  { user: "cleo", shop: "8", home: EMBEDDED_SHOP },
  { user: "dan", shop: "8", home: EMBEDDED_SHOP },
  { user: "eve", shop: "9", home: LMDB_HUB },
  { user: "finn", shop: "9", home: POSTGRES_HUB },
];

/** Each hub sells in the area of the shop that starts at the other hub, so its sales cross two links. */
const WRITERS = [
  { home: LMDB_HUB, area: EMBEDDED_SHOP, productArea: "all" },
  { home: POSTGRES_HUB, area: DAEMON_SHOP, productArea: "all" },
  ...SHOPS.map((shop) => ({ home: shop, area: shop, productArea: shop })),
];

const CLERK_RULE = {
  claim: "shop",
  match: "*",
  reads: ["all"],
  writes: ["shop-{match}"],
  kinds: ["sale", "line", "stock", "till"],
};
const READ_ONLY_KINDS = ["product", "price"];
const POLL_SECONDS = 5;
const OFFLINE_GRACE_MS = 86_400_000;

interface Setup {
  readonly chain: Chain;
  readonly plan: Plan;
  /** The client with which the tablets start. */
  readonly client: Installation["client"];
}

/** Starts the hubs and the shops, and signs the tablets in. Nobody sells yet. */
export const openChain = async (chain: Chain, plan: Plan, nextShop: string | undefined): Promise<void> => {
  const isUpgraded = plan.procedures.some(({ name }) => name === "upgrade");
  const setup = {
    chain,
    plan,
    client: isUpgraded ? await installReleasedClient(chain.directory) : chain.current.client,
  };
  const first = await (plan.isDrill ? startBridgedHub(setup) : startLmdbHub(setup));
  await Promise.all([
    startDaemonShop(setup, first),
    startPostgresHub(setup, first).then((second) => startEmbeddedShop(setup, second, nextShop)),
  ]);
  await addSellers(setup, first);
  for (const node of chain.nodes)
    await chain.timeline.until(`${node.name} has the tills`, async () =>
      expectRows(node.name, await node.rows(), chain.ledger.live(node.settings.areas)),
    );
  await Promise.all(chain.tablets.map((tablet) => tablet.load().then(() => tablet.sync())));
};

const startLmdbHub = async (setup: Setup): Promise<ChainNode> => {
  const hub = await initializeHub(setup, LMDB_HUB);
  await startDaemon(setup, hub);
  await writeFile(join(hub.settings.directory, "kinds.json"), JSON.stringify(KINDS));
  await hub.run("schema", "apply", "kinds.json");
  return hub;
};

/** Starts the first hub as an application, because a daemon cannot run the bridge. */
const startBridgedHub = async (setup: Setup): Promise<ChainNode> => {
  const { directory, postgres } = setup.chain;
  await installBridge(postgres);
  const usesPostgres = setup.plan.hasPostgresHeadquarters === true;
  const hub = await addNode(setup, LMDB_HUB, { application: join(directory, HEADQUARTERS_APPLICATION), usesPostgres });
  const bindAddress = await exposeHub(setup, hub);
  await configureApplication(setup, hub, {
    backupEveryMs: 86_400_000,
    bridgeUrl: postgres.url,
    storageUrl: usesPostgres ? headquartersUrlOf(setup.chain) : undefined,
    listener: { origin: hub.origin, bindAddress },
  });
  await hub.start();
  return hub;
};

const startPostgresHub = async (setup: Setup, inviter: ChainNode): Promise<ChainNode> => {
  const hub = await initializeHub(setup, POSTGRES_HUB, { usesPostgres: true });
  const url = new URL(`${setup.chain.postgres.url}?schema=hub`);
  url.port = String(await setup.chain.network.expose("postgres", Number(url.port)));
  await hub.admin.editConfig(
    (text) => `${text}\n[storage]\n${formatToml({ type: "postgres", url, sql_entries: true })}`,
  );
  await hub.run("join", await invite(inviter));
  await startDaemon(setup, hub);
  return hub;
};

const startDaemonShop = async (setup: Setup, hub: ChainNode): Promise<void> => {
  const shop = await addNode(setup, DAEMON_SHOP, { areas: ["all", DAEMON_SHOP] });
  await shop.run("join", await inviteShop(hub, shop));
  await startDaemon(setup, shop, { offline_grace: `${OFFLINE_GRACE_MS}ms` });
};

const startEmbeddedShop = async (setup: Setup, hub: ChainNode, nextShop: string | undefined): Promise<void> => {
  const { chain } = setup;
  const shop = await addNode(setup, EMBEDDED_SHOP, {
    areas: ["all", EMBEDDED_SHOP],
    application: nextShop ?? join(chain.directory, APPLICATION),
    stopExitCode: nextShop ? 143 : 0,
  });
  await configureApplication(setup, shop);
  await writeFile(join(shop.settings.directory, "invitation"), await inviteShop(hub, shop));
  await shop.start();
};

const configureApplication = async ({ chain, plan }: Setup, node: ChainNode, more?: object): Promise<void> => {
  const { areas, directory, syncPort } = node.settings;
  const rights = { clerk: { ...CLERK_RULE, readOnlyKinds: READ_ONLY_KINDS } };
  const settings = {
    port: syncPort,
    replica: { kinds: KINDS, pollIntervalMs: POLL_SECONDS * 1_000, switchAfterMs: plan.switchAfterMs },
    login: { issuer: chain.issuer.url, audience: AUDIENCE, rights, ...(areas && { offlineGraceMs: OFFLINE_GRACE_MS }) },
    ...more,
  };
  await writeFile(join(directory, node.configName), JSON.stringify(settings));
};

const addNode = async ({ chain, plan }: Setup, name: string, more?: Partial<NodeSettings>): Promise<ChainNode> => {
  const syncPort = await freePort();
  const syncUrl = `http://127.0.0.1:${await chain.network.expose(wifi({ name }), syncPort)}/sync`;
  const directory = join(chain.directory, name);
  const settings = { name, directory, syncPort, syncUrl, hasMemoryProbe: plan.isSoak, ...more };
  const node = new ChainNode(settings, chain.current.command, chain.timeline);
  chain.nodes.push(node);
  return node;
};

const initializeHub = async (setup: Setup, name: string, more?: Partial<NodeSettings>): Promise<ChainNode> => {
  const hub = await addNode(setup, name, more);
  const bindAddress = await exposeHub(setup, hub);
  await hub.run("init", "--origin", String(hub.origin));
  await hub.admin.editConfig((text) => text.replace(/^bindaddress = .*/m, `bindaddress = "${bindAddress}"`));
  return hub;
};

/** Gives a hub an origin behind a proxy, and returns the address on which the hub must listen. */
const exposeHub = async ({ chain }: Setup, hub: ChainNode): Promise<string> => {
  const port = await freePort();
  hub.origin = `repl://127.0.0.1:${await chain.network.expose(hub.name, port, chain.nodes)}`;
  return `127.0.0.1:${port}`;
};

const startDaemon = async ({ chain, plan }: Setup, node: ChainNode, moreSync: object = {}): Promise<void> => {
  const { admin, settings } = node;
  const sync = formatToml({
    bindaddress: `127.0.0.1:${settings.syncPort}`,
    issuer: chain.issuer.url,
    audience: AUDIENCE,
    deleted_references: "reject",
    ...moreSync,
  });
  const rule = formatToml({ ...CLERK_RULE, read_only_kinds: READ_ONLY_KINDS });
  await admin.addReplicationLines(
    formatToml({ task_poll_interval: POLL_SECONDS, switch_after: `${plan.switchAfterMs}ms` }),
  );
  await admin.editConfig((text) => `${text}\n[sync]\n${sync}\n[sync.rights.clerk]\n${rule}`);
  await node.start();
};

const invite = async (hub: ChainNode, ...options: string[]): Promise<string> =>
  JSON.parse(await hub.run("invite", "--json", ...options)).token;

const inviteShop = (hub: ChainNode, { name }: ChainNode): Promise<string> =>
  invite(hub, "--name", name, "--reads", `all,${name}`, "--writes", name, "--gives", "none");

const addSellers = async ({ chain, client, plan }: Setup, hub: ChainNode): Promise<void> => {
  const { issuer, ledger, timeline } = chain;
  const create = async (attributes: Attributes): Promise<Uuid> => {
    const uuid = await hub.admin.put(attributes);
    ledger.write(uuid, attributes);
    return uuid as Uuid;
  };
  const stockByArea = new Map<string, Uuid>();
  const prepare = async (name: string, home: string, area: string): Promise<SellerSettings> => {
    const stock = stockByArea.get(area) ?? (await create({ kind: "stock", area, sold: 0, voided: 0 }));
    stockByArea.set(area, stock);
    const random = Random.ofCase(plan.seed, chain.sellers.length);
    return { name, home: chain.node(home), area, stock, pauseMsMax: plan.salePauseMsMax, ledger, random, timeline };
  };
  for (const { home, shop, user } of CLERKS) {
    const settings = await prepare(user, home, `shop-${shop}`);
    chain.tablets.push(new Tablet(settings, await create({ kind: "till", area: settings.area }), issuer, client));
  }
  for (const { area, home, productArea } of WRITERS) {
    const settings = await prepare(`the writer at ${home}`, home, area);
    chain.writers.push(new ApiWriter(settings, await create({ kind: "product", area: productArea })));
  }
  if (plan.isDrill)
    chain.backOffice = new BackOffice(await prepare("the back office", LMDB_HUB, "shop-9"), chain.postgres);
};
