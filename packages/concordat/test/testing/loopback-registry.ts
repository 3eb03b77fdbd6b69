import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { createServer, type IncomingMessage } from "node:http";
import type { AddressInfo } from "node:net";
import { basename, dirname, join } from "node:path";
import { json } from "node:stream/consumers";
import { fileURLToPath } from "node:url";
import { createGunzip } from "node:zlib";
import type { Manifest } from "./published-package.js";

/** The document that `npm publish` sends, and that the registry returns for a package. */
interface Packument {
  readonly name: string;
  readonly "dist-tags": Readonly<Record<string, string>>;
  readonly versions: Readonly<Record<string, Manifest>>;
  readonly _attachments?: Readonly<Record<string, { readonly data: string }>>;
}

export interface Publication {
  readonly packument: Packument;
  readonly manifest: Manifest;
  readonly tarball: Buffer;
}

type Reply = readonly [status: number, body: object];

const INSTALLED = fileURLToPath(new URL("../../../../node_modules/.pnpm", import.meta.url));
const NOT_FOUND: Reply = [404, { error: "Not found" }];
const ADVISORY = {
  id: 1,
  url: "https://advisories.invalid/1",
  title: "A rehearsed fault",
  severity: "high",
  vulnerable_versions: "*",
};

/**
 * An npm registry that accepts one version of each package. It never contacts another registry, and serves third-party
 * packages from this repository's installation.
 */
export class LoopbackRegistry {
  /** The packages by name, in the order of their publication. */
  readonly published = new Map<string, Publication>();
  /** The method and target of every request. */
  readonly requests: string[] = [];
  /** The number of the publication that is stored, but reported as failed. */
  failsAt: number | undefined;
  /** The packages that are stored, but hidden while the registry scans them. */
  readonly hidden = new Set<string>();
  /** The package for which an audit reports a serious advisory. */
  vulnerable: string | undefined;

  readonly #server = createServer(async (request, response) => {
    this.requests.push(`${request.method} ${request.url}`);
    const [status, body] = await this.#answer(request);
    response
      .writeHead(status, { "cache-control": "no-store" })
      .end(Buffer.isBuffer(body) ? body : JSON.stringify(body));
  }).on("connect", ({ url }, socket) => {
    this.requests.push(`CONNECT ${url}`);
    socket.destroy();
  });

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}/`;
  }

  async listen(): Promise<void> {
    await once(this.#server.listen(0, "127.0.0.1"), "listening");
  }

  close(): void {
    this.#server.close().closeAllConnections();
  }

  async #answer(request: IncomingMessage): Promise<Reply> {
    const [name = "", file] = decodeURIComponent(request.url ?? "")
      .slice(1)
      .split("/-/");
    if (request.method === "PUT") return this.#publish((await json(request)) as Packument);
    if (request.url === "/-/npm/v1/security/advisories/bulk") return this.#audit(request);
    const found = this.hidden.has(name) ? undefined : this.published.get(name);
    if (found) return [200, file === undefined ? found.packument : found.tarball];
    return name.includes("concordat") ? NOT_FOUND : this.#serveInstalled(name, file);
  }

  #publish({ _attachments = {}, ...packument }: Packument): Reply {
    const [[manifest], [attachment]] = [Object.values(packument.versions), Object.values(_attachments)];
    if (manifest === undefined || attachment === undefined) return [400, { error: "The tarball is missing." }];
    if (this.hidden.has(packument.name)) return [409, { error: "This version is being processed." }];
    if (this.published.has(packument.name)) return [403, { error: "This package is already published." }];
    this.published.set(packument.name, { packument, manifest, tarball: Buffer.from(attachment.data, "base64") });
    return this.published.size === this.failsAt ? [504, { error: "Gateway timeout" }] : [200, { ok: true }];
  }

  async #audit(request: IncomingMessage): Promise<Reply> {
    const isCompressed = request.headers["content-encoding"] === "gzip";
    const names = Object.keys((await json(isCompressed ? request.pipe(createGunzip()) : request)) as object);
    return [
      200,
      Object.fromEntries(names.filter((name) => name === this.vulnerable).map((name) => [name, [ADVISORY]])),
    ];
  }

  #serveInstalled(name: string, file: string | undefined): Reply {
    const versions: Record<string, object> = {};
    for (const entry of readdirSync(INSTALLED).filter((one) => one.startsWith(`${name.replace("/", "+")}@`))) {
      const folder = join(INSTALLED, entry, "node_modules", name);
      if (!existsSync(folder)) continue;
      const manifest: Manifest = JSON.parse(readFileSync(join(folder, "package.json"), "utf8"));
      if (file === `${manifest.version}.tgz`) return [200, archiveFolder(folder)];
      versions[manifest.version] = { ...manifest, dist: { tarball: `${this.url}${name}/-/${manifest.version}.tgz` } };
    }
    return Object.keys(versions).length === 0 ? NOT_FOUND : [200, { name, versions, "dist-tags": {} }];
  }
}

/** pnpm installs equal files as hard links, which npm would not extract. */
const archiveFolder = (folder: string): Buffer =>
  execFileSync("tar", ["-cf", "-", "--hard-dereference", "--exclude=node_modules", basename(folder)], {
    cwd: dirname(folder),
    maxBuffer: Number.POSITIVE_INFINITY,
  });
