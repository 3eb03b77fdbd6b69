import { once } from "node:events";
import { readFile } from "node:fs/promises";
import type { Server } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { openReplica, type Uuid } from "@concordat/replica";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { createSync } from "@concordat/sync";
import { serve } from "@hono/node-server";
import { build } from "esbuild";
import { installedWaSqlite } from "../sqlite/installed-packages.js";
import { bundleClient } from "./browser.js";
import { BATCH, kinds, PAGE_SCRIPTS, productAt } from "./catalogue-pages.js";

export type CatalogueSite = Awaited<ReturnType<typeof startCatalogueSite>>;

/** Starts a node with `count` products, and a web server with the sync route, plain rows and the pages' scripts. */
export const startCatalogueSite = async (directory: string, count: number, port: number) => {
  const files = await bundleFiles();
  const db = await openReplica({ storage: lmdbStorage(directory), kinds });
  for (let from = await db.kinds.product.count(); from < count; from += BATCH)
    await db.transact(async (tx) => {
      for (const { id: _, ...product } of rowsFrom(from)) await tx.kinds.product.create(product);
    });
  // The device does not read the sales, so that every round starts with the same entries.
  const sync = createSync(db, {
    rightsOf: () => ({ user: "till", reads: ["all"], writes: ["all", "sales"], kinds: ["product", "sale"] }),
  });
  let changed: ReturnType<typeof rowsFrom> = [];
  const fetch = (request: Request): Response | Promise<Response> => {
    const { pathname, search } = new URL(request.url);
    if (pathname === "/rows") return Response.json(rowsFrom(Number(search.slice(1))));
    if (pathname === "/changes") return Response.json(changed);
    // No response is compressed, so that all libraries receive plain text.
    const headers = { "content-type": "application/json" };
    if (pathname === "/sync")
      return request.text().then((body) => sync(new Request(request.url, { method: "POST", headers, body })));
    const type = pathname.endsWith(".wasm")
      ? "application/wasm"
      : files.has(pathname)
        ? "text/javascript"
        : "text/html";
    return new Response(files.get(pathname) ?? "<!doctype html>", { headers: { "content-type": type } });
  };
  const server = serve({ fetch, hostname: "127.0.0.1", port, overrideGlobalObjects: false }) as Server;
  await once(server, "listening");
  return {
    port: (server.address() as AddressInfo).port,
    /** Gives 100 scattered products a new price, and returns one of them. */
    change: async () => {
      const cents = 5_000 + Math.floor(Math.random() * 1e6);
      changed = Array.from({ length: 100 }, (_, at) => ({ ...rowAt((cents + at * 1_999) % count), cents }));
      await db.transact(async ({ kinds: { product } }) => {
        for (const { barcode } of changed)
          await product.modify((await product.first({ where: { barcode } }))?.uuid as Uuid, { cents });
      });
      return changed[0] as ReturnType<typeof rowAt>;
    },
    close: async (): Promise<void> => {
      server.close().closeAllConnections();
      await db.close();
    },
  };
};

const rowAt = (at: number) => ({ id: at, ...productAt(at) });

const rowsFrom = (from: number) => Array.from({ length: BATCH }, (_, at) => rowAt(from + at));

const bundleFiles = async (): Promise<Map<string, string | Buffer>> => {
  const folder = installedWaSqlite();
  const bundle = async (contents: string, resolveDir: string): Promise<string> => {
    const options = { bundle: true, minify: true, write: false, external: ["node:*", "module"] };
    return (await build({ ...options, format: "esm", stdin: { contents, resolveDir } })).outputFiles?.[0]?.text ?? "";
  };
  return new Map<string, string | Buffer>([
    ["/client.js", await bundleClient()],
    ["/concordat.js", PAGE_SCRIPTS.concordat],
    ["/dexie.js", await bundle(PAGE_SCRIPTS.dexie, fileURLToPath(new URL(".", import.meta.url)))],
    ["/sqlite.js", await bundle(PAGE_SCRIPTS.sqlite, folder)],
    ["/sqlite.wasm", await readFile(join(folder, "node_modules/@journeyapps/wa-sqlite/dist/wa-sqlite-async.wasm"))],
  ]);
};
