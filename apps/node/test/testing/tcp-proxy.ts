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

type Side = "client" | "server";

const PACKET_BYTES = 1_400;

/** A local TCP proxy that simulates a faulty network. */
export class TcpProxy {
  fault: NetworkFault = { kind: "none" };
  connections = 0;
  carriedBytes = 0;
  /** The rate that all connections share, in each direction. */
  bytesPerSecond = Number.POSITIVE_INFINITY;
  /** A connection ends once it has carried this many bytes in one direction. This also applies to open connections. */
  breaksAfterBytes = Number.POSITIVE_INFINITY;
  #allowedBytes = Number.POSITIVE_INFINITY;
  readonly #freeAtMs: Record<Side, number> = { client: 0, server: 0 };
  readonly #server: Server;
  readonly #open = new Set<Socket>();
  readonly #forgotten = new WeakSet<Socket>();
  readonly #wakers = new Set<() => void>();

  /** Creates a proxy that does not listen. The caller passes connections to `accept`. */
  constructor(private readonly targetPort: number) {
    this.#server = createServer({ pauseOnConnect: true }, (client) => this.accept(client));
  }

  /**
   * Starts a proxy to `targetPort`. It listens on `address`, which is a port or the path of a Unix socket. Other
   * network namespaces can reach such a socket.
   */
  static async to(targetPort: number, address: number | string = 0): Promise<TcpProxy> {
    const proxy = new TcpProxy(targetPort);
    const place = typeof address === "number" ? { port: address, host: "127.0.0.1" } : { path: address };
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

  /** Forwards this many bytes from the server across all connections, and then pauses until the next call. */
  allow(bytes: number): void {
    this.#allowedBytes = bytes;
    this.change(this.fault);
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

  async #forward(from: Socket, to: Socket, budget: { left: number }, end: () => void, side: Side): Promise<void> {
    let carriedBytes = 0;
    try {
      for await (const piece of from as AsyncIterable<Buffer>) {
        await this.#pass(side, from);
        const passing = piece.subarray(0, Math.max(0, Math.min(budget.left, this.breaksAfterBytes - carriedBytes)));
        carriedBytes += passing.length;
        if (side === "server") this.#allowedBytes -= passing.length;
        budget.left -= passing.length;
        await this.#write(side, to, passing);
        if (budget.left <= 0) return end();
        if (passing.length < piece.length) break;
      }
      to.end();
    } catch {
      end();
    }
  }

  /** Waits until the current fault lets data through. */
  async #pass(side: Side, from: Socket): Promise<void> {
    const isHeld = (): boolean =>
      this.#forgotten.has(from) ||
      this.fault.kind === "black-hole" ||
      (side === "server" && (this.fault.kind === "half-open" || this.#allowedBytes <= 0));
    while (isHeld()) await new Promise<void>((resolve) => this.#wakers.add(resolve));
  }

  async #write(side: Side, to: Socket, bytes: Buffer): Promise<void> {
    if (this.fault.kind === "slow") await sleep(this.fault.delayMs);
    for (let at = 0; at < bytes.length && !to.destroyed;) {
      const { bytesPerSecond } = this.fault.kind === "slow" ? this.fault : this;
      const packet = bytes.subarray(at, Number.isFinite(bytesPerSecond) ? at + PACKET_BYTES : undefined);
      const nowMs = performance.now();
      this.#freeAtMs[side] = Math.max(this.#freeAtMs[side], nowMs) + (1_000 * packet.length) / bytesPerSecond;
      if (this.#freeAtMs[side] > nowMs) await sleep(this.#freeAtMs[side] - nowMs);
      at += packet.length;
      this.carriedBytes += packet.length;
      await new Promise((resolve) => to.write(packet, resolve));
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
