import { createHash } from "node:crypto";
import { constants, type Stats } from "node:fs";
import { access, open, realpath, stat } from "node:fs/promises";
import { extname, join, relative, sep } from "node:path";
import type { Config } from "@concordat/config";
import { Mutex } from "@concordat/replica/portable";
import { getMimeType } from "hono/utils/mime";
import { contains, resolvePage } from "./page-directory.js";

const CHUNK_BYTES = 32 * 1024;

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
  async respond({ headers: asked, method, signal, url }: Request, config: Config): Promise<Response | undefined> {
    if (method !== "GET" && method !== "HEAD") return undefined;
    const find = async () => (signal.aborted ? undefined : findFile(new URL(url).pathname, config, this.configFile));
    const file = await this.#disk.run(find).catch(() => undefined);
    if (file === undefined) return undefined;
    const caching = { etag: file.etag, "cache-control": "no-cache" };
    if (asked.get("if-none-match")?.includes(file.etag)) return new Response(null, { status: 304, headers: caching });
    const headers = { ...caching, "content-type": file.type, "content-length": String(file.size) };
    return new Response(method === "HEAD" ? null : this.#stream(file), { headers });
  }

  #stream(file: PageFile): ReadableStream<Uint8Array> {
    let position = 0;
    const pull = async (controller: ReadableStreamDefaultController<Uint8Array>): Promise<void> => {
      if (position === file.size) return controller.close();
      const chunk = await this.#disk.run(() => readChunk(file, position));
      position += chunk.length;
      controller.enqueue(chunk);
    };
    return new ReadableStream({ pull }, { highWaterMark: 0 });
  }
}

const findFile = async (pathname: string, config: Config, configFile: string): Promise<PageFile | undefined> => {
  const names = decodeURIComponent(pathname).split("/");
  if (config.sync?.page === undefined || names.some(isHidden)) return undefined;
  // The directory is resolved for each request, because a deployment may replace a symbolic link.
  const root = await resolvePage(config.sync.page, config);
  const named = join(root, ...(extname(names.at(-1) ?? "") === "" ? ["index.html"] : names));
  const path = await realpath(named);
  if (!contains(root, path) || relative(root, path).split(sep).some(isHidden)) return undefined;
  if (path === (await realpath(configFile).catch(() => undefined))) return undefined;
  await access(path, constants.R_OK);
  const stats = await stat(path);
  const type = getMimeType(named) ?? "application/octet-stream";
  return stats.isFile() ? { path, type, size: stats.size, etag: etagOf(stats) } : undefined;
};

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
