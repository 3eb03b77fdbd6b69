import { isIP, type TcpNetConnectOpts } from "node:net";
import { type ConnectionOptions, connect } from "node:tls";
import { expectKnownOptions } from "@concordat/storage/internal";
import type { Channel } from "../channel/channel.js";
import type { ProtocolLimits } from "../limits.js";
import { ProtocolError } from "../protocol-error.js";
import { checkPeer, type PeerFacts, type PeerVerdict, peerFacts } from "./check-peer.js";
import { checkStranger, ignoringValidity, type Meeting, TlsMeeting } from "./meeting.js";
import { expectationOf, peerRefusal } from "./peer-refusal.js";
import { type PinSet, parsePins } from "./pin.js";
import { ReceivedBytes } from "./received-bytes.js";
import { connectFailure, connectHandshakeFailure, handshakeTimeout, hostPort } from "./socket-failure.js";
import { TlsChannel, type TlsChannelOptions } from "./tls-channel.js";
import {
  APPLICATION_PROTOCOL,
  MEETING_PROTOCOL,
  readIdentity,
  SUPPLY_PROTOCOL,
  type TlsIdentity,
  toTlsIdentity,
  type WithAnyIdentity,
} from "./tls-identity.js";

/** Options for `connectTls`. */
export interface ConnectTlsOptions {
  /** A host name, or an IP address without brackets. */
  readonly host: string;
  readonly port: number;
  /** The partner's origin, as configured. */
  readonly partner: string;
  readonly identity: TlsIdentity;
  /** The partner's certificates in DER. There is normally one, or two during a renewal. */
  readonly pins: readonly Uint8Array[];
  readonly limits: ProtocolLimits;
  /** Whether this node is the supplier on this connection. By default, it is the consumer. */
  readonly supplies?: boolean;
  /**
   * How long to wait for the TLS handshake once the partner's machine has accepted the TCP connection. A busy partner
   * leaves such connections in a queue. By default, `limits.handshakeTimeoutMs` applies to both steps together.
   */
  readonly queueTimeoutMs?: number | undefined;
  /** Cancels the connection attempt. It has no effect once the connection is established. */
  readonly signal?: AbortSignal;
  /** Returns the current time in milliseconds since the Unix epoch. Defaults to `Date.now`. */
  readonly nowMs?: () => number;
}

/** Caches the last parsed pins, so that repeated attempts to reach a partner do not parse the same pins again. */
let lastPins: PinSet | undefined;

const OPTIONS = {
  host: true,
  port: true,
  partner: true,
  identity: true,
  pins: true,
  limits: true,
  supplies: true,
  queueTimeoutMs: true,
  signal: true,
  nowMs: true,
};

/**
 * Connects to a partner as its consumer or supplier. Resolves once the partner has authenticated with a pinned
 * certificate.
 *
 * In TLS 1.3, the partner verifies this node's certificate after the handshake has completed on this side. Only the
 * partner's first frame proves that it accepted the certificate. A clean close instead means that it rejected the
 * certificate.
 *
 * @throws ProtocolError `name_not_resolved`, `connection_refused`, `timeout`, `version`, `certificate_not_pinned`,
 * `certificate_expired` (with blame `us` for this node's own certificate), `certificate_missing`,
 * `certificate_refused`, `connection_lost`, or `closed` if `signal` cancelled the attempt.
 * @throws TypeError if a pin is not a certificate. An invalid identity causes an error from OpenSSL.
 */
export const connectTls = async (options: WithAnyIdentity<ConnectTlsOptions>): Promise<Channel> => {
  expectKnownOptions(options, OPTIONS);
  const pins = parsePins(new Map([[options.partner, options.pins]]), lastPins);
  lastPins = pins;
  const { supplies = false, limits } = options;
  return connectPeer(options, {
    protocol: supplies ? SUPPLY_PROTOCOL : APPLICATION_PROTOCOL,
    frameBytesMax: supplies ? limits.requestFrameBytesMax : limits.replyFrameBytesMax,
    pins,
    judge: (facts, nowMs) => checkPeer(facts, pins, nowMs),
    open: (channel) => new TlsChannel(channel),
  });
};

/**
 * Connects to a node whose certificate is not pinned. The caller must decide whether to trust its `peerCertificate`.
 *
 * @throws ProtocolError The errors of `connectTls`. `version` may also mean that the node does not support such
 * connections.
 *
 * @internal
 */
export const meetTls = (
  options: Omit<ConnectTlsOptions, "pins"> & {
    /** Accepts a peer whose certificate has expired or is not valid yet, so that the peer can learn the time. */
    readonly ignoresValidity?: boolean;
  },
): Promise<Meeting> =>
  connectPeer(options, {
    protocol: MEETING_PROTOCOL,
    frameBytesMax: options.limits.replyFrameBytesMax,
    pins: new Map(),
    judge: (facts, nowMs) => {
      const verdict = checkStranger(facts, options.partner, nowMs);
      return options.ignoresValidity ? ignoringValidity(verdict) : verdict;
    },
    open: (channel) => new TlsMeeting(channel),
  });

