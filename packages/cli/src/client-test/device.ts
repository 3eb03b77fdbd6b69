import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { buffer } from "node:stream/consumers";
import type { SyncResponse } from "@concordat/client/protocol";
import { auditSales, countEffects, expectSameEntries, type Sale } from "./ledger.js";
import { Mistake } from "./mistake.js";
import { type ListedEntry, Program, type ProgramOptions } from "./program.js";
import { Referee } from "./referee.js";
import type { ShopNode } from "./shop-node.js";

export const FAULTS = [
  "lost request",
  "lost response",
  "late request",
  "gateway error",
  "expired session",
  "kill",
] as const;

/** A failure of one request in a sync. */
export interface Fault {
  readonly type: (typeof FAULTS)[number];
  /** The request's position in the sync, from 1. By default, the first request with operations fails. */
  readonly at?: number | undefined;
}

/** A correct client needs far fewer requests for one sync, even with small pages. */
const REQUESTS_MAX = 500;

/** The progress of one `sync` command. */
interface Sync {
  fault: Fault | undefined;
  requests: number;
  hasFailed: boolean;
  last?: SyncResponse | undefined;
}

/** One device: the tested program, its transactions, and its unreliable connection to the node. */
export class Device {
  readonly sales: Sale[] = [];
  program!: Program;
  readonly #referee = new Referee(this.sales);
  readonly #server = createServer((incoming, outgoing) => {
    this.#serve(incoming, outgoing).catch((error: unknown) => {
      this.#error ??= error;
      void this.program.kill();
    });
  });
  readonly #late: Request[] = [];
  #sync: Sync | undefined;
  #error: unknown;
  #hasGap = false;

  constructor(
    readonly user: string,
    private readonly node: ShopNode,
    private readonly options: ProgramOptions,
  ) {}

  /** The mistake that a request has revealed. It explains any later failure of the program. */
  get error(): unknown {
    return this.#error;
  }

  async connect(directory: string): Promise<void> {
    await once(this.#server.listen(0, "127.0.0.1"), "listening");
    const url = `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}/sync`;
    this.program = new Program(this.options, { url, user: this.user, directory });
  }

  async close(): Promise<void> {
    await this.program?.kill();
    this.#server.close().closeAllConnections();
  }

  /** Returns the entries that the client shows. */
  async listEntries(): Promise<ListedEntry[]> {
    const { entries } = await this.program.call("entries");
    const doubled = this.sales.find((sale) => countEffects(sale, entries) > 1);
    if (doubled === undefined) return entries;
    throw new Mistake(
      `The client shows the increment of ${doubled.label} more than once. ` +
        "Add a transaction to the visible entries only until the cache reflects it. " +
        "With pagination, stage the pages until the download is complete.",
    );
  }

  /** Lets the client sync, and returns whether the sync was complete. If so, the results are checked. */
  async sync(fault?: Fault): Promise<boolean> {
    const sync: Sync = { fault, requests: 0, hasFailed: false };
    this.#sync = sync;
    const { error } = await this.program.call("sync");
    this.#sync = undefined;
    if (this.#error) throw this.#error;
    if (error && sync.hasFailed) return false;
    if (error) throw new Mistake(`The sync failed, although no request did. The program's error was: ${error}`);
    if (sync.last === undefined || sync.last.more)
      throw new Mistake(
        'The client reported a complete sync, but its last request had no response, or one with "more". ' +
          'Report a failed request as an error, and ask again if "more" is present, even if it is empty.',
      );
    this.#referee.settle();
    const [onNode, { rejected }] = [await this.node.listEntries(), await this.program.call("rejected")];
    auditSales(this.sales, { onNode, rejected, hasGap: this.#hasGap, nowMs: this.node.nowMs });
    this.#hasGap = false;
    expectSameEntries(await this.listEntries(), onNode);
    return true;
  }

  /** Delivers the requests that the network has delayed. Their responses are lost. */
  async deliverLate(): Promise<void> {
    for (const request of this.#late.splice(0)) {
      this.options.trace(`${this.user}: A late request arrives.`);
      await this.#forward(request);
    }
  }

  async #serve(incoming: IncomingMessage, outgoing: ServerResponse): Promise<void> {
    const body = await buffer(incoming);
    this.options.trace(`${this.user} request: ${body}`);
    const sync = this.#countRequest(incoming);
    const hasOperations = this.#referee.observeRequest(body).writes.some(({ operations }) => operations);
    const isDue = sync.fault?.at === undefined ? hasOperations : sync.fault.at === sync.requests;
    const fault = isDue ? sync.fault?.type : undefined;
    if (fault) {
      this.options.trace(`${this.user} fault: ${fault}`);
      sync.fault = undefined;
      sync.hasFailed = true;
    }
    const query = fault === "expired session" ? "" : `?session=${encodeURIComponent(this.user)}`;
    const headers = { "content-type": incoming.headers["content-type"] ?? "" };
    const request = new Request(`http://127.0.0.1/sync${query}`, { method: "POST", headers, body });
    if (fault === "late request") this.#late.push(request);
    if (fault === "late request" || fault === "lost request") return void outgoing.destroy();

    const { status, text } = await this.#forward(request);
    if (fault === "kill") await this.program.kill();
    if (fault === "kill" || fault === "lost response") return void outgoing.destroy();
    // HTTP libraries silently repeat a request that fails on a reused connection.
    outgoing.setHeader("connection", "close");
    if (fault === "gateway error") return void outgoing.writeHead(502).end("Bad Gateway");
    if (![200, 401, 429].includes(status)) throw new Mistake(`The node answered with status ${status}: ${text}`);
    sync.hasFailed ||= status !== 200;
    sync.last = status === 200 ? JSON.parse(text) : undefined;
    this.#referee.observeAnswer(sync.last, this.node.nowMs);
    outgoing
      .writeHead(status, { "content-type": "application/json", "content-length": Buffer.byteLength(text) })
      .end(text);
  }

  #countRequest({ method }: IncomingMessage): Sync {
    const sync = this.#sync;
    if (sync === undefined) throw new Mistake('The client sent a request outside "sync". Turn off automatic syncing.');
    if (method !== "POST") throw new Mistake(`The client sent a ${method} request. Use POST.`);
    sync.requests += 1;
    if (sync.requests > REQUESTS_MAX) {
      const advice = sync.last?.fork
        ? 'Take a new client ID after a "fork".'
        : "Store each response, and end the sync with an error when a request fails.";
      throw new Mistake(`The sync had not ended after ${REQUESTS_MAX} requests. ${advice}`);
    }
    sync.last = undefined;
    return sync;
  }

  async #forward(request: Request): Promise<{ readonly status: number; readonly text: string }> {
    this.node.nowMs += 10;
    const response = await this.node.route(request);
    const text = await response.text();
    this.options.trace(`${this.user} response: ${response.status} ${text}`);
    if (await this.node.acknowledgeGaps()) this.#hasGap = true;
    return { status: response.status, text };
  }
}
