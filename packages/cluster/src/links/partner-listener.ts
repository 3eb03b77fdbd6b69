import type { TlsListener } from "@concordat/protocol/tls";

/**
 * Listens for partners on the configured port, and on additional ports while the node is being renamed to another port.
 *
 * @internal
 */
export class PartnerListener implements TlsListener {
  readonly #open: (port: number | undefined) => Promise<TlsListener>;
  readonly #first: TlsListener;
  readonly #others = new Map<number, TlsListener>();

  private constructor(open: (port: number | undefined) => Promise<TlsListener>, first: TlsListener) {
    this.#open = open;
    this.#first = first;
  }

  /**
   * Starts listening on the configured port.
   *
   * @param open listens on the given port or on the configured one, and rejects if the port is unavailable
   */
  static async open(open: (port: number | undefined) => Promise<TlsListener>): Promise<PartnerListener> {
    return new PartnerListener(open, await open(undefined));
  }

  get address(): TlsListener["address"] {
    return this.#first.address;
  }

  update(options: Parameters<TlsListener["update"]>[0]): void {
    for (const listener of this.#all) listener.update(options);
  }

  /** Also listens on `port`, until the returned function is called or the listener closes. */
  async addPort(port: number): Promise<() => Promise<void>> {
    if (port === this.address.port || this.#others.has(port)) return async () => undefined;
    const listener = await this.#open(port);
    this.#others.set(port, listener);
    return async () => {
      this.#others.delete(port);
      await listener.close();
    };
  }

  async close(): Promise<void> {
    await Promise.all(this.#all.map((listener) => listener.close()));
  }

  get #all(): readonly TlsListener[] {
    return [this.#first, ...this.#others.values()];
  }
}
