import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import type { Server } from "node:http";
import type { AddressInfo } from "node:net";
import type { Client, ClientStatus, Uuid } from "@concordat/client";
import { channelPair } from "@concordat/protocol";
import { defineKinds, type KindReplica, openReplica, systemClock } from "@concordat/replica";
import { outcomeOf } from "@concordat/replica/internal";
import { memoryStorage } from "@concordat/storage";
import { createSync, type Rights } from "@concordat/sync";
import { type HttpBindings, serve } from "@hono/node-server";
import { expect } from "vitest";
import { bundleForm } from "./form-page.js";

const area = { type: "string", index: true } as const;

const kinds = defineKinds({
  task: {
    area,
    title: { type: "string", required: true },
    status: { type: "string", default: "open" },
    code: { type: "string", uniqueWith: ["area"] },
    due: { type: "date", ordered: true },
    photo: { type: "bytes" },
    attachment: { type: "file" },
    votes: { merge: "counter", default: 0 },
    tags: { merge: "set", default: [] },
    notes: { merge: "map", default: {} },
  },
  comment: { area, task: { reference: "task", belongs: "cascade", required: true } },
  salary: { area },
});

export type Db = Client<typeof kinds>;

/** The nodes reject a write that leaves a task with more votes. */
export const VOTES_MAX = 1_000_000;

const BUNDLE = new URL("../../../../packages/concordat/dist/client/", import.meta.url);

export interface SiteNode {
  readonly db: KindReplica<typeof kinds>;
  readonly sync: (request: Request) => Promise<Response>;
}

/** One device's connection to the web server. */
export interface Line {
  /** The node that receives the device's requests, or `undefined` while the device is offline. */
  node: SiteNode | undefined;
  /** The user who is signed in. */
  session: string;
  /** Decides whether to drop the response to a request that contains writes. */
  losesResponse?: (() => boolean) | undefined;
  /** The address to which the device's requests are redirected. */
  redirect?: string | undefined;
  /** The number of files that the device has sent to a node. */
  uploads: number;
  readonly heard: string[];
  readonly open: Set<() => void>;
}

/**
 * A web server for the bundled client. It is backed by two nodes that replicate only when a test triggers replication.
 */
export class SyncSite {
  url = "";
  a!: SiteNode;
  b!: SiteNode;
  /** The areas that each user may read and write. */
  readonly areas = new Map<string, readonly string[]>();
  readonly lines = new Map<string, Line>();
  /** The size limits for each chunk of a pull. */
  readonly chunk = { entriesMax: 1_000, bytesMax: 1_000_000 };
  /** How far the time in the responses is ahead of the real time. */
  aheadMs = 0;
  readonly #pages = new Map<string, string>();
  readonly #signals = new Map<string, () => void>();
  #server: Server | undefined;

