import { isIPv6 } from "node:net";
import { ProtocolError } from "../protocol-error.js";
import { versionMismatch } from "./peer-refusal.js";

/** Formats `host:port`, with brackets around an IPv6 address. */
export const hostPort = (host: string, port: number | undefined): string =>
  `${isIPv6(host) ? `[${host}]` : host}:${port ?? "?"}`;

/** Creates the error for a TCP connection that could not be established. */
export const connectFailure = (error: unknown, host: string, port: number): ProtocolError => {
  const code = codeOf(error);
  if (syscallOf(error) === "getaddrinfo") {
    return new ProtocolError(
      "name_not_resolved",
      `Cannot resolve the host name ${host} (${code}). Check the host in the partner's origin, and this machine's DNS settings.`,
      { blame: "network", cause: error },
    );
  }
  return new ProtocolError(
    "connection_refused",
    `Cannot reach ${hostPort(host, port)} (${code}). Check that the partner is running, that its bindaddress is correct, and that no firewall blocks the port.`,
    { blame: "network", cause: error },
  );
};

/**
 * Creates the error for a failed TLS handshake on the connecting side.
 *
 * Every version of Concordat supports TLS 1.3 with Ed25519, and versions differ only in their ALPN names. Any other TLS
 * negotiation failure therefore means that the peer is not a Concordat node.
 */
export const connectHandshakeFailure = (error: unknown, peer: string): ProtocolError => {
  const code = codeOf(error);
  const notConcordat = (message: string): ProtocolError =>
    new ProtocolError("certificate_missing", message, { blame: "peer", cause: error });
  if (/^ERR_SSL_(WRONG_VERSION_NUMBER|PACKET_LENGTH_TOO_LONG)$/.test(code))
    return notConcordat(
      `${peer} replied without TLS and presented no certificate. A different service is probably listening on that port, or a proxy or login page has answered instead.`,
    );
  const failure = handshakeFailure(error, peer);
  if (failure.code !== "version" || isProtocolAlert(code)) return failure;
  return notConcordat(
    `The server that answered at ${peer} is not a Concordat node, because it does not support TLS 1.3 with Ed25519 (${reasonOf(error)}). It may be a firewall that inspects TLS, a proxy, a login page or a web server. Check the host and port, and exempt this address from TLS inspection.`,
  );
};

/** Creates the error for a TLS handshake that failed after TCP had connected. */
export const handshakeFailure = (error: unknown, peer: string): ProtocolError => {
  const code = codeOf(error);
  if (isCertificateAlert(code)) return certificateRefused(error, peer);
  if (code.startsWith("ERR_SSL_") || code === "EPROTO") return versionMismatch(versionClause(code, error, peer), error);
  return new ProtocolError("connection_lost", `${peer} closed the connection during the TLS handshake (${code}).`, {
    blame: "network",
    cause: error,
  });
};

/** Creates the error for an established connection that has failed. */
export const connectionFailure = (error: unknown, peer: string): ProtocolError => {
  const code = codeOf(error);
  if (isCertificateAlert(code)) return certificateRefused(error, peer);
  return new ProtocolError("connection_lost", `The connection to ${peer} was lost (${code}).`, {
    blame: "network",
    cause: error,
  });
};

export const handshakeTimeout = (peer: string, timeoutMs: number): ProtocolError =>
  new ProtocolError(
    "timeout",
    `${peer} did not finish the TLS handshake within ${timeoutMs} ms. Check that this address is a partner's replication port.`,
    { blame: "peer", retryable: true },
  );

/** Detects the TLS alerts that other implementations send to reject a certificate (RFC 8446, section 6.2). */
const isCertificateAlert = (code: string): boolean =>
  /ALERT_(BAD_CERTIFICATE|UNSUPPORTED_CERTIFICATE|CERTIFICATE_\w+|UNKNOWN_CA|ACCESS_DENIED|DECRYPT_ERROR)$/.test(code);

const isProtocolAlert = (code: string): boolean => code.endsWith("NO_APPLICATION_PROTOCOL");

const certificateRefused = (error: unknown, peer: string): ProtocolError =>
  new ProtocolError(
    "certificate_refused",
    `${peer} does not accept this node's certificate (${reasonOf(error)}). Run show-replication-certificate on this node, and pin the result on the partner.`,
    { blame: "us", cause: error },
  );

const versionClause = (code: string, error: unknown, peer: string): string => {
  if (isProtocolAlert(code)) return `${peer} uses a different protocol or protocol version`;
  if (code === "ERR_SSL_HTTP_REQUEST") return `${peer} uses plain HTTP`;
  return `${peer} does not support TLS 1.3 with Ed25519 (${reasonOf(error)})`;
};

/** Returns an error's code. If several addresses were tried, this is the code of the first failure. */
const codeOf = (error: unknown): string => String(propertyOf(error, "code") ?? "closed without an error");

const syscallOf = (error: unknown): unknown => propertyOf(error, "syscall");

const reasonOf = (error: unknown): string => String(propertyOf(error, "reason") ?? codeOf(error));

const propertyOf = (error: unknown, name: "code" | "syscall" | "reason"): unknown =>
  (Object(error) as Partial<Record<typeof name, unknown>>)[name];
