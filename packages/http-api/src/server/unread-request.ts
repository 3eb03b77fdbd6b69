import { STATUS_CODES } from "node:http";
import type { Duplex } from "node:stream";
import { Problem, problemResponse } from "@concordat/json";
import { codeOf } from "@concordat/system";

/**
 * The combined size limit for a request's URL and headers. A filter can have 8,192 characters, each of which takes up
 * to nine bytes in a URL.
 */
export const HEADER_BYTES_MAX = 96 * 1024;

interface ReadFailure {
  readonly rawPacket?: Buffer;
  /** The number of bytes of `rawPacket` that were parsed. */
  readonly bytesParsed?: number;
}

/**
 * Returns the `Problem` to send for a request that could not be parsed, or `undefined` if the connection has closed.
 */
const unreadRequestProblem = (error: Error & ReadFailure): Problem | undefined => {
  const code = codeOf(error) ?? "";
  if (code === "HPE_HEADER_OVERFLOW") {
    const detail = `The URL and headers of a request must not exceed ${HEADER_BYTES_MAX} bytes in total. Shorten the filter.`;
    return new Problem("headers_too_large", detail);
  }
  if (code === "ERR_HTTP_REQUEST_TIMEOUT")
    return new Problem("request_timeout", "The complete request did not arrive in time. Send it again.");
  if (!code.startsWith("HPE_")) return undefined;
  const header = headerAt(error);
  if (header === undefined)
    return new Problem(
      "malformed_request",
      `The request is not valid HTTP/1.1 (${error.message.replace(/^Parse Error: /, "")}).`,
    );
  return new Problem(
    "malformed_request",
    `The ${header} header contains a line break or control character. If you read a token from a file, remove the trailing newline.`,
  );
};

/** Returns the name of the header at which parsing stopped. The value is omitted because it may be secret. */
const headerAt = ({ rawPacket, bytesParsed = 0 }: ReadFailure): string | undefined => {
  const before = rawPacket?.toString("latin1", 0, bytesParsed + 1) ?? "";
  return /\n([\w-]+):[^\n]*\n?$/.exec(before)?.[1];
};

/** Returns the bytes of the HTTP response to a request that could not be parsed, or `undefined` to send none. */
export type UnreadResponder = (error: Error, socket: Duplex) => Promise<Buffer | undefined>;

/** Responds with problem details. */
export const respondWithProblem: UnreadResponder = async (error) => {
  const problem = unreadRequestProblem(error);
  if (problem === undefined) return undefined;
  const response = problemResponse(problem);
  const body = Buffer.from(await response.arrayBuffer());
  const head = [
    `HTTP/1.1 ${response.status} ${STATUS_CODES[response.status]}`,
    ...[...response.headers].map(([name, value]) => `${name}: ${value}`),
    `content-length: ${body.length}`,
    "connection: close",
  ];
  return Buffer.concat([Buffer.from(`${head.join("\r\n")}\r\n\r\n`), body]);
};

/** How long a rejected client may be silent before its socket is destroyed. */
const LINGER_IDLE_MS = 5_000;
/** How long a rejected client may continue to send. */
const LINGER_MS_MAX = 30_000;

/**
 * Returns a listener for a server's `clientError` event, which sends one response and ends the connection.
 *
 * Closing a socket with unread data resets the connection, and the client may then lose the response. The rest of the
 * request is therefore read and discarded until the client closes its side.
 */
export const createUnreadListener = (respond: UnreadResponder): ((error: Error, socket: Duplex) => Promise<void>) => {
  const idleTimers = new WeakMap<Duplex, NodeJS.Timeout>();
  return async (error, socket) => {
    // Node.js reports the error again for each further chunk.
    if (idleTimers.get(socket)?.refresh() || socket.destroyed) return;
    const destroy = (): void => void socket.destroy();
    const [idle, total] = [setTimeout(destroy, LINGER_IDLE_MS).unref(), setTimeout(destroy, LINGER_MS_MAX).unref()];
    idleTimers.set(socket, idle);
    socket.once("close", () => [idle, total].forEach(clearTimeout));

    const response = await respond(error, socket);
    if (response === undefined || !socket.writable) return destroy();
    // After a timeout, the parser still works, and would run the rejected request if the rest of it arrived.
    if (codeOf(error) === "ERR_HTTP_REQUEST_TIMEOUT") socket.pause().end(response, destroy);
    else socket.resume().end(response);
  };
};
