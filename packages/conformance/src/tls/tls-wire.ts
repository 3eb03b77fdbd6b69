import { constants, type X509Certificate } from "node:crypto";
import { isIP, type Socket, type TcpSocketConnectOpts } from "node:net";
import { setTimeout as wait } from "node:timers/promises";
import { type ConnectionOptions, connect, createServer, type Server, type TLSSocket } from "node:tls";
import { type Connection, type ConnectOptions, HandshakeRefused, Silence, Unreachable, type Wire } from "../wire.js";
import { TlsConnection } from "./tls-connection.js";

/* This package has its own socket code, because `@concordat/protocol` cannot be made to violate the protocol. */

/** A certificate and its private key, both in PEM format. */
export interface RunnerIdentity {
  readonly certificatePem: string;
  readonly privateKeyPem: string;
}

/** Options for `openTlsWire`. */
export interface TlsWireOptions {
  readonly host: string;
  readonly port: number;
  /** The runner's identity, whose certificate is pinned on the peer. */
  readonly identity: RunnerIdentity;
  /** An identity whose certificate is not pinned on the peer. */
  readonly stranger: RunnerIdentity;
  /** The peer's DER-encoded certificates. */
  readonly pins: readonly Uint8Array[];
  /**
   * The address on which the runner listens so that the peer can pull from it. By default, the runner does not listen.
   */
  readonly listen?: { readonly host: string; readonly port: number } | undefined;
  /**
   * Which side is outbound-only, if any. An outbound-only runner needs no `listen`. For an outbound-only peer, `host`
   * and `port` are ignored, and the runner waits up to `callTimeoutMs` (by default `handshakeTimeoutMs`) for each
   * connection.
   */
  readonly caller?: Wire["caller"];
  readonly callTimeoutMs?: number;
  readonly handshakeTimeoutMs: number;
  /** How long to wait for each message from the peer. */
  readonly replyTimeoutMs: number;
}

/** A `Wire` over TLS. Close it to release its connections and its listener. */
export interface TlsWire extends Wire {
  close(): Promise<void>;
}

const PROTOCOL = "concordat/1";
/** With this protocol, the side that opens the connection is the supplier. */
const SUPPLY_PROTOCOL = "concordat-supply/1";
const CALL_PAUSE_MS = 250;

/** Opens the TLS transport, and starts listening if `listen` is set. Throws the system error if it cannot listen. */
export const openTlsWire = async (options: TlsWireOptions): Promise<TlsWire> => {
  const wire = new SocketWire(options);
  await wire.open();
  return wire;
};

class SocketWire implements TlsWire {
  readonly caller: Wire["caller"];
  readonly #options: TlsWireOptions;
  readonly #server: Server | undefined;
  readonly #open = new Set<TlsConnection>();
  /** All incoming sockets opened by the peer. */
  readonly #sockets = new Set<Socket>();
  /** The peer's connections that are not in use yet, by protocol. */
  readonly #accepted = new Map<string, TlsConnection[]>([[PROTOCOL, []]]);
  #onAccepted: () => void = () => undefined;

  constructor(options: TlsWireOptions) {
    this.#options = options;
    this.caller = options.caller;
    if (options.listen === undefined) return;
    if (this.caller === "peer") this.#accepted.set(SUPPLY_PROTOCOL, []);
    const protocols = [...this.#accepted.keys()];
    const secure = { ...context(options.identity), requestCert: true, ALPNProtocols: protocols };
    this.#server = createServer(secure, (socket) => this.#accept(socket));
    this.#server.on("connection", (socket: Socket) => {
      this.#sockets.add(socket);
      socket.once("close", () => this.#sockets.delete(socket));
    });
    this.#server.on("tlsClientError", (_error, socket) => socket.destroy());
  }

  open(): Promise<void> {
    const { listen } = this.#options;
    if (this.#server === undefined || listen === undefined) return Promise.resolve();
    const server = this.#server;
    return new Promise((resolve, reject) => {
      server.once("error", reject);
      server.listen(listen, () => {
        server.off("error", reject);
        resolve();
      });
    });
  }

  async connect(options: ConnectOptions = {}): Promise<Connection> {
    if (this.caller !== "peer") return this.#dial(options);
    if (Object.keys(options).length > 0) throw new Unreachable("an outbound-only peer does not accept connections");
    const { handshakeTimeoutMs, callTimeoutMs = handshakeTimeoutMs } = this.#options;
    const connection = await this.#take(SUPPLY_PROTOCOL, callTimeoutMs);
    if (connection !== undefined) return connection;
    throw new Unreachable(`the peer did not open a ${SUPPLY_PROTOCOL} connection within ${callTimeoutMs} ms`, {
      cause: new Silence(),
    });
  }

  accept(timeoutMs: number): Promise<Connection | undefined> {
    return this.caller === "runner" ? this.#call(timeoutMs) : this.#take(PROTOCOL, timeoutMs);
  }

  /**
   * Connects to the peer as an outbound-only supplier, and returns the connection once the peer starts to pull. Returns
   * `undefined` on timeout.
   */
  async #call(timeoutMs: number): Promise<Connection | undefined> {
    const deadline = performance.now() + timeoutMs;
    while (performance.now() < deadline) {
      const connection = await this.#dial({ protocols: [SUPPLY_PROTOCOL] }).catch(() => undefined);
      const isAgreed = connection?.certificate.isPinned && connection.protocol === SUPPLY_PROTOCOL;
      if (isAgreed && (await connection.hasBegun(deadline - performance.now()))) return connection;
      await connection?.end();
      await wait(CALL_PAUSE_MS);
    }
    return undefined;
  }

