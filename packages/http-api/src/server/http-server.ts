import { createServer, type IncomingMessage, type Server, type ServerOptions } from "node:http";
import { createServer as createTlsServer, type Server as TlsServer } from "node:https";
import type { AddressInfo } from "node:net";
import type { TlsOptions } from "node:tls";
import { Problem, problemOfError, problemResponse } from "@concordat/json";
import { cannotListen, formatAddress } from "@concordat/system";
import { takeReservedPort } from "@concordat/system/internal";
import { getRequestListener, RequestError } from "@hono/node-server";
import { type Fetch, RunningRequests } from "./running-requests.js";
import { createUnreadListener, HEADER_BYTES_MAX, respondWithProblem, type UnreadResponder } from "./unread-request.js";

export type ListenAddress =
  | { readonly path: string; readonly tls?: TlsOptions | undefined }
  | { readonly host: string; readonly port: number; readonly tls?: ServerTls | undefined };

/**
 * A certificate and its key, both in PEM format.
 *
 * @internal
 */
export interface ServerTls {
  readonly cert: string;
  readonly key: string;
}

/**
 * A listening HTTP server that supports graceful shutdown.
 *
 * @internal
 */
export interface HttpServer {
  /** The listen address, as `host:port` or the path of a Unix socket. */
  readonly address: string;
  /** Changes the certificate for new connections. Throws if the certificate does not match the key. */
  setTls(tls: ServerTls): void;
  /**
   * Keeps serving, but disables keep-alive so that clients reconnect and reach another node. Resolves once no request
   * is running and none has arrived for a second, or after `timeoutMs`. The one-second wait is skipped if the server
   * has had no client in the last 15 seconds.
   */
  leave(timeoutMs: number): Promise<void>;
  /**
   * Rejects new requests, and resolves when the requests in progress have finished or after `timeoutMs`. Event streams
   * stay open.
   */
  drain(timeoutMs: number): Promise<void>;
  /** Closes the remaining connections, after a short grace period for flushing streams that have ended. */
  close(): Promise<void>;
}

/** How a server relates to the process that it runs in. */
interface Hosting {
  /** Replaces the global `Request` and `Response` with faster classes. Only the daemon may do this. */
  readonly ownsProcess?: boolean;
  /** Lets the process exit while the server is listening. */
  readonly isBackground?: boolean;
}

/** Replaces the default limits of a server. */
interface ServerLimits extends ServerOptions {
  /** Receives the server before it starts to listen. */
  readonly prepare?: (server: Server) => void;
  /** Replaces the response to a request that cannot be parsed. */
  readonly respondToUnread?: UnreadResponder;
}

const CLOSE_GRACE_MS = 1_000;

/**
 * Serves `fetch` over HTTP or HTTPS. Throws a `CommandError` if the address is unavailable. `key` is the server.toml
 * key or the option to mention in that error.
 */
export const listenHttp = async (
  fetch: Fetch,
  at: ListenAddress,
  key: string,
  {
    ownsProcess = false,
    isBackground = false,
    prepare,
    respondToUnread = respondWithProblem,
    ...limits
  }: Hosting & ServerLimits = {},
): Promise<HttpServer> => {
  const running = new RunningRequests();
  const answer = getRequestListener(running.counting(ownsProcess ? fetch : withNativeRequests(fetch)), {
    errorHandler: toProblem,
    overrideGlobalObjects: ownsProcess,
  });
  const listener: typeof answer = (incoming, outgoing) => answer(withHost(incoming as IncomingMessage), outgoing);
  const server = serverOf(at, { ...REQUEST_OPTIONS, ...limits }, listener);
  server.on("checkExpectation", listener);
  server.on("clientError", createUnreadListener(respondToUnread));
  server.on("connection", () => running.noteClient());
  prepare?.(server);
  const closed = new Promise<void>((resolve) => server.once("close", resolve));
  if (isBackground) server.unref().on("connection", (socket) => socket.unref());
  await listen(server, at, key);
  return {
    address: describeAddress(server, at),
    setTls: (tls) => {
      if ("setSecureContext" in server) server.setSecureContext(tls);
    },
    leave: (timeoutMs) => running.leave(timeoutMs),
    drain: (timeoutMs) => {
      server.close();
      return running.drain(timeoutMs);
    },
    close: async () => {
      server.close();
      const timer = setTimeout(() => server.closeAllConnections(), CLOSE_GRACE_MS);
      await closed;
      clearTimeout(timer);
    },
  };
};

/** Responds to a request that never reached the API because its URL or host is invalid. */
const toProblem = (error: unknown): Response =>
  problemResponse(
    error instanceof RequestError
      ? new Problem("malformed_request", `The request has an invalid URL or Host header: ${error.message}`)
      : problemOfError(error),
  );

/** Adds a Host header to HTTP/1.0 requests, which may omit it. Some load balancers use HTTP/1.0 for health checks. */
const withHost = (incoming: IncomingMessage): IncomingMessage => {
  if (incoming.httpVersion === "1.0") incoming.headers.host ||= "localhost";
  return incoming;
};

const TLS_HANDSHAKE_TIMEOUT_MS = 10_000;
/**
 * The keep-alive timeout must be longer than a proxy's, or the node could close an idle connection just as the proxy
 * reuses it and lose a request. AWS load balancers close idle connections after 1 minute, Caddy after 2, and Google
 * Cloud after 10.
 */
const KEEP_ALIVE_MS = 11 * 60_000;
const REQUEST_OPTIONS = {
  maxHeaderSize: HEADER_BYTES_MAX,
  keepAliveTimeout: KEEP_ALIVE_MS,
  // The host is validated later with the URL, so that a missing host produces a descriptive error.
  requireHostHeader: false,
};

/**
 * Replaces the adapter's imitation of a request with a real one. The native `Request` constructor cannot copy the
 * imitation, and middleware such as Hono's `bodyLimit` makes copies.
 */
const withNativeRequests =
  (fetch: Fetch): Fetch =>
  ({ url, method, headers, body, signal }, bindings) =>
    fetch(new Request(url, { method, headers, body, signal, duplex: "half" }), bindings);

const serverOf = (
  at: ListenAddress,
  options: ServerOptions,
  listener: ReturnType<typeof getRequestListener>,
): Server | TlsServer =>
  at.tls !== undefined
    ? createTlsServer({ ...options, ...at.tls, handshakeTimeout: TLS_HANDSHAKE_TIMEOUT_MS }, listener)
    : createServer(options, listener);

const listen = (server: Server | TlsServer, at: ListenAddress, key: string): Promise<void> =>
  new Promise<void>((resolve, reject) => {
    server.once("error", reject);
    // Without `exclusive`, a worker of node:cluster would leave the socket to the primary process.
    if ("path" in at) server.listen({ path: at.path, exclusive: true }, resolve);
    else server.listen(takeReservedPort(at) ?? { host: at.host, port: at.port }, resolve);
  }).catch((cause: unknown) => {
    throw cannotListen("path" in at ? at.path : formatAddress(at), key, cause);
  });

const describeAddress = (server: Server | TlsServer, at: ListenAddress): string => {
  if ("path" in at) return at.path;
  const { address, port } = server.address() as AddressInfo;
  return formatAddress({ host: address, port });
};
