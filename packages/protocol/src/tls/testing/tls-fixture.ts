import { connect as connectTcp, type Socket } from "node:net";
import { type ConnectionOptions, connect, type TLSSocket } from "node:tls";
import type { Channel } from "../../channel/channel.js";
import { DEFAULT_LIMITS, type ProtocolLimits } from "../../limits.js";
import { type ConnectTlsOptions, connectTls } from "../connect-tls.js";
import { type ListenTlsOptions, listenTls, type TlsListener, type TlsRefusal } from "../listen-tls.js";
import { APPLICATION_PROTOCOL, secureContextOptions } from "../tls-identity.js";
import { CertificateMaker, type MadeCertificate } from "./certificate-maker.js";
import { Inbox } from "./inbox.js";

export const SUPPLIER = "repl://supplier.example:8444";
export const CONSUMER = "repl://consumer.example:8444";

export interface Served {
  readonly listener: TlsListener;
  readonly channels: Inbox<Channel>;
  readonly refusals: Inbox<TlsRefusal>;
}

/**
 * Provides certificates for two nodes, and tracks the connections that a test opens so that `dispose` can close them.
 */
export class TlsFixture {
  readonly certificates = new CertificateMaker();
  readonly supplier: MadeCertificate = this.certificates.make();
  readonly consumer: MadeCertificate = this.certificates.make();
  readonly #disposals: (() => unknown)[] = [];

  async listen(options: Partial<ListenTlsOptions> = {}): Promise<Served> {
    const channels = new Inbox<Channel>();
    const refusals = new Inbox<TlsRefusal>();
    const listener = await listenTls({
      host: "127.0.0.1",
      port: 0,
      identity: this.supplier,
      partners: new Map([[CONSUMER, [this.consumer.der]]]),
      limits: DEFAULT_LIMITS,
      onChannel: channels.put,
      onRefusal: refusals.put,
      ...options,
    });
    this.#disposals.push(() => listener.close());
    return { listener, channels, refusals };
  }

  async connect(port: number, options: Partial<ConnectTlsOptions> = {}): Promise<Channel> {
    const channel = await connectTls({
      host: "127.0.0.1",
      port,
      partner: SUPPLIER,
      identity: this.consumer,
      pins: [this.supplier.der],
      limits: DEFAULT_LIMITS,
      ...options,
    });
    this.#disposals.push(() => channel.close());
    return channel;
  }

  /** Opens a connection and returns both of its ends. */
  async pair(limits: Partial<ProtocolLimits> = {}): Promise<{ consumer: Channel; supplier: Channel; served: Served }> {
    const options = { limits: { ...DEFAULT_LIMITS, ...limits } };
    const served = await this.listen(options);
    const consumer = await this.connect(served.listener.address.port, options);
    return { consumer, supplier: await served.channels.next(), served };
  }

  /** Opens a raw TLS client that sends only the bytes that the test writes, and ignores errors. */
  stranger(port: number, options: ConnectionOptions = {}): TLSSocket {
    const socket = connect({
      ...secureContextOptions(this.consumer),
      host: "127.0.0.1",
      port,
      ALPNProtocols: [APPLICATION_PROTOCOL],
      rejectUnauthorized: false,
      ...options,
    });
    return this.#own(socket);
  }

  tcp(port: number): Socket {
    return this.#own(connectTcp({ host: "127.0.0.1", port }));
  }

  onDispose(disposal: () => unknown): void {
    this.#disposals.push(disposal);
  }

  async closeAll(): Promise<void> {
    await Promise.all(this.#disposals.splice(0).map((dispose) => dispose()));
  }

  async dispose(): Promise<void> {
    await this.closeAll();
    this.certificates.dispose();
  }

  #own<S extends Socket>(socket: S): S {
    socket.on("error", () => {});
    this.#disposals.push(() => socket.destroy());
    return socket;
  }
}

/** Resolves once the socket has closed, with or without an error. Discards received data. */
export const closed = async (socket: Socket): Promise<void> => {
  socket.resume();
  if (!socket.closed) await new Promise((resolve) => socket.once("close", resolve));
};
