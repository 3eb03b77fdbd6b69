import dns from "node:dns";
import { cp, mkdir, rm, writeFile } from "node:fs/promises";
import { connect, createServer, type Socket } from "node:net";
import { join } from "node:path";
import type { REPORTED_KINDS } from "@concordat/http-api/json";
import { saveIdentity } from "@concordat/identity";
import { onTestFinished, vi } from "vitest";
import { exchangeBootMarker } from "../testing/boot-marker.js";
import { MovableClock } from "../testing/clock-shift.js";
import { freePort } from "../testing/free-port.js";
import type { TestNode } from "../testing/node.js";
import { createCaller, createNode } from "../testing/nodes.js";
import { servingWithCertificate } from "./certificate-situations.js";
import type { Situation } from "./follow-remedy.js";
import { identityOf, impersonate, LATE_MS, QUICK } from "./link-situations.js";
import { ofOtherVersion, onFullDisk, usedToken, withoutSpaceForIndexes } from "./node-situations.js";
import { advanceChainClock, type Chain, joinedShop, type SiteSituation, startChain } from "./site-situation.js";

const DAY_MS = 86_400_000;
const HOURS_SECONDS = 3 * 3_600;

type Plant = () => Promise<SiteSituation | undefined>;

/** Applies a situation of a single node to a shop. `plant` starts the shop. */
const atShop =
  (plant: (shop: TestNode) => Promise<Situation | undefined>, way = 0): Plant =>
  async () => {
    const hub = await createNode();
    await hub.addReplicationLines(QUICK);
    await hub.start();
    const shop = await joinedShop(hub);
    const situation = await plant(shop);
    return situation && { ...situation, shop, hub, headquarters: hub, way };
  };

/** Gives a node a certificate that was created `ageMs` ago. */
const agedCertificate = (ageMs: number) => async (node: TestNode) => {
  const directory = join(node.directory, "data");
  await mkdir(directory, { recursive: true, mode: 0o700 });
  await saveIdentity(directory, identityOf(node.origin, Date.now() - ageMs));
};

const LIFETIME_MS = identityOf("repl://localhost:1").certificate.notAfterMs - Date.now();

/** Restarts a shop with a wrong clock. */
const withClock = async (chain: Chain, secondsAhead: number): Promise<SiteSituation> => {
  const { shop } = chain;
  const clock = new MovableClock(secondsAhead);
  shop.clock = clock;
  await shop.restart();
  const set = (): Promise<void> => {
    clock.secondsAhead = 0;
    return shop.restart();
  };
  return { ...chain, acts: { "set-clock": set } };
};

/** Stops the shop's hub, while the shop can still report to headquarters. */
const withoutHub = async (beforeShop = async (_: TestNode): Promise<unknown> => undefined): Promise<SiteSituation> => {
  const chain = await startChain({ hasTwoHubs: true, beforeShop });
  await chain.hub.stop();
  await chain.shop.put({ title: "unsent" });
  return { ...chain, acts: { "make-reachable": () => chain.hub.start() } };
};

const hubLoses = async (...names: readonly string[]): Promise<SiteSituation> => {
  const chain = await startChain({ hasTwoHubs: true });
  await chain.hub.stop();
  for (const name of names) await rm(join(chain.hub.directory, "data", name));
  await chain.hub.start();
  return chain;
};

const hubImpersonated = async (kind: "tls" | "plain"): Promise<SiteSituation> => {
  const chain = await startChain({ hasTwoHubs: true });
  return { ...chain, acts: { "replace-program": await impersonate(chain.hub, kind) } };
};