  #dial({ as, protocols = [PROTOCOL], oldTls = false, ticket }: ConnectOptions): Promise<TlsConnection> {
    const { host, port, identity, stranger, handshakeTimeoutMs } = this.#options;
    const shown = as === "nobody" ? undefined : as === "stranger" ? stranger : identity;
    const version = oldTls ? ({ minVersion: "TLSv1.2", maxVersion: "TLSv1.2" } as const) : {};
    const how: ConnectionOptions & Pick<TcpSocketConnectOpts, "autoSelectFamilyAttemptTimeout"> = {
      ...context(shown),
      ...version,
      host,
      port,
      ...(isIP(host) === 0 && { servername: host.replace(/\.$/, "") }),
      // Give a high-latency address enough time to connect before trying the next address, which may be unreachable.
      autoSelectFamilyAttemptTimeout: Math.ceil(handshakeTimeoutMs / 3),
      ...(protocols.length > 0 && { ALPNProtocols: [...protocols] }),
      ...(ticket && { session: Buffer.from(ticket) }),
    };
    const socket = connect(how);
    return new Promise((resolve, reject) => {
      let isConnected = false;
      const fail = (error?: unknown): void => {
        clearTimeout(timer);
        socket.on("error", () => undefined);
        socket.destroy();
        const reason = error instanceof Error ? error.message : "the connection was closed";
        reject(
          isConnected
            ? new HandshakeRefused(reason, { cause: error })
            : new Unreachable(`cannot reach ${host}:${port}: ${reason}`, { cause: error }),
        );
      };
      const timer = setTimeout(
        () => fail(new Silence(`the peer did not complete the TLS handshake within ${handshakeTimeoutMs} ms`)),
        handshakeTimeoutMs,
      );
      socket.once("connect", () => {
        isConnected = true;
      });
      socket.once("error", fail);
      socket.once("close", fail);
      socket.once("secureConnect", () => {
        clearTimeout(timer);
        socket.off("error", fail);
        socket.off("close", fail);
        resolve(this.#connectionOf(socket));
      });
    });
  }

  /** Waits for the next connection that the peer has opened with this protocol and has not yet closed. */
  async #take(protocol: string, timeoutMs: number): Promise<Connection | undefined> {
    if (this.#server === undefined) return undefined;
    const deadline = performance.now() + timeoutMs;
    for (;;) {
      const connection = this.#accepted.get(protocol)?.shift();
      if (connection?.isOver) continue;
      const leftMs = deadline - performance.now();
      if (connection !== undefined || leftMs <= 0) return connection;
      await new Promise<void>((resolve) => {
        const timer = setTimeout(resolve, leftMs);
        this.#onAccepted = () => {
          clearTimeout(timer);
          resolve();
        };
      });
    }
  }

  async close(): Promise<void> {
    const isClosed = new Promise<void>((resolve) => (this.#server ? this.#server.close(() => resolve()) : resolve()));
    await Promise.all([...this.#open].map((connection) => connection.end()));
    // Destroy any sockets that have not finished their handshake or were opened in the meantime.
    for (const socket of this.#sockets) socket.destroy();
    await isClosed;
  }

  /** Accepts only a pinned certificate and a known protocol. */
  #accept(socket: TLSSocket): void {
    const connection = this.#connectionOf(socket);
    const accepted = this.#accepted.get(connection.protocol ?? "");
    if (!connection.certificate.isPinned || accepted === undefined) {
      void connection.end();
      return;
    }
    accepted.push(connection);
    this.#onAccepted();
  }

  #connectionOf(socket: TLSSocket): TlsConnection {
    const certificate = certificateOf(socket, this.#options.pins);
    const connection = new TlsConnection(socket, certificate, this.#options.replyTimeoutMs);
    this.#open.add(connection);
    socket.once("close", () => this.#open.delete(connection));
    return connection;
  }
}

/** Returns TLS options that accept any certificate, because the requirements check the certificate themselves. */
const context = (identity: RunnerIdentity | undefined) => ({
  ...(identity && { cert: identity.certificatePem, key: identity.privateKeyPem }),
  ca: [],
  minVersion: "TLSv1.3" as const,
  secureOptions: constants.SSL_OP_NO_TICKET,
  rejectUnauthorized: false,
});

const certificateOf = (socket: TLSSocket, pins: readonly Uint8Array[]) => {
  const shown: X509Certificate | undefined = socket.getPeerX509Certificate();
  const now = Date.now();
  return {
    isPinned: shown !== undefined && pins.some((pin) => shown.raw.equals(pin)),
    isAuthority: shown?.ca === true,
    isSelfSigned: shown !== undefined && shown.subject === shown.issuer && shown.verify(shown.publicKey),
    isEd25519: shown?.publicKey.asymmetricKeyType === "ed25519",
    isValidNow: shown !== undefined && now >= Date.parse(shown.validFrom) && now <= Date.parse(shown.validTo),
    hasAlternativeName: shown?.subjectAltName !== undefined,
  };
};
