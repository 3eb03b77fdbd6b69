import { type Server, type ServerResponse, STATUS_CODES } from "node:http";
import type { Socket } from "node:net";
import type { Duplex } from "node:stream";
import type { BindAddress } from "@concordat/config";
import { type HttpServer, listenHttp, type ServerTls } from "@concordat/http-api/server";
import { codeOf } from "@concordat/system";
import type { ConnectionLimit } from "./connection-limit.js";

/** A token that lists a few hundred groups takes about half of this. */
const HEADER_BYTES_MAX = 32 * 1024;
const HEADERS_TIMEOUT_MS = 10_000;
/** One megabyte takes almost this long at 16 kbit/s. */
const REQUEST_TIMEOUT_MS = 600_000;
/** A request can wait almost two minutes for replication and changes, and Caddy keeps a connection for two minutes. */
const IDLE_TIMEOUT_MS = 130_000;
/** Browsers do not pipeline requests. Node.js would otherwise queue any number of them for one connection. */
const PIPELINED_MAX = 4;

/** Every origin may call the route, because it accepts only bearer tokens, which a browser never adds automatically. */
const CORS_HEADERS = {
  "access-control-allow-origin": "*",
  "access-control-allow-methods": "DELETE, GET, POST, PUT",
  "access-control-allow-headers": "authorization, content-type, if-match, if-none-match, if-range, range",
  "access-control-expose-headers": "content-range, date, etag, retry-after, www-authenticate",
  "access-control-max-age": "7200",
};

/** Serves HTTP with limits that suit a port on the internet. */
export const listenPublicly = (
  respond: (request: Request, socket: Socket) => Promise<Response>,
  at: BindAddress & { readonly tls: ServerTls | undefined },
  connections: ConnectionLimit,
): Promise<HttpServer> =>
  listenHttp(
    async (request, { incoming: { socket } }) => closingOnError(await respond(request, socket), socket),
    at,
    "bindaddress in [sync]",
    {
      ownsProcess: true,
      maxHeaderSize: HEADER_BYTES_MAX,
      requestTimeout: REQUEST_TIMEOUT_MS,
      keepAliveTimeout: IDLE_TIMEOUT_MS,
      connectionsCheckingInterval: 1_000,
      prepare: (server) => guard(server, connections),
      respondToUnread,
    },
  );

/** The responses that each connection has yet to finish. */
const runningBySocket = new WeakMap<Duplex, Set<ServerResponse>>();

const guard = (server: Server, connections: ConnectionLimit): void => {
  server.headersTimeout = HEADERS_TIMEOUT_MS;
  server.timeout = IDLE_TIMEOUT_MS;
  server.on("connection", (socket) => connections.add(socket));
  server.removeAllListeners("checkExpectation");
  server.prependListener("request", ({ headers, method, socket, url = "" }, response) => {
    const running = runningBySocket.get(socket) ?? new Set();
    runningBySocket.set(socket, running.add(response));
    if (running.size > PIPELINED_MAX) socket.destroy();
    response.once("close", () => running.delete(response));
    // The HTTP library limits an unread body for all other methods. Node.js would discard this one without a limit.
    const hasBody = "transfer-encoding" in headers || Number(headers["content-length"]) > 0;
    if (hasBody && (method === "GET" || method === "HEAD")) response.setHeader("connection", "close");
    // Headers that are set here also reach the errors of the HTTP layer.
    response
      .setHeader("x-content-type-options", "nosniff")
      .setHeader("content-security-policy", "frame-ancestors 'self'");
    if (/^\/sync($|\?)/.test(url)) for (const header of Object.entries(CORS_HEADERS)) response.setHeader(...header);
  });
};

const UNREAD_STATUSES: Readonly<Record<string, number>> = { HPE_HEADER_OVERFLOW: 431, ERR_HTTP_REQUEST_TIMEOUT: 408 };

/** Answers a request that cannot be parsed. Without the header, a browser would report a network failure. */
const respondToUnread = async (error: Error, socket: Duplex): Promise<Buffer | undefined> => {
  // The client would take the answer for a part of another response, or for the response to an earlier request.
  const running = [...(runningBySocket.get(socket) ?? [])];
  if (running.some(({ headersSent, req }) => headersSent || req.complete)) return undefined;
  const status = UNREAD_STATUSES[codeOf(error) ?? ""] ?? 400;
  const headers = "access-control-allow-origin: *\r\ncontent-length: 0\r\nconnection: close";
  return Buffer.from(`HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\n${headers}\r\n\r\n`);
};

/** Closes the connection if a download is interrupted. The HTTP library would print a stack trace into the log. */
const closingOnError = (response: Response, socket: Socket): Response => {
  const reader = response.ok && response.body?.getReader();
  if (!reader) return response;
  reader.closed.catch(() => socket.destroy());
  const pull = async (controller: ReadableStreamDefaultController<Uint8Array>): Promise<void> => {
    const next = await reader.read().catch(() => void socket.destroy());
    if (next && !next.done) controller.enqueue(next.value);
    else controller.close();
  };
  const body = new ReadableStream({ pull, cancel: () => reader.cancel() }, { highWaterMark: 0 });
  return new Response(body, { status: response.status, headers: response.headers });
};
