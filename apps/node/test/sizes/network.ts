import { once } from "node:events";
import { syncBuiltinESMExports } from "node:module";
import { type AddressInfo, createServer, type Socket } from "node:net";
import tls, { type ConnectionOptions, type TLSSocket } from "node:tls";
import { onTestFinished } from "vitest";
import type { TestNode } from "../testing/node.js";
import { TcpProxy } from "../testing/tcp-proxy.js";

/** Selects connections by the full node that opens them, which is `undefined` for a site, and by their target. */
export type Route = (from: TestNode | undefined, to: TestNode) => boolean;

interface Connection {
  readonly from: TestNode | undefined;
  readonly to: TestNode;
}

/** Counts and blocks the TLS connections that the nodes of this process open to each other. */
export class Network {
  /** The handshakes that sites have started, and those that ended before they were complete. */
  readonly handshakes = { started: 0, abandoned: 0 };
  readonly #nodesByCertificate = new Map<string, TestNode>();
  readonly #nodesByPort = new Map<number, TestNode>();
  readonly #queues = new Map<TestNode, AcceptQueue>();
  readonly #open = new Map<TLSSocket, Connection>();
  #isBlocked: Route = () => false;

  /** Intercepts `tls.connect` until the end of the test. */
  constructor() {
    const { connect } = tls;
    Object.assign(tls, { connect: (options: ConnectionOptions) => this.#connect(options, connect) });
    syncBuiltinESMExports();
    onTestFinished(async () => {
      Object.assign(tls, { connect });
      syncBuiltinESMExports();
      await Promise.all([...this.#queues.values()].map((queue) => queue.close()));
    });
  }

  async add(node: TestNode): Promise<void> {
    this.#nodesByCertificate.set(await node.certificate(), node);
    this.#nodesByPort.set(node.port, node);
    this.#queues.set(node, await new AcceptQueue(node.port).listen());
  }

  /** Breaks the selected connections. New ones get no answer until `heal` is called. */
  block(isBlocked: Route): void {
    this.#isBlocked = isBlocked;
    for (const queue of this.#queues.values()) queue.hold();
    for (const [socket, { from, to }] of this.#open) if (isBlocked(from, to)) socket.destroy();
  }

  /** Ends the block. The connections that are still waiting reach their targets. */
  heal(): void {
    this.#isBlocked = () => false;
    for (const queue of this.#queues.values()) queue.release();
  }

  #connect(options: ConnectionOptions, connect: (options: ConnectionOptions) => TLSSocket): TLSSocket {
    const to = this.#nodesByPort.get(Number(options.port));
    if (to === undefined) return connect(options);
    const from = this.#nodesByCertificate.get(options.secureContext?.context.getCertificate().toString("base64"));
    const queue = this.#isBlocked(from, to) ? this.#queues.get(to) : undefined;
    const socket = connect(queue ? { ...options, host: "127.0.0.1", port: queue.port } : options);
    this.#open.set(socket, { from, to });
    socket.once("close", () => this.#open.delete(socket));
    if (from === undefined) this.#countHandshake(socket);
    return socket;
  }

  #countHandshake(socket: TLSSocket): void {
    const onAbandoned = (): void => {
      this.handshakes.abandoned += 1;
    };
    socket.once("connect", () => {
      this.handshakes.started += 1;
      socket.once("close", onAbandoned);
    });
    socket.once("secureConnect", () => socket.off("close", onAbandoned));
  }
}

/** Holds connections as the operating system does for a process that is too busy to accept them. */
class AcceptQueue {
  #waiting: Socket[] | undefined;
  readonly #proxy: TcpProxy;
  readonly #server = createServer({ pauseOnConnect: true }, (socket) => {
    if (this.#waiting) this.#waiting.push(socket.on("error", () => undefined));
    else this.#proxy.accept(socket);
  });

  constructor(targetPort: number) {
    this.#proxy = new TcpProxy(targetPort);
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port;
  }

  async listen(): Promise<this> {
    await once(this.#server.listen({ host: "127.0.0.1", port: 0, backlog: 4_096 }), "listening");
    return this;
  }

  hold(): void {
    this.#waiting ??= [];
  }

  release(): void {
    for (const socket of this.#waiting ?? []) this.#proxy.accept(socket);
    this.#waiting = undefined;
  }

  async close(): Promise<void> {
    this.release();
    this.#server.close();
    await this.#proxy.close();
  }
}
