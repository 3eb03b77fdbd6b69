import { cpSync, existsSync, readFileSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import { defineKinds, openReplica } from "@concordat/replica";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { median } from "../report/measurement.js";
import { markdownTable } from "../report/table.js";
import { articleMaker, RARE_WORD } from "../sample/sample-articles.js";
import { temporaryDirectory } from "../subject/temporary-directory.js";
import { msPerCall } from "./chain-reports.js";
import { cpuMs } from "./measure-orders.js";
import { openSqlite } from "./orders.js";

const kinds = defineKinds({
  article: { name: { type: "string" }, summary: { type: "string" }, maker: { type: "string" } },
});

const ARTICLES_TOGETHER = 5_000;
const ROUNDS = 5;
const ROUND_MS = 100;
const WARM_UP_MS = 500;
const MIB = 1024 * 1024;

const open = (directory: string, searchIndexBytesMax: number) =>
  openReplica({ storage: lmdbStorage(directory), kinds, searchIndexBytesMax });

type Catalogue = Awaited<ReturnType<typeof open>>;

/** Compares searches through the text index with scans, and with SQLite's FTS5 on trigrams. Returns Markdown. */
export const measureSearch = async (sqliteFolder: string, entries: number): Promise<string> => {
  const { directory, sqlite, words } = await load(sqliteFolder, entries);
  const copy = temporaryDirectory("search");
  cpSync(directory, copy, { recursive: true });
  const [indexed, scanned] = [await open(directory, 1024 * MIB), await open(copy, 0)];
  const build = await measureBuild(indexed);
  const select = sqlite.prepare("SELECT * FROM articles WHERE articles MATCH ? LIMIT ?");
  const rows: string[][] = [];
  for (const [what, search = "", limit] of [
    ["A rare word, all hits", RARE_WORD],
    ["The 500th most common word, first 20", words[499], 20],
    ["The fifth most common word, first 20", words[4], 20],
  ] as const) {
    const inReplica = (replica: Catalogue) => async () => {
      const found: unknown[] = [];
      let after: string | undefined;
      do {
        const page = await replica.kinds.article.query({ search, limit: limit && limit - found.length, after });
        found.push(...page.entries);
        after = page.next;
      } while (after && found.length !== limit);
      return found;
    };
    const times = await medianTimes([
      inReplica(indexed),
      inReplica(scanned),
      async () => select.all(search, limit ?? -1),
    ]);
    rows.push([what, ...times.map((ms) => `${Number(ms.toPrecision(3)).toLocaleString("en-US")} ms`)]);
  }
  await Promise.all([indexed.close(), scanned.close(), sqlite.close()]);
  return `${markdownTable([`${entries.toLocaleString("en-US")} entries`, "Index", "Scan", "FTS5"], rows)}\n\n${build}`;
};

const load = async (sqliteFolder: string, entries: number) => {
  const { words, articleAt } = articleMaker();
  const directory = temporaryDirectory("search");
  const replica = await open(directory, 0);
  const sqlite = openSqlite(sqliteFolder, temporaryDirectory("search"));
  sqlite.exec("CREATE VIRTUAL TABLE articles USING fts5(name, summary, maker, tokenize = trigram)");
  const insert = sqlite.prepare("INSERT INTO articles VALUES (@name, @summary, @maker)");
  for (let start = 0; start < entries; start += ARTICLES_TOGETHER) {
    const length = Math.min(ARTICLES_TOGETHER, entries - start);
    const articles = Array.from({ length }, (_, at) => articleAt(start + at));
    await replica.transact(async (tx) => {
      for (const article of articles) await tx.kinds.article.create(article);
    });
    sqlite.transaction(() => {
      for (const article of articles) insert.run(article);
    })();
  }
  await replica.close();
  return { directory, sqlite, words };
};

const SCHEDSTAT = "/proc/thread-self/schedstat";

/** Returns the CPU time of the event loop's thread, which other processes cannot inflate, or else the elapsed time. */
const threadMs = (): number =>
  existsSync(SCHEDSTAT) ? Number.parseInt(readFileSync(SCHEDSTAT, "utf8"), 10) / 1e6 : performance.now();

const measureBuild = async (replica: Catalogue): Promise<string> => {
  const index = () => replica.status().searchIndex?.indexes[0];
  let [stallMs, isBuilt] = [0, false];
  const buildMs = await cpuMs(async () => {
    const searching = replica.kinds.article.query({ search: RARE_WORD, limit: 1 }).finally(() => {
      isBuilt = true;
    });
    while (!isBuilt) {
      const startMs = threadMs();
      await setTimeout(1);
      stallMs = Math.max(stallMs, threadMs() - startMs);
    }
    await searching;
  });
  const [seconds, mebibytes] = [buildMs / 1_000, (index()?.bytes ?? 0) / MIB].map((figure) => figure.toFixed(1));
  return `Build: ${seconds} s of CPU time, ${mebibytes} MiB, longest stall ${stallMs.toFixed(1)} ms.`;
};

/** Alternates between the searches, so that background load affects all of them equally. */
const medianTimes = async (searches: readonly (() => Promise<unknown>)[]): Promise<number[]> => {
  const counts = await Promise.all(searches.map(async (search) => ((await search()) as unknown[]).length));
  if (new Set(counts).size > 1) throw new Error(`The numbers of hits differ: ${counts.join(", ")}.`);
  for (const search of searches) await msPerCall(search, WARM_UP_MS);
  const times = searches.map((): number[] => []);
  for (let round = 0; round < ROUNDS; round += 1)
    for (const [at, search] of searches.entries()) times[at]?.push(await msPerCall(search, ROUND_MS));
  return times.map(median);
};
