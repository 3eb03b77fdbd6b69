import type { SyncRequestInit } from "@concordat/client";
import type { SyncRequest } from "@concordat/client/protocol";
import { check } from "../model/violation.js";
import { type ClientRequest, isWriting } from "./client-messages.js";
import { turns } from "./test-clock.js";
import { LONG_POLL_MS, type TestNode, USER_HEADER } from "./test-node.js";

/** What can happen to a request. A delayed request fails for the client, and reaches its node in a later step. */
export type NetworkFault =
  "lose-request" | "lose-response" | "delay" | "sign-out" | "other-user" | "proxy-busy" | "damage-upload";

export interface Reply {
  readonly status: number;
  readonly headers: Headers;
  readonly body: Uint8Array<ArrayBuffer>;
}

/** The checks of one tablet's requests. */
export interface RequestWatcher {
  /** Passes a writing request to a node by calling `send`, and checks what the node does with it. */
  watch(node: TestNode, request: ClientRequest, send: () => Promise<Reply>): Promise<Reply>;
  /** Checks the reply to any request, at the moment when the node has made it. */
  checkReply(node: TestNode, request: ClientRequest, reply: Reply): void;
}

/** A client that needs more requests than this for one step is in a loop. */
const REQUESTS_MAX = 400;

/** Sends a request to a node's route, as a signed-in user or as nobody. */
export const sendRequest = async (
  node: TestNode,
  { body, headers, method, url }: ClientRequest,
  user: string | undefined,
  signal?: AbortSignal,
): Promise<Reply> => {
  const init = { method, headers: { ...headers, ...(user && { [USER_HEADER]: user }) }, body, signal, duplex: "half" };
  const response = await node.route(new Request(url, init as RequestInit));
  return { status: response.status, headers: response.headers, body: new Uint8Array(await response.arrayBuffer()) };
};

/** The connection of one tablet. While it is suspended, requests and responses wait, as they do on a very slow line. */
export class TabletNetwork {
  /** The faults for the next requests, in order. */
  faults: (NetworkFault | undefined)[] = [];
  hasFailed = false;
  /** The entries for which an upload has ever failed or been held back. */
  readonly failedUploads = new Set<string>();
  /** Whether a node has held back a transaction, because another tablet may yet resend what the transaction needs. */
  isHeldBack = false;
  /** Replaces the page size that the client asks for, so that small downloads have several pages too. */
  pageBytes: number | undefined;
  /** A proxy refuses each request that contains this marker as too large. */
  refusedMarker: string | undefined;
  /** The node at which a long poll of the client is waiting. */
  pollingAt: TestNode | undefined;
  /** The client ID in the latest request. */
  clientId: string | undefined;
  readonly delayed: (() => Promise<unknown>)[] = [];
  /** Grows with each request and each response. */
  activity = 0;
  /** Is called when a node starts to read the body of an upload, which arrives once the promise has resolved. */
  delayUpload: (() => Promise<void>) | undefined;
  #latestPoll: ClientRequest | undefined;
  #requests = 0;
  #waiting: (() => void)[] | undefined = [];
  /** Writing requests are delivered one at a time, so that the effect of each can be observed. */
  #writing: Promise<unknown> = Promise.resolve();

  constructor(
    public server: TestNode,
    private readonly user: string,
    private readonly watcher: RequestWatcher,
    private readonly onError: (error: unknown) => void,
  ) {}

  resume(faults: readonly (NetworkFault | undefined)[]): void {
    this.faults = [...faults];
    this.hasFailed = false;
    this.isHeldBack = false;
    this.#requests = 0;
    for (const wake of this.#waiting ?? []) wake();
    this.#waiting = undefined;
  }

  /** Holds back further requests and responses, and waits for the writing requests that are under way. */
  async suspend(): Promise<void> {
    this.#waiting ??= [];
    this.faults = [];
    await this.#writing;
  }

  /** Waits until the client has stopped sending requests for a moment. */
  async quiet(): Promise<void> {
    for (let seen = -1; seen !== this.#requests && this.#requests <= REQUESTS_MAX; await turns(3)) {
      seen = this.#requests;
      await this.#writing;
    }
  }

  readonly fetch = async (url: string, { signal, ...init }: SyncRequestInit): Promise<Response> => {
    const request = this.#parse(url, init);
    // Files are read by the checks, which do not resume the connection.
    const isRead = request.method === "GET";
    if (!isRead) await this.#passable(signal);
    this.activity += 1;
    const reply = await this.#exchange(request, isRead ? undefined : this.#takeFault(request), signal);
    if (!isRead) await this.#passable(signal);
    this.activity += 1;
    return new Response(reply.body.length > 0 ? reply.body : null, reply);
  };

  /** Uploads are rare, so their damage waits until one is sent. */
  #takeFault({ body }: ClientRequest): NetworkFault | undefined {
    const at = this.faults.findIndex((fault) => fault !== "damage-upload" || body instanceof Uint8Array);
    return at < 0 ? undefined : this.faults.splice(at, 1)[0];
  }