type PeerOptions = Omit<WithAnyIdentity<ConnectTlsOptions>, "pins">;

interface ConnectionKind<C> {
  readonly protocol: string;
  readonly frameBytesMax: number;
  readonly pins: PinSet;
  readonly judge: (facts: PeerFacts, nowMs: number) => PeerVerdict;
  readonly open: (options: TlsChannelOptions) => C;
}

/**
 * How long to wait for one of a host's addresses before trying the next. The Node.js default of 250 ms is too short for
 * distant hosts.
 */
const ADDRESS_TIMEOUT_MS = 1_000;

const connectPeer = async <C>(options: PeerOptions, kind: ConnectionKind<C>): Promise<C> => {
  const { host, port, partner, limits, queueTimeoutMs, signal, nowMs = Date.now } = options;
  const { handshakeTimeoutMs } = limits;
  const { secureContext, validToMs } = readIdentity(toTlsIdentity(options.identity));
  assertOwnCertificateValid(validToMs, nowMs);
  if (signal?.aborted) throw attemptCancelled(signal);
  const peer = hostPort(host, port);
  const received = new ReceivedBytes();
  const how: ConnectionOptions & Pick<TcpNetConnectOpts, "autoSelectFamilyAttemptTimeout" | "onread"> = {
    secureContext,
    host,
    port,
    // SNI lets proxies route by name. RFC 6066, section 3, forbids IP addresses and a trailing dot.
    ...(isIP(host) === 0 && { servername: host.replace(/\.$/, "") }),
    ALPNProtocols: [kind.protocol],
    // `checkPeer` verifies the certificate instead. Its doc comment explains why this is safe.
    rejectUnauthorized: false,
    autoSelectFamilyAttemptTimeout: ADDRESS_TIMEOUT_MS,
    onread: received.onread,
  };
  const socket = connect(how);
  return new Promise((resolve, reject) => {
    let isConnected = false;
    const settle = (): void => {
      clearTimeout(timer);
      signal?.removeEventListener("abort", onAbort);
      socket.off("error", onError);
      socket.off("close", onError);
    };
    const fail = (error: ProtocolError): void => {
      settle();
      // A destroyed socket may still emit an error.
      socket.on("error", () => {});
      socket.destroy();
      reject(error);
    };
    const onError = (error: unknown): void =>
      fail(isConnected ? connectHandshakeFailure(error, peer) : connectFailure(error, host, port));
    const onAbort = (): void => fail(attemptCancelled(signal));
    const onTimeout = (): void =>
      fail(
        isConnected
          ? handshakeTimeout(peer, queueTimeoutMs ?? handshakeTimeoutMs)
          : connectFailure(new ConnectTimeout(handshakeTimeoutMs), host, port),
      );
    let timer = setTimeout(onTimeout, handshakeTimeoutMs);
    signal?.addEventListener("abort", onAbort, { once: true });
    socket.on("error", onError);
    socket.on("close", onError);
    socket.once("connect", () => {
      isConnected = true;
      if (queueTimeoutMs === undefined) return;
      clearTimeout(timer);
      timer = setTimeout(onTimeout, queueTimeoutMs);
    });
    // This handler is synchronous, so no data is read or written before the certificate is checked.
    socket.once("secureConnect", () => {
      const verdict = kind.judge(peerFacts(socket), nowMs());
      if (verdict.kind !== "trusted") {
        fail(peerRefusal(verdict, peer, expectationOf(partner, kind.pins)));
        return;
      }
      settle();
      const { pin } = verdict;
      resolve(kind.open({ socket, received, pin, frameBytesMax: kind.frameBytesMax, limits, nowMs }));
    });
  });
};

/**
 * Indicates that the TCP connection was not established in time. This error has the same code as an operating system
 * timeout.
 */
class ConnectTimeout extends Error {
  readonly code = "ETIMEDOUT";

  constructor(timeoutMs: number) {
    super(`No response within ${timeoutMs} ms.`);
  }
}

const assertOwnCertificateValid = (validToMs: number, nowMs: () => number): void => {
  if (nowMs() <= validToMs) return;
  throw new ProtocolError(
    "certificate_expired",
    `This node's certificate expired at ${new Date(validToMs).toISOString()}. Renew it, and give the new certificate to the partners.`,
    { blame: "us" },
  );
};

const attemptCancelled = (signal: AbortSignal | undefined): ProtocolError =>
  new ProtocolError("closed", "The connection attempt was cancelled.", { blame: "caller", cause: signal?.reason });