  async start(): Promise<void> {
    [this.a, this.b] = [await this.#openNode(), await this.#openNode()];
    const connect = async () => channelTo(this.a);
    const remove = this.b.db.addPartner({ origin: "repl://far", type: "pull", automaticRefresh: false, connect });
    await this.b.db.refresh({ from: "repl://far", discardLocalChanges: true });
    remove();
    const fetch = (request: Request, bindings: unknown) => this.#respond(request, bindings as HttpBindings);
    this.#server = serve({ fetch, hostname: "127.0.0.1", port: 0, overrideGlobalObjects: false }) as Server;
    await once(this.#server, "listening");
    this.url = `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  async stop(): Promise<void> {
    this.#server?.close().closeAllConnections();
    for (const { db } of [this.a, this.b]) await db.close();
  }

  async meet(): Promise<void> {
    await outcomeOf(this.b.db.pullFrom(channelTo(this.a)));
    await outcomeOf(this.a.db.pullFrom(channelTo(this.b)));
  }

  /** Lets `b` pull from `a` over a connection that breaks after some messages. */
  async pullPartly(messagesMax: number): Promise<void> {
    const channel = channelTo(this.a);
    const receive = channel.receive.bind(channel);
    let messages = 0;
    channel.receive = async (options) => {
      messages += 1;
      return messages > messagesMax ? undefined : receive(options);
    };
    this.chunk.entriesMax = 1;
    await expect(this.b.db.pullFrom(channel)).rejects.toThrow();
    this.chunk.entriesMax = 1_000;
  }

  /** Adds a device, and returns the URL of its route. The URL also gives the device its own database in the browser. */
  addLine(user: string): readonly [string, Line] {
    const [url, line] = [
      `/sync/${randomUUID()}`,
      { node: this.a, session: user, uploads: 0, heard: [], open: new Set<() => void>() },
    ];
    this.lines.set(url, line);
    return [url, line];
  }

  /** Adds a page that runs a module script, and returns its path. */
  addPage(script: string): string {
    const path = `/${randomUUID()}`;
    this.#pages.set(path, `<!doctype html><p>Tasks</p><script type="module">${script}</script>`);
    return path;
  }

  /** Returns a path, and a promise that resolves when a page has requested that path. */
  addSignal(): readonly [string, Promise<void>] {
    const path = `/${randomUUID()}`;
    return [path, new Promise((resolve) => this.#signals.set(path, resolve))];
  }

  async #openNode(): Promise<SiteNode> {
    const db = await openReplica({ storage: memoryStorage(), kinds, chunk: this.chunk });
    const sync = createSync(db, {
      replicationTimeoutMs: 0,
      clock: { ...systemClock, wallMicros: () => systemClock.wallMicros() + 1_000 * this.aheadMs },
      rightsOf: ({ url }) => {
        const user = this.lines.get(new URL(url).pathname)?.session ?? "";
        const areas = this.areas.get(user);
        const allows: Rights<typeof kinds>["allows"] = ({ before, after }) =>
          Object(before?.attributes).status !== "submitted" && !(Object(after?.attributes).votes > VOTES_MAX);
        return areas && { user, reads: areas, writes: areas, kinds: ["task", "comment"], allows };
      },
      onRejection: () => undefined,
    });
    return { db, sync };
  }

  async #respond(request: Request, { outgoing }: HttpBindings): Promise<Response> {
    const { pathname } = new URL(request.url);
    const line = this.lines.get(pathname);
    this.#signals.get(pathname)?.();
    if (["/index.js", "/cipher.js", "/conformance.js"].includes(pathname))
      return new Response(await readFile(new URL(`.${pathname}`, BUNDLE)), {
        headers: { "content-type": "text/javascript" },
      });
    if (pathname === "/form.js")
      return new Response(await bundleForm(), { headers: { "content-type": "text/javascript" } });
    if (line?.redirect) return new Response(null, { status: 307, headers: { location: line.redirect } });
    if (line === undefined)
      return new Response(this.#pages.get(pathname) ?? "<!doctype html>", { headers: { "content-type": "text/html" } });
    // A browser silently repeats a request whose connection was reset, so simulate a failure with a 502 response
    // instead.
    const failure = new Response(null, { status: 502 });
    if (line.node === undefined) return failure;
    if (request.method === "PUT" && !request.url.includes("&check=")) line.uploads += 1;
    if (request.method !== "POST") return line.node.sync(request);
    const cut = new AbortController();
    const end = (): void => cut.abort();
    line.open.add(end);
    outgoing.once("close", () => line.open.delete(end) && end());
    const body = await request.text().catch(() => "");
    const init = { method: "POST", headers: { "content-type": "application/json" }, body, signal: cut.signal };
    const response = await line.node.sync(new Request(request.url, init));
    const text = await response.text();
    line.heard.push(text);
    const isLost = cut.signal.aborted || (body.includes('"operations"') && line.losesResponse?.());
    return isLost ? failure : new Response(text, response);
  }
}

const channelTo = ({ db }: SiteNode) => {
  const [near, far] = channelPair({ partners: ["repl://far", "repl://near"] });
  void db.accept(far);
  return near;
};

/** The methods that the browsers' drivers have in common. */
export interface TestPage {
  evaluate(expression: string): Promise<unknown>;
  goto(url: string): Promise<unknown>;
  reload(): Promise<unknown>;
  bringToFront(): Promise<void>;
  on(event: "pageerror", listener: (error: unknown) => void): unknown;
  setDefaultTimeout(timeoutMs: number): void;
}

/** One client in a browser page. */
export class Tab {
  constructor(
    readonly page: TestPage,
    readonly url: string,
    readonly line: Line,
    readonly user = line.session,
  ) {}

  /** The name of the client's database and of its lock. */
  get storeName(): string {
    return `concordat ${JSON.stringify([this.url, this.user])}`;
  }

  /** The source code of the options for `openClient`. */
  get options(): string {
    return JSON.stringify({ url: this.url, name: this.url, user: this.user, kinds });
  }

  /** @param more the source code of further options. */
  async open(more = "{}"): Promise<this> {
    await this.page.evaluate(`import("/index.js").then(async ({ openClient }) => {
      (globalThis.clients ??= {})[${JSON.stringify(this.url)}] = await openClient({ ...${this.options}, ...${more} });
    })`);
    return this;
  }

  async reload(): Promise<void> {
    await this.page.reload();
    await this.open();
  }

  /** Runs a function in the page. The function can use only its arguments, and `given` must be JSON-serializable. */
  run<T, const G = undefined>(work: (db: Db, given: G) => T | Promise<T>, given?: G): Promise<T> {
    return this.page.evaluate(
      `(${work})(clients[${JSON.stringify(this.url)}], ${JSON.stringify(given)})`,
    ) as Promise<T>;
  }

  /** Calls a function that the form in `form-page.ts` exports. */
  form(name: "show" | "read" | "type" | "list" | "listed" | "prerender", ...given: unknown[]): Promise<unknown> {
    return this.page.evaluate(`import("/form.js").then((form) => form.${name}(...${JSON.stringify(given)}))`);
  }

  read(uuid: Uuid) {
    return this.run(async (db, id) => (await db.kinds.task.get(id))?.attributes, uuid);
  }

  status(): Promise<Pick<ClientStatus, "hasData" | "unsent"> & { problem: string | undefined; rejected: string[] }> {
    return this.run((db) => {
      const { problem, rejected, ...rest } = db.status();
      return { ...rest, problem: problem?.code, rejected: rejected.map(({ code }) => code) };
    });
  }

  async isSynced(): Promise<void> {
    await expect.poll(() => this.status()).toMatchObject({ hasData: true, unsent: 0, problem: undefined });
  }

  /**
   * Routes the device's requests to another node, or takes the device offline. Notifies the page as a browser would.
   */
  async route(node: SiteNode | undefined): Promise<void> {
    this.line.node = node;
    for (const end of this.line.open) end();
    await this.page.evaluate(`void dispatchEvent(new Event("${node ? "online" : "offline"}"))`);
  }

  /** Resolves once a node has applied a write. The response is lost, and the device stays offline. */
  losesNextResponse(): Promise<void> {
    return new Promise((resolve) => {
      this.line.losesResponse = () => {
        Object.assign(this.line, { node: undefined, losesResponse: undefined });
        resolve();
        return true;
      };
    });
  }
}