/** Puts a relay in front of the hub, which can hold back the data that the hub sends, or block one protocol. */
const behindRelay = async () => {
  const relay = { blockedProtocol: "", bytesLeft: Number.POSITIVE_INFINITY };
  const sockets = new Set<Socket>();
  const beforeHub = async (hub: TestNode): Promise<void> => {
    const port = await freePort();
    await hub.editConfig((text) => text.replace(`"127.0.0.1:${hub.port}"`, `"127.0.0.1:${port}"`));
    const server = createServer((near) => {
      sockets.add(near.on("error", () => undefined));
      near.once("data", (hello) => {
        if (relay.blockedProtocol !== "" && hello.includes(relay.blockedProtocol)) return void near.destroy();
        const far = connect(port, "127.0.0.1").on("error", () => undefined);
        let bytes = 0;
        far.on("close", () => near.destroy()).write(hello);
        far.on("data", (data) => {
          bytes += data.length;
          if (bytes <= relay.bytesLeft) near.write(data);
        });
        near.on("close", () => far.destroy()).pipe(far);
      });
    }).listen(hub.port, "127.0.0.1");
    onTestFinished(() => {
      cut();
      server.close();
    });
  };
  const cut = (): void => {
    for (const socket of sockets) socket.destroy();
  };
  const repair = async (): Promise<void> => {
    Object.assign(relay, { blockedProtocol: "", bytesLeft: Number.POSITIVE_INFINITY });
    cut();
  };
  return { chain: await startChain({ beforeHub }), relay, repair };
};

/** Sets up a shop that is in the middle of receiving more data than the relay lets through. */
const stalledTransfer = async (
  whileStopped = async (_: Chain): Promise<unknown> => undefined,
): Promise<SiteSituation> => {
  const { chain, relay, repair } = await behindRelay();
  await chain.shop.stop();
  for (let count = 0; count < 12; count += 1)
    await chain.hub.put({
      area: "all",
      noise: Buffer.from(crypto.getRandomValues(new Uint8Array(60_000))).toString("base64"),
    });
  await whileStopped(chain);
  relay.bytesLeft = 500_000;
  await chain.shop.start();
  return { ...chain, acts: { wait: repair } };
};

/** Sets up a shop that has taken a new writer at each of several starts, and has a budget of four. */
const restartLoop = async (writers: number): Promise<SiteSituation> => {
  const chain = await startChain({ beforeShop: (shop) => shop.addReplicationLines("writer_budget = 4\n") });
  const { shop } = chain;
  for (let count = 1; count < writers; count += 1) {
    await shop.stop();
    await exchangeBootMarker(join(shop.directory, "data"), "");
    await shop.start();
    await shop.put({ title: "after a restart" });
  }
  return {
    ...chain,
    acts: { "replace-program": () => shop.restart(), wait: async () => advanceChainClock(8 * DAY_MS) },
  };
};

/** Sets up a shop whose only hub has started again without its database. */
const hubWithoutDatabase = async (): Promise<SiteSituation> => {
  const chain = await startChain();
  const { hub } = chain;
  await hub.json("backup", "hub.concordat");
  await hub.stop();
  await hub.loseDatabase();
  await hub.start();
  return { ...chain, acts: { "replace-file": () => hub.json("restore", "hub.concordat") } };
};

const FULL_NODES_ONLY = "Only a full node has it.";
const OF_TABLES = "It concerns a partner's table in server.toml, and a site replicates only with members.";
const OF_THE_CLUSTER = "Headquarters has the same condition at the same time.";
const CANNOT_CONNECT = "The site cannot complete a TLS handshake, so headquarters sees only that it is silent.";
const TAKES_A_COPY = "A site takes a new copy instead.";

/**
 * For every condition, a shop that has it, or the reason why headquarters needs no report of it. The type makes the
 * compiler ask for one of the two when a condition is added.
 */
