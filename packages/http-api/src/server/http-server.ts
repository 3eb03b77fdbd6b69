import { createServer, type IncomingMessage, type Server } from "node:http";
import { createServer as createTlsServer, type Server as TlsServer } from "node:https";
import type { AddressInfo } from "node:net";
import { Problem, problemOfError, problemResponse } from "@concordat/json";
import { cannotListen, formatAddress } from "@concordat/system";
import { getRequestListener, RequestError } from "@hono/node-server";
import { type Fetch, RunningRequests } from "./running-requests.js";
import { answerUnreadRequest, HEADER_BYTES_MAX } from "./unread-request.js";

export type ListenAddress =
  | { readonly path: string }
  | { readonly host: string; readonly port: number; readonly tls?: ServerTls | undefined };

/** PEM. */
export interface ServerTls {
  readonly cert: string;
  readonly key: string;
}

export interface HttpServer {
  /** `host:port`, or the path of the unix socket. */
  readonly address: string;
  /** Changes the certificate for new connections. Throws if it does not match its key. */
  setTls(tls: ServerTls): void;
  /**
   * Answers as before, and has clients connect anew for each request, so that they find another node. Resolves once
   * nobody has come for a second and nothing runs, or after `timeoutMs`.
   */
  leave(timeoutMs: number): Promise<void>;
  /**
   * Refuses new requests. Resolves when the running ones are answered, or after `timeoutMs`. Event streams continue.
   */
  drain(timeoutMs: number): Promise<void>;
  /** Closes the remaining connections, after delivering streams that have ended. */
  close(): Promise<void>;
}

const CLOSE_GRACE_MS = 1_000;

/**
 * Serves `fetch` at an address that `key` of server.toml or an option names. Throws a `CommandError` if it cannot
 * listen there.
 */
export const listenHttp = async (fetch: Fetch, at: ListenAddress, key: string): Promise<HttpServer> => {
  const running = new RunningRequests();
  const answer = getRequestListener(running.counting(fetch), { errorHandler: toProblem });
  const listener: typeof answer = (incoming, outgoing) => answer(withHost(incoming as IncomingMessage), outgoing);
  const server = serverOf(at, listener);
  server.on("checkExpectation", listener);
  server.on("clientError", answerUnreadRequest);
  server.on("connection", () => running.noteClient());
  const closed = new Promise<void>((resolve) => server.once("close", resolve));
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

/** Answers a request that never reached the API, because its address or host is invalid. */
const toProblem = (error: unknown): Response =>
  problemResponse(
    error instanceof RequestError
      ? new Problem("malformed_request", `the request names no address that can be read: ${error.message}`)
      : problemOfError(error),
  );

/** HTTP/1.0, with which some load balancers check a node, needs no host. */
const withHost = (incoming: IncomingMessage): IncomingMessage => {
  if (incoming.httpVersion === "1.0") incoming.headers.host ||= "localhost";
  return incoming;
};

const TLS_HANDSHAKE_TIMEOUT_MS = 10_000;
/**
 * A proxy may send a request on an idle connection while the node closes it, and the request is lost. So the proxy has
 * to close first: the load balancers of AWS do after 1 minute, Caddy after 2, and those of Google Cloud after 10.
 */
const KEEP_ALIVE_MS = 11 * 60_000;
const REQUEST_OPTIONS = {
  maxHeaderSize: HEADER_BYTES_MAX,
  keepAliveTimeout: KEEP_ALIVE_MS,
  // The host is checked together with the address, so that a missing host gets a readable answer.
  requireHostHeader: false,
};

const serverOf = (at: ListenAddress, listener: ReturnType<typeof getRequestListener>): Server | TlsServer =>
  "tls" in at && at.tls !== undefined
    ? createTlsServer({ ...REQUEST_OPTIONS, ...at.tls, handshakeTimeout: TLS_HANDSHAKE_TIMEOUT_MS }, listener)
    : createServer(REQUEST_OPTIONS, listener);

const listen = (server: Server | TlsServer, at: ListenAddress, key: string): Promise<void> =>
  new Promise((resolve, reject) => {
    server.once("error", (cause) => reject(cannotListen("path" in at ? at.path : formatAddress(at), key, cause)));
    server.listen("path" in at ? at : { host: at.host, port: at.port }, resolve);
  });

const describeAddress = (server: Server | TlsServer, at: ListenAddress): string => {
  if ("path" in at) return at.path;
  const { address, port } = server.address() as AddressInfo;
  return formatAddress({ host: address, port });
};