  #parse(url: string, init: Omit<SyncRequestInit, "signal">): ClientRequest {
    if (init.method !== "POST") return { ...init, url: new URL(url), sync: undefined };
    const sent: SyncRequest = JSON.parse(init.body);
    this.clientId = sent.client;
    // A client shortens its polls after failures, but the steps recognize a node's poll by the length of its timer.
    const sync = { ...sent, pageBytes: this.pageBytes ?? sent.pageBytes, waitMs: sent.waitMs && LONG_POLL_MS };
    const writes = sync.writes.map((one) => (one.carried ? { ...one, operations: one.carried.operations } : one));
    return { ...init, url: new URL(url), sync: { ...sync, writes }, body: JSON.stringify(sync) };
  }

  async #exchange(request: ClientRequest, fault: NetworkFault | undefined, signal: AbortSignal): Promise<Reply> {
    const { server } = this;
    const { body, sync } = request;
    const isDamaged = fault === "damage-upload" && body instanceof Uint8Array;
    this.hasFailed ||= fault !== undefined;
    const uploadsTo = isWriting(request) && request.url.searchParams.get("entry");
    if (uploadsTo && fault) this.failedUploads.add(uploadsTo);
    if (this.refusedMarker && typeof body === "string" && body.includes(JSON.stringify(this.refusedMarker))) {
      this.hasFailed = true;
      return { status: 413, headers: new Headers(), body: new Uint8Array() };
    }
    if (fault === "proxy-busy") return { status: 503, headers: new Headers(), body: new Uint8Array() };
    if (fault === "delay" && sync?.writes.length) this.delayed.push(() => this.#deliver(server, request));
    if (fault === "delay" || fault === "lose-request") throw new TypeError("The request was lost.");
    if (fault === "other-user") return sendRequest(server, request, this.user === "till-1" ? "till-2" : "till-1");
    if (fault === "sign-out") return sendRequest(server, request, undefined);

    const isPoll = (sync?.waitMs ?? 0) > 0;
    if (isPoll) [this.pollingAt, this.#latestPoll] = [server, request];
    const delivered = isDamaged ? { ...request, body: body.map((byte) => byte ^ 1) } : request;
    const reply = await this.#deliver(server, delivered, isPoll ? signal : undefined).finally(() => {
      // A node may answer an aborted poll only after the client has started the next one.
      if (this.#latestPoll === request) this.pollingAt = undefined;
    });
    this.isHeldBack ||= reply.status === 429;
    if (uploadsTo && reply.status >= 400) this.failedUploads.add(uploadsTo);
    if (fault === "lose-response") throw new TypeError("The response was lost.");
    return reply;
  }

  async #deliver(node: TestNode, request: ClientRequest, signal?: AbortSignal): Promise<Reply> {
    const send = async (): Promise<Reply> => {
      const reply = await sendRequest(node, this.#withDelay(request), this.user, signal);
      this.watcher.checkReply(node, request, reply);
      return reply;
    };
    try {
      this.#requests += 1;
      check(this.#requests <= REQUESTS_MAX, "a client keeps sending requests", () => `${this.user} to ${node.name}`);
      if (!isWriting(request)) return await send();
      const reply = this.#writing.then(() => this.watcher.watch(node, request, send));
      this.#writing = reply.catch(() => undefined);
      return await reply;
    } catch (error) {
      // The client would take a violation for a network error, and hide it.
      if (!signal?.aborted) this.onError(error);
      throw error;
    }
  }

  #withDelay(request: ClientRequest): ClientRequest {
    const [{ body }, { delayUpload }] = [request, this];
    if (delayUpload === undefined || !(body instanceof Uint8Array)) return request;
    const pull = async (controller: ReadableStreamDefaultController<Uint8Array>): Promise<void> => {
      await delayUpload();
      controller.enqueue(body);
      controller.close();
    };
    return { ...request, body: new ReadableStream({ pull }, { highWaterMark: 0 }) };
  }

  async #passable(signal: AbortSignal): Promise<void> {
    while (this.#waiting && !signal.aborted) {
      await new Promise<void>((resolve) => {
        this.#waiting?.push(resolve);
        signal.addEventListener("abort", () => resolve(), { once: true });
      });
    }
    signal.throwIfAborted();
  }
}
