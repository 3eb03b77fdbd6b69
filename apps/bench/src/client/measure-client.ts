import { once, setMaxListeners } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { request as httpRequest, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { memoryClientStorage, openClient, type SyncRequestInit } from "@concordat/client";
import { type Clock, defineKinds, type KindReplica, openReplica, systemClock, type Uuid } from "@concordat/replica";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { createSync } from "@concordat/sync";
import { serve } from "@hono/node-server";
import type { BrowserContext } from "playwright-core";
import { sized } from "../sized.js";
import { bundleClient, withBrowser } from "./browser.js";
import { measureLocalWork } from "./measure-local-work.js";
import { measureBytesAtRest, measureReturning } from "./measure-route.js";

const kinds = defineKinds({
  task: {
    area: { type: "string", index: true },
    title: { type: "string", required: true },
    status: { type: "string", default: "open" },
    due: { type: "date", ordered: true },
    votes: { merge: "counter", default: 0 },
    tags: { merge: "set", default: [] },
  },
});

type Db = KindReplica<typeof kinds>;
type Row = readonly [measurement: string, result: string];

const WAITING_CLIENTS = sized(1_000, 3);
const STARTS = sized(9, 1);

/** Background timers never fire, so that an earlier route frees no memory while a later route is being measured. */
const WITHOUT_CLEANUP: Clock = {
  ...systemClock,
  sleep: (ms, signal, isBackground) => (isBackground ? new Promise(() => undefined) : systemClock.sleep(ms, signal)),
};

/** Benchmarks the browser client and its sync route, and prints a table. */
export const measureClient = async (browserPath: string, print: (text: string) => void): Promise<void> => {
  // Each simulated restart creates another route, and every route listens for the same replica to close.
  setMaxListeners(0);
  const directory = await mkdtemp(join(process.env.CONCORDAT_BENCH_DIRECTORY ?? tmpdir(), "concordat-client-"));
  const db = await openReplica({ storage: lmdbStorage(join(directory, "data")), kinds });
  const script = await bundleClient();
  const site = new Site(db, script);
  try {
    await site.start();
    const show = (rows: readonly Row[]): void => print(rows.map((row) => `| ${row.join(" | ")} |\n`).join(""));
    print("| Measurement | Result |\n|---|---|\n");
    show([["The client, minified and gzipped", kilobytes(gzipSync(script).length)]]);
    show(await measureLocalWork());
    for (const size of [1, 5_000]) await fill(db, size);
    const profile = join(directory, "profile");
    show(await withBrowser(browserPath, profile, (browser) => measureStarts(site, browser)));
    show(await measureWaiting(site));
    show(await measureTraffic(site, "5000", directory));
    await fill(db, 50_000);
    show(await measureTraffic(site, "50000", directory));
  } finally {
    site.stop();
    await db.close();
    await rm(directory, { recursive: true, force: true });
  }
};

/** Fills an area with `size` entries. The size also serves as the area's name. */
const fill = async (db: Db, size: number): Promise<void> => {
  for (let from = 0; from < sized(size, 1); from += 1_000)
    await db.transact(async (transaction) => {
      for (let at = from; at < Math.min(from + 1_000, size, sized(size, 50)); at += 1) {
        const due = new Date(1.7e12 + ((at * 7_919) % size) * 3.6e6);
        await transaction.kinds.task.create({
          area: `${size}`,
          title: `Task ${at}`,
          due,
          votes: at % 7,
          tags: ["new"],
        });
      }
    });
};

/**
 * A web server that serves the client bundle and the sync route. Each user name starts with the name of the area that
 * the user may read.
 */
class Site {
  url = "";
  openRequests = 0;
  #sync!: ReturnType<typeof createSync>;
  #server: Server | undefined;

  constructor(
    readonly db: Db,
    private readonly script: string,
  ) {
    this.restartRoute();
  }

  /** Replaces the sync route with a new route on `db`, as a server restart or a failover would. */
  restartRoute(db = this.db, clock: Clock = WITHOUT_CLEANUP): ReturnType<typeof createSync> {
    this.#sync = createSync(db, {
      clock,
      rightsOf: ({ url }) => {
        const user = new URL(url).search.slice(1);
        const areas = user.split("-", 1);
        return { user, reads: areas, writes: areas, kinds: ["task"] };
      },
    });
    return this.#sync;
  }

  async start(): Promise<void> {
    const fetch = (request: Request) => this.#respond(request);
    this.#server = serve({ fetch, hostname: "127.0.0.1", port: 0, overrideGlobalObjects: false }) as Server;
    await once(this.#server, "listening");
    this.url = `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  stop(): void {
    this.#server?.close().closeAllConnections();
  }

  async vote(area: string): Promise<void> {
    const task = await this.db.kinds.task.first({ where: { area } });
    await this.db.kinds.task.modify(task?.uuid as Uuid, { votes: { increment: 1 } });
  }

  async #respond(request: Request): Promise<Response> {
    if (request.method === "GET") {
      const [type, body] = request.url.endsWith(".js") ? ["javascript", this.script] : ["html", "<!doctype html>"];
      return new Response(body, { headers: { "content-type": `text/${type}` } });
    }
    this.openRequests += 1;
    return this.#sync(request).finally(() => {
      this.openRequests -= 1;
    });
  }
}

/** Measures the time from navigation until a sorted query returns its first page. */
const measureStarts = async ({ url }: Site, browser: BrowserContext): Promise<Row[]> => {
  const page = await browser.newPage();
  const start = async (user: string, last: string): Promise<number> => {
    const options = JSON.stringify({ url: `/sync?${user}`, user, kinds, autoSync: false });
    await page.goto(url);
    return page.evaluate(`import("/client.js").then(async ({ openClient }) => {
        const db = await openClient(${options});
        await ${last};
        return performance.now();
      })`);
  };
  const times = new Map<string, number[]>([
    ["0", []],
    ["5000", []],
  ]);
  for (const user of times.keys()) await start(user, "db.sync()");
  for (let round = 0; round < STARTS; round += 1)
    for (const [user, all] of times) all.push(await start(user, 'db.kinds.task.query({ orderBy: "due", limit: 50 })'));
  const [empty = 0, full = 0] = [...times.values()].map((all) => all.sort((a, b) => a - b)[STARTS >> 1]);
  return [
    [
      "Startup time with 5,000 cached entries, and with an empty cache",
      `${full.toFixed(0)} ms and ${empty.toFixed(0)} ms, a ratio of ${(full / empty).toFixed(2)}`,
    ],
  ];
};

/** Measures the size of the request and response bodies that deliver one change to a client. */
const measureTraffic = async (site: Site, user: string, directory: string): Promise<Row[]> => {
  const rows: Row[] = [];
  const report = (what: string, result: string) =>
    rows.push([`${Number(user).toLocaleString("en")} entries: ${what}`, result]);
  const bodies: string[] = [];
  let bytes = 0;
  const counting = async (url: string, init: SyncRequestInit): Promise<Response> => {
    const response = await fetch(url, { ...init, headers: { ...init.headers, connection: "close" } });
    const text = await response.text();
    bodies.push(init.body);
    bytes += init.body.length + (response.headers.has("content-encoding") ? gzipSync(text) : text).length;
    return new Response(text);
  };
  const options = { url: `${site.url}/sync?${user}`, user, kinds, fetch: counting, autoSync: false };
  const client = await openClient({ ...options, storage: memoryClientStorage() });
  /** Syncs once, and returns the bodies of the requests. */
  const measure = async (what: string, isRestarted: boolean, isChanged: boolean): Promise<string[]> => {
    if (isChanged) await site.vote(user);
    if (isRestarted) site.restartRoute();
    bytes = 0;
    // On a busy machine, the request can time out while the server loads a large area. The server keeps loading, so the
    // retry succeeds.
    await client.sync().catch(() => client.sync());
    report(what, kilobytes(bytes));
    return bodies.splice(0);
  };
  const download = await measure("the first download", false, false);
  const held = await measureBytesAtRest((clock) => site.restartRoute(site.db, clock), user, download);
  report("the server's memory at rest", `${(held / Number(user)).toFixed(0)} bytes for each entry`);
  await measure("one change", false, true);
  await measure("a restart of the server", true, false);
  const returning = await measure("a restart, and one change that the client has missed", true, true);
  report("the same for 1,000 clients at once", await measureReturning(site.restartRoute(), user, returning));

  await site.vote(user);
  const other = await openReplica({ storage: lmdbStorage(join(directory, `copy-${user}`)), kinds });
  await other.restore({ backup: site.db.backup(), discardLocalChanges: true });
  site.restartRoute(other);
  await measure("another server, and one change that the client has missed", false, false);
  site.restartRoute();
  await other.close();
  await client.close();
  return rows;
};

/**
 * Measures the cost of delivering one change to many waiting clients. The CPU time includes the client side of the HTTP
 * connections.
 */
const measureWaiting = async (site: Site): Promise<Row[]> => {
  const post = (user: string, tags: readonly unknown[]): Promise<{ parts: { tag: string }[] }> =>
    new Promise((resolve, reject) => {
      const options = { agent: false, method: "POST", headers: { "content-type": "application/json" } };
      httpRequest(`${site.url}/sync?${user}`, options, async (response) =>
        resolve(JSON.parse((await response.toArray()).join(""))),
      )
        .on("error", reject)
        .end(JSON.stringify({ version: 1, user, client: "c", last: 0, floor: 1, tags, writes: [], waitMs: 25_000 }));
    });
  const tags = [["1", "task", (await post("1", [])).parts[0]?.tag]];
  const poll = async (user: string): ReturnType<typeof post> => {
    const response = await post(user, tags);
    return response.parts.length > 0 ? response : poll(user);
  };
  const responses: ReturnType<typeof post>[] = [];
  while (responses.length < WAITING_CLIENTS) {
    // Connecting all at once would overflow the listener's backlog.
    for (let at = 0; at < 200; at += 1) responses.push(poll(`1-${responses.length}`));
    while (site.openRequests < responses.length) await new Promise((resolve) => setTimeout(resolve, 20));
  }
  const before = process.cpuUsage();
  await site.vote("1");
  const told = (await Promise.all(responses)).filter(({ parts }) => parts.length === 1).length;
  const { system, user } = process.cpuUsage(before);
  return [
    [
      "One change for 1,000 waiting clients",
      `${told} received it, in ${((system + user) / 1e6).toFixed(2)} s of CPU time`,
    ],
  ];
};

const kilobytes = (bytes: number): string => `${(bytes / 1_000).toFixed(bytes < 100_000 ? 1 : 0)} KB`;
