import { createHash } from "node:crypto";
import { constants, type Stats } from "node:fs";
import { access, open, realpath, stat } from "node:fs/promises";
import { extname, join, relative, sep } from "node:path";
import type { Config } from "@concordat/config";
import { Mutex } from "@concordat/replica/portable";
import { acceptsGzip, GzipEncoder } from "@concordat/sync/internal";
import { getMimeType } from "hono/utils/mime";
import { contains, resolvePage } from "./page-directory.js";

const CHUNK_BYTES = 32 * 1024;
/** A smaller file fits into one packet anyway. */
const COMPRESSED_BYTES_MIN = 1_024;
const COMPRESSIBLE_TYPE = /^text\/|[/+](javascript|json|wasm|xml)\b/;

/** The only directory with a leading dot that is served (RFC 8615). */
const WELL_KNOWN = ".well-known";

interface PageFile {
  readonly path: string;
  readonly type: string;
  readonly size: number;
  readonly etag: string;
}

/**
 * Serves the files in the directory `page`. A file is open only while one chunk is being read, so stalled downloads hold
 * no file descriptors.
 */
export class StaticPage {
  /** One file operation runs at a time, because the database needs the same thread pool. */
  readonly #disk = new Mutex();

  /** @param configFile is never served, because it may contain a database password. */
  constructor(private readonly configFile: string) {}

  /** Returns `undefined` unless the request names a file of the page. */
  async respond(request: Request, config: Config): Promise<Response | undefined> {
    const { headers: asked, method, signal } = request;
    if (method !== "GET" && method !== "HEAD") return undefined;
    const find = async () => (signal.aborted ? undefined : findFile(request, config, this.configFile));
    const file = await this.#disk.run(find).catch(() => undefined);
    if (file === undefined) return undefined;
    if (file === "missing-slash") return redirectToDirectory(new URL(request.url));
    const isCompressed = file.size >= COMPRESSED_BYTES_MIN && COMPRESSIBLE_TYPE.test(file.type) && acceptsGzip(request);
    const etag = isCompressed ? `W/${file.etag}` : file.etag;
    // `Vary: accept` would hide a file in a service worker's cache, which stores it under a request without that header.
    const caching = { etag, "cache-control": "no-cache", vary: "accept-encoding" };
    if (asked.get("if-none-match")?.includes(file.etag)) return new Response(null, { status: 304, headers: caching });
    const encoding = isCompressed ? { "content-encoding": "gzip" } : { "content-length": String(file.size) };
    const body = method === "HEAD" ? null : this.#stream(file, isCompressed ? new GzipEncoder() : undefined);
    return new Response(body, { headers: { ...caching, ...encoding, "content-type": file.type } });
  }

  #stream(file: PageFile, gzip: GzipEncoder | undefined): ReadableStream<Uint8Array> {
    let position = 0;
    const pull = async (controller: ReadableStreamDefaultController<Uint8Array>): Promise<void> => {
      if (position === file.size) {
        if (gzip) controller.enqueue(gzip.finish());
        return controller.close();
      }
      const chunk = await this.#disk.run(() => readChunk(file, position));
      position += chunk.length;
      controller.enqueue(gzip?.encode(chunk) ?? chunk);
    };
    return new ReadableStream({ pull }, { highWaterMark: 0 });
  }
}

/**
 * Adds the final slash, without which the page's relative URLs would resolve against the parent directory. The location
 * is relative, so that it works behind a proxy and cannot name another origin.
 */
const redirectToDirectory = ({ pathname, search }: URL): Response =>
  new Response(null, { status: 302, headers: { location: `./${pathname.split("/").at(-1)}/${search}` } });

const findFile = async (
  { headers, url }: Request,
  config: Config,
  configFile: string,
): Promise<PageFile | "missing-slash" | undefined> => {
  const { pathname } = new URL(url);
  const names = decodeURIComponent(pathname).split("/").slice(1);
  if (config.sync?.page === undefined || !isPublic(names)) return undefined;
  // The directory is resolved for each request, because a deployment may replace a symbolic link.
  const root = await resolvePage(config.sync.page, config);
  const fallback = isRoute(names, headers.get("accept") ?? "*/*") ? [["index.html"]] : [];
  const index = [...names, "index.html"];
  for (const candidate of [names, index, ...fallback]) {
    const file = await describeFile(root, join(root, ...candidate), configFile).catch(() => undefined);
    if (file) return candidate === index && !pathname.endsWith("/") ? "missing-slash" : file;
  }
  return undefined;
};

/**
 * Returns whether a path without a file is a route of a single-page application. Browsers request scripts with a
 * wildcard in `accept`, so a wildcard counts only for a path without an extension.
 */
const isRoute = (names: readonly string[], accept: string): boolean =>
  names[0] !== WELL_KNOWN &&
  (/\btext\/html\b(?!\s*;\s*q=0(\.0*)?\s*(,|$))/i.test(accept) ||
    (accept === "*/*" && extname(names.at(-1) ?? "") === ""));

const describeFile = async (root: string, named: string, configFile: string): Promise<PageFile | undefined> => {
  const path = await realpath(named);
  if (!contains(root, path) || !isPublic(relative(root, path).split(sep))) return undefined;
  if (path === (await realpath(configFile).catch(() => undefined))) return undefined;
  await access(path, constants.R_OK);
  const stats = await stat(path);
  // Apple requires this file to be JSON, and to have no extension.
  const type = getMimeType(named.replace(/apple-app-site-association$/, "$&.json")) ?? "application/octet-stream";
  return stats.isFile() ? { path, type, size: stats.size, etag: etagOf(stats) } : undefined;
};

const isPublic = (names: readonly string[]): boolean => !names.slice(names[0] === WELL_KNOWN ? 1 : 0).some(isHidden);

/** On Windows, a backslash separates names, and a colon selects a drive or an alternate data stream. */
const isHidden = (name: string): boolean => /^\.|\\/.test(name) || (sep !== "/" && name.includes(":"));

/** Reproducible builds give all versions of a file the same `mtime`, but `ctime` always changes. */
const etagOf = ({ ctimeMs, ino, mtimeMs, size }: Stats): string =>
  `"${createHash("sha256").update([ino, size, mtimeMs, ctimeMs].join()).digest("hex").slice(0, 24)}"`;

const readChunk = async ({ etag, path, size }: PageFile, position: number): Promise<Uint8Array> => {
  const handle = await open(path, constants.O_RDONLY | constants.O_NONBLOCK);
  try {
    const { buffer, bytesRead } = await handle.read({
      buffer: Buffer.alloc(Math.min(CHUNK_BYTES, size - position)),
      position,
    });
    if (bytesRead === 0 || etagOf(await handle.stat()) !== etag)
      throw new Error(`${path} has changed during a download.`);
    return buffer.subarray(0, bytesRead);
  } finally {
    await handle.close();
  }
};
