import { once } from "node:events";
import type { Server } from "node:http";
import type { AddressInfo } from "node:net";
import { fileURLToPath } from "node:url";
import { defineKinds, openReplica } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { createSync } from "@concordat/sync";
import { serve } from "@hono/node-server";
import { build } from "esbuild";
import type { BrowserContext } from "playwright-core";
import { median } from "../report/measurement.js";
import { threadClockOf } from "./browser.js";

const kinds = defineKinds({
  task: {
    area: { type: "string", required: true, index: true },
    title: { type: "string" },
    status: { type: "string", index: true, indexWith: ["due"] },
    owner: { type: "string", index: true },
    due: { type: "integer" },
    points: { type: "integer" },
  },
});

const ENTRIES = 50_000;
const AREAS = Array.from({ length: 10 }, (_, at) => `team-${at}`);
const OWNERS = 500;
const BATCH = 2_000;
const ROUNDS = 5;
const CALLS = 50;

const taskAt = (at: number) => ({
  area: AREAS[at % AREAS.length] as string,
  title: `Task number ${at} of the list`,
  status: at % 3 ? "done" : "open",
  owner: `user-${at % OWNERS}`,
  due: (at * 7_919) % ENTRIES,
  points: at % 8,
});

const batchAt = (from: number) => Array.from({ length: BATCH }, (_, at) => taskAt(from + at));

/** Each page script exports the same functions. Dexie fetches plain rows, which is less work than a sync. */
const SOURCES = {
  concordat: `
    import { openClient } from "/client.js";
    let db;
    export const open = async () => {
      db = await openClient({ url: "/sync", user: "ann", kinds: ${JSON.stringify(kinds)}, autoSync: false });
    };
    export const load = () => db.sync();
    const find = async (options) => (await db.kinds.task.query(options)).entries;
    export const newest = () => find({ where: { status: "open" }, orderBy: "due", reverse: true, limit: 20 });
    export const ofOwner = (owner) => find({ where: { owner } });`,
  dexie: `
    import Dexie from "dexie";
    const db = new Dexie("tasks");
    export const open = async () => {
      db.version(1).stores({ task: "id,owner,[status+due]" });
      await db.open();
    };
    export const load = async () => {
      for (let from = 0; from < ${ENTRIES}; from += ${BATCH})
        await db.task.bulkPut(await (await fetch("/rows?" + from)).json());
    };
    export const newest = () =>
      db.task.where("[status+due]").between(["open", 0], ["open", ${ENTRIES}]).reverse().limit(20).toArray();
    export const ofOwner = (owner) => db.task.where({ owner }).toArray();`,
};

type Library = keyof typeof SOURCES;

/** The steps of one visit, in order. `work` returns the entries of its last call, whose number must be `found`. */
const STEPS = [
  { name: "Reopening, and the first page", work: "await open(); return newest();", calls: 1, found: 20 },
  { name: "The newest 20 with a given status", work: "return newest();", calls: CALLS, found: 20 },
  {
    name: "The first lookup by an indexed value",
    work: 'return ofOwner("user-499");',
    calls: 1,
    found: ENTRIES / OWNERS,
  },
  {
    name: "Each later lookup, of 100 entries",
    work: 'return ofOwner("user-" + at);',
    calls: CALLS,
    found: ENTRIES / OWNERS,
  },
];

/**
 * Compares the client with Dexie on the same tasks in IndexedDB, and returns a table. The figures are medians of the
 * CPU time of the page's main thread, so they omit the work that the browser does for IndexedDB in other threads.
 *
 * @param client the bundled client.
 */
export const compareWithDexie = async (browser: BrowserContext, client: string): Promise<string> => {
  const db = await openReplica({ storage: memoryStorage(), kinds });
  for (let from = 0; from < ENTRIES; from += BATCH)
    await db.transact(async (tx) => {
      for (const task of batchAt(from)) await tx.kinds.task.create(task);
    });
  const sync = createSync(db, { rightsOf: () => ({ user: "ann", reads: AREAS, writes: [], kinds: ["task"] }) });
  const scripts = new Map([
    ["/client.js", client],
    ["/concordat.js", SOURCES.concordat],
    ["/dexie.js", await bundle(SOURCES.dexie)],
  ]);
  const fetch = (request: Request): Response | Promise<Response> => {
    const { pathname, search } = new URL(request.url);
    if (pathname === "/sync") return sync(request);
    if (pathname === "/rows")
      return Response.json(batchAt(Number(search.slice(1))).map((task) => ({ ...task, id: crypto.randomUUID() })));
    const script = scripts.get(pathname);
    return new Response(script ?? "<!doctype html>", {
      headers: { "content-type": `text/${script ? "javascript" : "html"}` },
    });
  };
  const server = serve({ fetch, hostname: "127.0.0.1", port: 0, overrideGlobalObjects: false }) as Server;
  try {
    await once(server, "listening");
    return await measureLibraries(browser, `http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  } finally {
    server.close().closeAllConnections();
    await db.close();
  }
};

const measureLibraries = async (browser: BrowserContext, url: string): Promise<string> => {
  const libraries = Object.keys(SOURCES) as Library[];
  const download = {
    name: "The first download",
    work: "await open(); await load(); return newest();",
    calls: 1,
    found: 20,
  };
  const samples: { library: Library; name: string; ms: number }[] = [];
  for (const steps of [[download], ...Array.from({ length: ROUNDS }, () => STEPS)])
    for (const library of libraries)
      for (const sample of await visit(browser, url, library, steps)) samples.push({ library, ...sample });
  const rows = [download, ...STEPS].map(({ name }) => {
    const [own = 0, other = 0] = libraries.map((library) =>
      median(samples.filter((one) => one.library === library && one.name === name).map(({ ms }) => ms)),
    );
    const format = (number: number): string => Number(number.toPrecision(2)).toLocaleString("en");
    return `| ${name} | ${format(own)} ms | ${format(other)} ms | ${format(own / other)} |\n`;
  });
  return `| With ${ENTRIES.toLocaleString("en")} entries | Concordat | Dexie | Ratio |\n|---|---:|---:|---:|\n${rows.join("")}`;
};

/** Opens a new page, and returns the CPU time of one call of each step. */
const visit = async (browser: BrowserContext, url: string, library: Library, steps: typeof STEPS) => {
  const page = await browser.newPage();
  try {
    await page.goto(url);
    await page.evaluate(`import("/${library}.js").then((module) => void (globalThis.library = module))`);
    const threadMs = await threadClockOf(page);
    const samples: { name: string; ms: number }[] = [];
    for (const { calls, found, name, work } of steps) {
      const beforeMs = await threadMs();
      const count = await page.evaluate(`(async ({ load, newest, ofOwner, open }) => {
        let entries;
        for (let at = 0; at < ${calls}; at += 1) entries = await (async () => { ${work} })();
        return entries.length;
      })(library)`);
      samples.push({ name, ms: ((await threadMs()) - beforeMs) / calls });
      if (count !== found) throw new Error(`${library} found ${count} entries instead of ${found} in "${name}".`);
    }
    return samples;
  } finally {
    await page.close();
  }
};

const bundle = async (contents: string): Promise<string> => {
  const stdin = { contents, resolveDir: fileURLToPath(new URL(".", import.meta.url)) };
  const { outputFiles } = await build({ stdin, bundle: true, minify: true, format: "esm", write: false });
  return outputFiles[0]?.text ?? "";
};
