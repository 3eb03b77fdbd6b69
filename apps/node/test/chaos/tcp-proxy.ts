import { connect, createServer, type Server, type Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";

/** The network fault that the proxy simulates. `refusing` and `cutting` affect only new connections. */
export type NetworkFault =
  | { readonly kind: "none" }
  /** Resets each new connection immediately. */
  | { readonly kind: "refusing" }
  /** Resets each connection after this many bytes, counting both directions. */
  | { readonly kind: "cutting"; readonly afterBytes: () => number }
  /** Keeps connections open, but forwards nothing. */
  | { readonly kind: "black-hole" }
  /** Forwards data only from the client to the server. */
  | { readonly kind: "half-open" }
  | { readonly kind: "slow"; readonly delayMs: number; readonly bytesPerSecond: number };

/** A local TCP proxy that simulates a faulty network. */
export class TcpProxy {
  fault: NetworkFault = { kind: "none" };
  connections = 0;
  bytes = 0;
  readonly #server: Server;
  readonly #open = new Set<Socket>();
  readonly #forgotten = new WeakSet<Socket>();
  readonly #wakers = new Set<() => void>();

  /** Creates a proxy that does not listen. The caller passes connections to `accept`. */
  constructor(private readonly targetPort: number) {
    this.#server = createServer({ pauseOnConnect: true }, (client) => this.accept(client));
  }

  /**
   * Starts a proxy to `targetPort`. If `path` is given, the proxy listens on that Unix socket, which other network
   * namespaces can reach.
   */
  static async to(targetPort: number, path?: string): Promise<TcpProxy> {
    const proxy = new TcpProxy(targetPort);
    const place = path === undefined ? { port: 0, host: "127.0.0.1" } : { path };
    await new Promise<void>((resolve) => proxy.#server.listen(place, resolve));
    return proxy;
  }

  get port(): number {
    return (this.#server.address() as { readonly port: number }).port;
  }

  /** Changes the simulated fault, and releases any data that the previous fault was holding back. */
  change(fault: NetworkFault): void {
    this.fault = fault;
    for (const wake of this.#wakers) wake();
    this.#wakers.clear();
  }

  cut(): void {
    for (const socket of this.#open) reset(socket);
  }

  /**
   * Silently stops forwarding on all open connections, like a NAT router that has lost its state. New connections still
   * work.
   */
  forget(): void {
    for (const socket of this.#open) this.#forgotten.add(socket);
  }

  async close(): Promise<void> {
    this.change({ kind: "none" });
    this.cut();
    await new Promise((resolve) => this.#server.close(resolve));
  }

  accept(client: Socket): void {
    this.connections += 1;
    const isRefused = this.fault.kind === "refusing";
    this.#own(client);
    if (isRefused) {
      reset(client);
      return;
    }
    const server = this.#own(connect({ host: "127.0.0.1", port: this.targetPort, noDelay: true }));
    const budget = { left: this.fault.kind === "cutting" ? this.fault.afterBytes() : Number.POSITIVE_INFINITY };
    const end = (): void => {
      reset(client);
      reset(server);
    };
    void this.#forward(client, server, budget, end, "client");
    void this.#forward(server, client, budget, end, "server");
  }

  async #forward(
    from: Socket,
    to: Socket,
    budget: { left: number },
    end: () => void,
    side: "client" | "server",
  ): Promise<void> {
    try {
      for await (const piece of from as AsyncIterable<Buffer>) {
        await this.#pass(side, from);
        const passing = piece.subarray(0, Math.max(0, budget.left));
        budget.left -= passing.length;
        await this.#write(to, passing);
        if (budget.left <= 0) return end();
      }
      to.end();
    } catch {
      end();
    }
  }

  /** Waits until the current fault lets data through. */
  async #pass(side: "client" | "server", from: Socket): Promise<void> {
    const isHeld = (): boolean =>
      this.#forgotten.has(from) ||
      this.fault.kind === "black-hole" ||
      (this.fault.kind === "half-open" && side === "server");
    while (isHeld()) await new Promise<void>((resolve) => this.#wakers.add(resolve));
  }

  async #write(to: Socket, bytes: Buffer): Promise<void> {
    const { fault } = this;
    const step = fault.kind === "slow" ? Math.max(1, Math.round(fault.bytesPerSecond / 20)) : bytes.length;
    if (fault.kind === "slow") await sleep(fault.delayMs);
    for (let at = 0; at < bytes.length; at += step) {
      const part = bytes.subarray(at, at + step);
      this.bytes += part.length;
      if (!to.write(part)) await new Promise((resolve) => to.once("drain", resolve).once("close", resolve));
      if (fault.kind === "slow") await sleep(50);
    }
  }

  #own(socket: Socket): Socket {
    this.#open.add(socket);
    socket.on("error", () => undefined);
    socket.once("close", () => this.#open.delete(socket));
    return socket;
  }
}

/** Resets a TCP socket. A Unix socket has no reset, so it is destroyed instead. */
const reset = (socket: Socket): void => {
  if (socket.remoteAddress === undefined) socket.destroy();
  else socket.resetAndDestroy();
};