export const SITE_SITUATIONS: Readonly<Record<keyof typeof REPORTED_KINDS, Plant | string>> = {
  paused: async () => {
    const chain = await startChain();
    await chain.shop.pause(chain.hub);
    return chain;
  },
  unwilling: async () => {
    const chain = await startChain();
    await chain.hub.pause(chain.shop);
    return chain;
  },
  unreachable: () => withoutHub(),
  "name-not-resolved": async () => {
    let isKnown = true;
    const { lookup } = dns;
    // The name exists only in this mock, so no query leaves the machine.
    const mock = vi.spyOn(dns, "lookup").mockImplementation((name: string, ...rest: readonly unknown[]) => {
      if (name !== "hub.test" || isKnown)
        return Reflect.apply(lookup, dns, [name === "hub.test" ? "127.0.0.1" : name, ...rest]);
      const error = Object.assign(new Error("getaddrinfo ENOTFOUND hub.test"), {
        code: "ENOTFOUND",
        syscall: "getaddrinfo",
      });
      process.nextTick(rest.at(-1) as () => void, error);
    });
    onTestFinished(() => mock.mockRestore());
    const beforeHub = (hub: TestNode) => hub.editConfig((text) => text.replace("repl://localhost", "repl://hub.test"));
    const chain = await startChain({ hasTwoHubs: true, beforeHub });
    isKnown = false;
    await chain.shop.restart();
    const resolve = async (): Promise<void> => {
      isKnown = true;
    };
    return { ...chain, acts: { "make-reachable": resolve } };
  },
  "certificate-refused": () => hubLoses("membership.json", "sites.json"),
  "certificate-not-pinned": () => hubLoses("identity.pem", "membership.json", "sites.json"),
  "certificate-expired": async () => {
    const leftMs = 120_000;
    const chain = await startChain({ hasTwoHubs: true, beforeHub: agedCertificate(LIFETIME_MS - leftMs) });
    advanceChainClock(leftMs);
    await chain.hub.restart();
    return chain;
  },
  "certificate-missing": () => hubImpersonated("plain"),
  "protocol-error": () => hubImpersonated("tls"),
  "partner-database-replaced": hubWithoutDatabase,
  "domain-mismatch": "A site has pulled from its hub before, so it reports this as partner-database-replaced.",
  "refresh-required": TAKES_A_COPY,
  "no-overlap": TAKES_A_COPY,
  "duplicate-server-uuid": "A site pulls from its hub, so it repairs a fork without an operator.",
  "clock-skew": async () => withClock(await startChain(), 30 * 86_400),
  "clock-drift": async () => withClock(await startChain(), 45),
  "stamped-ahead": async () => {
    const chain = await startChain({ hasTwoHubs: true });
    const { hub, shop } = chain;
    await hub.stop();
    const { acts: _, ...situation } = await withClock(chain, 86_400);
    await shop.put({ title: "of tomorrow" });
    shop.clock = undefined;
    await shop.restart();
    // The shop's clock is now correct, and the hub confirms that once it starts.
    return { ...situation, acts: { "set-clock": () => hub.start() } };
  },
  "storage-full": async () => {
    const situation = await atShop(onFullDisk)();
    for (let count = 0; count < 5; count += 1) await situation?.hub.put({ area: "all", text: "x".repeat(200_000) });
    return situation;
  },
  "disk-full": atShop(onFullDisk),
  "indexes-missing": atShop(withoutSpaceForIndexes),
  "changes-missing": () => stalledTransfer(),
  refreshing: () => stalledTransfer(({ shop }) => shop.loseDatabase()),
  "partner-behind": () => withoutHub(),
  "partner-does-not-pull": async () => {
    const { chain, relay, repair } = await behindRelay();
    relay.blockedProtocol = "concordat-supply";
    await chain.shop.restart();
    await chain.shop.put({ title: "that nobody fetches" });
    advanceChainClock(LATE_MS);
    return { ...chain, acts: { "make-reachable": repair } };
  },
  "purge-horizon-near": async () => {
    const situation = await withoutHub((shop) => shop.addReplicationLines('changelog_max_age = "1h"\n'));
    advanceChainClock(50 * 60_000);
    return situation;
  },
  "nothing-pulled": async () => {
    const { chain, relay, repair } = await behindRelay();
    await chain.shop.stop();
    await chain.shop.loseDatabase();
    relay.blockedProtocol = "concordat/1";
    await chain.shop.start();
    await chain.shop.linkIs(chain.hub, "unreachable");
    return { ...chain, acts: { "make-reachable": repair } };
  },
  "version-differs": atShop(async (shop) => {
    await shop.start(ofOtherVersion());
    return { node: shop, acts: { "replace-program": () => shop.restart() } };
  }),
  "own-certificate-expired": CANNOT_CONNECT,
  "own-certificate-not-yet-valid": async () =>
    withClock(await startChain({ beforeHub: agedCertificate(DAY_MS) }), -HOURS_SECONDS),
  "own-certificate-expiring": async () => {
    // The join would renew a certificate that is already in its last 30 days.
    const marginMs = 100_000;
    const chain = await startChain({ beforeJoin: agedCertificate(LIFETIME_MS - 30 * DAY_MS - marginMs) });
    advanceChainClock(marginMs);
    return chain;
  },
  "pin-expiring": () => startChain({ beforeHub: agedCertificate(LIFETIME_MS - 10 * DAY_MS) }),
  "pin-not-yet-valid": CANNOT_CONNECT,
  "pin-expired": "A site always pulls from its hub, so it reports this as certificate-expired.",
  "own-certificate-pinned": OF_TABLES,
  "pin-outdated": OF_TABLES,
  "pin-shared": OF_TABLES,
  "copied-disk": async () => {
    const chain = await startChain();
    const copy = await createCaller(chain.shop.origin);
    await chain.shop.stop();
    await cp(chain.shop.directory, copy.directory, { recursive: true });
    for (const node of [copy, chain.shop]) await node.start();
    return { ...chain, isFoundAtHeadquarters: true, release: () => copy.stop() };
  },
  "membership-copied": "A site has no origin that a clone could take, so it has copied-disk instead.",
  "membership-ended": "Headquarters no longer lists the site. A test of its own follows the remedies.",
  "writes-left-out": "It takes a hub of version 0.4, which neither shows nor relays the details of a report.",
  "backup-late": atShop(async (shop) => {
    const directory = join(shop.directory, "backups");
    await writeFile(directory, "");
    await shop.editConfig((text) => `${text}\n[backup]\nevery = "1m"\n`);
    await shop.start();
    return { node: shop, acts: { "make-room": () => rm(directory) } };
  }),
  "config-invalid": atShop(async (shop) => {
    const before = await shop.config();
    await shop.start();
    await shop.editConfig((text) => `${text}\nno_such_key = 1\n`);
    return { node: shop, acts: { "edit-configuration": () => shop.writeConfig(before) } };
  }),
  "site-schema-differs": atShop(async (shop) => {
    const before = await shop.config();
    await shop.writeConfig(`${before}\n[attributes.receipt]\nunique = true\n`);
    await shop.start();
    return { node: shop, acts: { "edit-configuration": () => shop.writeConfig(before) } };
  }, 1),
  "read-only": atShop(async (shop) => {
    const before = await shop.config();
    await shop.writeConfig(`read_only = true\n${before}`);
    await shop.start();
    return { node: shop, acts: { "edit-configuration": () => shop.writeConfig(before) } };
  }),
  "api-certificate-expired": atShop((shop) => servingWithCertificate(5 * 365, undefined, shop)),
  "api-certificate-not-yet-valid": atShop((shop) => servingWithCertificate(-1, undefined, shop), 1),
  "api-certificate-expiring": atShop((shop) => servingWithCertificate(4 * 365 - 5, undefined, shop)),
  "token-expired": atShop((shop) => usedToken(31, shop)),
  "token-expiring": atShop((shop) => usedToken(29, shop)),
  "writer-budget-near": () => restartLoop(2),
  "writer-budget-reached": () => restartLoop(4),
  "partner-restarts-often": OF_THE_CLUSTER,
  "history-unsupported": OF_THE_CLUSTER,
  "administrator-missing": OF_THE_CLUSTER,
  "backup-missing": OF_THE_CLUSTER,
  "no-backups": OF_THE_CLUSTER,
  "refused-connections": "A site accepts no connections.",
  "rules-differ": "Only older versions report it.",
  "writes-waiting": FULL_NODES_ONLY,
  "site-silent": FULL_NODES_ONLY,
  "site-trouble": FULL_NODES_ONLY,
};
