import { randomBytes } from "node:crypto";
import { setTimeout as wait } from "node:timers/promises";
import { createIdentity } from "@concordat/identity";
import { type Channel, DEFAULT_LIMITS } from "@concordat/protocol";
import { connectTls, listenTls } from "@concordat/protocol/tls";
import { countAreas, openReplica, type PartnerOptions, type Replica, type SiteOptions } from "@concordat/replica";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { median, mediansOf } from "../report/measurement.js";
import { temporaryDirectory } from "../subject/temporary-directory.js";

const SITES = 20;
const ROUNDS = 8;
const WRITES = 2_000;

/**
 * Measures the CPU overhead of serving sites (partial replicas). All nodes run in this process, and use LMDB and TLS.
 * Returns a Markdown table.
 */
export const compareSites = async (entries: number): Promise<string> => {
  const hq = await openNode("hq");
  for (let done = 0; done < entries; done += 1_000)
    await hq.replica.transact(async (tx) => {
      for (let at = done; at < Math.min(entries, done + 1_000); at += 1) await tx.create(articleOf(at));
    });
  const counting = () => processorMs(async () => void (await countAreas(hq.replica)));
  const { counting: countingMs } = await mediansOf(ROUNDS, { counting });
  const [bytes, joining] = await compareJoins(hq);
  const writing = await compareWrites(hq);
  const row = (what: string, [whole, site]: Pair, unit: string, goal: number): string => {
    const verdict = `at most ${goal} ×: ${site / whole <= goal ? "reached" : "missed"}`;
    return `| ${[what, `${whole.toFixed(2)} ${unit}`, `${site.toFixed(2)} ${unit}`, `${(site / whole).toFixed(2)} ×`, verdict].join(" | ")} |`;
  };
  return [
    "| | without sites | with sites | ratio | goal |",
    "|---|---|---|---|---|",
    row(`data transferred to join with a twentieth of ${entries} entries`, bytes, "MB", 0.2),
    row("CPU time of the join, on both nodes", joining, "ms", 0.2),
    row(
      "CPU time of the first site's join, including counting areas for its invitation",
      [joining[0], joining[1] + countingMs],
      "ms",
      0.2,
    ),
    row(`one write outside the sites' areas, with ${SITES} connected sites`, writing, "ms", 2),
  ].join("\n");
};

/** Two results for the same measurement: the first without any sites, and the second with sites. */
type Pair = readonly [number, number];

const articleOf = (at: number) => ({
  area: `shop-${at % SITES}`,
  name: `article ${at}`,
  note: randomBytes(24).toString("base64"),
  price: at % 1_000,
  stock: at % 50,
});

const areasOf = (at: number): SiteOptions => ({ reads: ["all", `shop-${at}`], writes: [`shop-${at}`] });

const compareJoins = async (hq: Node): Promise<readonly [bytes: Pair, ms: Pair]> => {
  const megabytes = { whole: [] as number[], site: [] as number[] };
  const join = async (name: "whole" | "site"): Promise<number> => {
    const node = await openNode(name);
    const site = name === "site" ? areasOf(7) : undefined;
    hq.replica.setPartners([{ ...hq.partner(node), type: "allow-pull", site }]);
    const ms = await processorMs(() => joins(node, hq));
    megabytes[name].push(node.channels.reduce((sum, { traffic }) => sum + traffic.bytesReceived, 0) / 1e6);
    await node.close();
    return ms;
  };
  const ms = await mediansOf(ROUNDS, { whole: () => join("whole"), site: () => join("site") });
  return [
    [median(megabytes.whole), median(megabytes.site)],
    [ms.whole, ms.site],
  ];
};

/**
 * Measures sequential transactions with and without connected sites, including the time until the sites have caught up.
 */
const compareWrites = async (hq: Node): Promise<Pair> => {
  const alone = await openNode("alone");
  const sites = await Promise.all(Array.from({ length: SITES }, (_, at) => openNode(`shop-${at}`)));
  hq.replica.setPartners(sites.map((site, at) => ({ ...hq.partner(site), site: areasOf(at) })));
  for (const site of sites) await joins(site, hq);
  const write = async ({ replica }: Node): Promise<number> => {
    const ms = await processorMs(async () => {
      for (let at = 0; at < WRITES; at += 1) await replica.create({ ...articleOf(at), area: "elsewhere" });
      if (replica === hq.replica) for (const site of sites) await site.replica.waitFor(replica.token());
    });
    return ms / WRITES;
  };
  const ms = await mediansOf(ROUNDS, { alone: () => write(alone), followed: () => write(hq) });
  for (const node of [...sites, alone, hq]) await node.close();
  return [ms.alone, ms.followed];
};

const joins = async (node: Node, hq: Node): Promise<void> => {
  node.replica.setPartners([{ ...node.partner(hq), automaticRefresh: true }]);
  while (node.replica.domainUuid !== hq.replica.domainUuid) await wait(10);
};

const processorMs = async (work: () => Promise<void>): Promise<number> => {
  const before = process.cpuUsage();
  await work();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1_000;
};

interface Node {
  readonly name: string;
  readonly replica: Replica;
  readonly port: number;
  readonly der: Uint8Array;
  /** The channels that this node has opened. */
  readonly channels: readonly Channel[];
  /** Returns the partner options for `other`, and allows `other` to connect to this node. */
  partner(other: Node): PartnerOptions;
  close(): Promise<void>;
}

const openNode = async (name: string): Promise<Node> => {
  const replica = await openReplica({ storage: lmdbStorage(temporaryDirectory(name)) });
  const { certificate, privateKeyPem } = createIdentity({
    origin: "repl://127.0.0.1:1",
    nowMs: Date.now(),
    randomBytes,
  });
  const shared = {
    host: "127.0.0.1",
    identity: { certificatePem: certificate.pem, privateKeyPem },
    limits: DEFAULT_LIMITS,
  };
  const partners = new Map<string, readonly Uint8Array[]>();
  const channels = [] as Channel[];
  const onChannel = (channel: Channel): void => void replica.accept(channel);
  const listener = await listenTls({ ...shared, port: 0, partners, onChannel, onRefusal: () => undefined });
  const partner = (other: Node): PartnerOptions => {
    listener.update({ partners: new Map(partners.set(other.name, [other.der])) });
    const connect = async (): Promise<Channel> => {
      channels.push(await connectTls({ ...shared, port: other.port, partner: other.name, pins: [other.der] }));
      return channels.at(-1) as Channel;
    };
    return { origin: other.name, type: "mutual-pull", automaticRefresh: false, connect };
  };
  const close = async (): Promise<void> => void (await Promise.all([replica.close(), listener.close()]));
  return { name, replica, port: listener.address.port, der: certificate.der, channels, partner, close };
};
