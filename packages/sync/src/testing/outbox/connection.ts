import type { SyncRequest, SyncResponse } from "@concordat/client/protocol";
import type { Device, TestNode } from "../sync-world.js";
import { type Action, describeAction } from "./actions.js";
import { operationsOf, type Referee } from "./referee.js";

/**
 * What the network does to a request. A delayed request fails on the client, but arrives later. A duplicated request
 * succeeds, and arrives again later.
 */
export type Fault = "lost request" | "lost response" | "bad gateway" | "delayed request" | "duplicated request";

/** What happens during one request that carries writes. */
export interface Incident {
  readonly fault?: Fault | undefined;
  /** Runs while the request is on its way. */
  readonly before?: () => Promise<void>;
  /** Runs while the node handles the request. */
  readonly during?: () => Promise<void>;
  /** Runs while the response is on its way. */
  readonly after?: () => Promise<void>;
}

/** A client gives up its reports after three failed requests. */
const FAILURES_IN_ROW_MAX = 2;

/** The network between one tablet and its node. It shows the referee every request that arrives. */
export class Connection {
  /** The incidents of the next requests that carry writes. */
  script: Incident[] = [];
  /** The requests that are still on their way. Calling one delivers it. */
  readonly lateRequests: (() => Promise<unknown>)[] = [];
  /** Every request waits for this promise before it leaves the tablet. */
  gate: Promise<void> | undefined;
  /** The number of requests that a fault has made fail. */
  failureCount = 0;
  /** The first violation that was found during a request. The client would take it for a network error. */
  violation: unknown;
  /** A node of another database, which answers in place of the tablet's node while it is set. */
  stranger: TestNode | undefined;
  #failuresInRow = 0;

  constructor(
    readonly device: Device,
    private readonly referee: Referee,
    private readonly log: (line: string) => void,
  ) {}

  readonly fetch: Device["fetch"] = async (url, { signal: _, ...init }) => {
    await this.gate;
    const message = this.#read(url, init);
    if (this.stranger) return this.stranger.handle(new Request(url, message.init));
    const { after, before, during, fault } = this.#takeIncident(message);
    if (fault) this.log(`  the network causes a ${fault} with ${describeRequest(message)}`);
    for (const action of fault ? message.actions : []) action.hasMetFault = true;
    if (fault === "delayed request" || fault === "duplicated request")
      this.lateRequests.push(() => this.#deliver(message, true));
    if (fault === "lost request" || fault === "delayed request") throw this.#fail("The request was lost.");

    await this.#watch(before);
    const [response] = await Promise.all([this.#deliver(message, false), this.#watch(during)]);
    await this.#watch(after);
    if (fault === "lost response") throw this.#fail("The response was lost.");
    if (fault === "bad gateway") return new Response(this.#fail("Bad gateway").message, { status: 502 });
    return response;
  };

  /** Records that a sync has reached its end, so that the client has sent its reports. */
  observeSuccess(): void {
    this.#failuresInRow = 0;
  }

  #read(url: string, init: RequestInit & { readonly body: string }): Message {
    const request: SyncRequest | undefined = init.method === "POST" ? JSON.parse(init.body) : undefined;
    const all = [...this.referee.actionsById.values()];
    const actions = request
      ? this.referee.actionsIn(request.writes.flatMap(operationsOf))
      : all.filter(({ isUpload, subject }) => isUpload && url.includes(subject)).slice(-1);
    const headers = { ...init.headers, "x-session": this.device.session };
    return { node: this.device.node as TestNode, url, init: { ...init, headers }, request, actions };
  }

  #takeIncident({ request }: Message): Incident {
    const hasWrites = !request || request.writes.some(({ operations }) => operations);
    const incident = (hasWrites && this.script.shift()) || {};
    return this.#failuresInRow < FAILURES_IN_ROW_MAX ? incident : { ...incident, fault: undefined };
  }

  async #deliver(message: Message, isLate: boolean): Promise<Response> {
    const { actions, init, node, request, url } = message;
    if (request) this.referee.observeRequest(node, request);
    const response = await node.handle(new Request(url, init));
    const text = await response.text();
    await this.#watch(async () => {
      const answer = JSON.parse(text);
      if (request?.writes.length !== 0)
        this.log(
          `  ${node.origin} gets ${isLate ? "late " : ""}${describeRequest(message)}: ${describeAnswer(answer)}`,
        );
      if (request) this.referee.observeResponse(node, request, answer, isLate);
      else if (actions[0] && (answer.token || answer.rejected))
        this.referee.observeUpload(actions[0], !answer.rejected);
    });
    return new Response(text, response);
  }

  async #watch(work: (() => Promise<void>) | undefined): Promise<void> {
    await work?.().catch((error: unknown) => {
      this.violation ??= error;
    });
  }

  #fail(reason: string): TypeError {
    this.failureCount += 1;
    this.#failuresInRow += 1;
    return new TypeError(reason);
  }
}

/** A request, with the node for which it is destined. */
interface Message {
  readonly node: TestNode;
  readonly url: string;
  readonly init: RequestInit;
  /** An upload has no sync request. */
  readonly request: SyncRequest | undefined;
  readonly actions: readonly Action[];
}

const describeRequest = ({ actions, request }: Message): string => {
  const numbers = request?.writes.map(({ carried, number, operations }) => {
    if (!operations) return `probe ${number}`;
    return operations.length > 0 ? number : `${carried ? "carried" : "placeholder"} ${number}`;
  });
  const content = actions.length > 0 ? ` (${actions.map(describeAction).join(", ")})` : "";
  return request ? `[${numbers?.join(", ")}] of client ${request.client.slice(0, 4)}${content}` : `an upload${content}`;
};

const describeAnswer = ({ code, fork, last, rejected }: Partial<SyncResponse> & { code?: string }): string =>
  JSON.stringify({ last, rejected: rejected?.code, fork, code });
