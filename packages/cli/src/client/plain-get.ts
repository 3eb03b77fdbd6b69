import { connectToAdminSocket } from "@concordat/system/sockets";

export interface PlainAnswer {
  readonly status: number;
  readonly text: string;
}

/**
 * Sends a GET request over the admin socket and reads the whole response. This bypasses Node.js's HTTP client, which
 * takes longer to load than most short commands take to run.
 *
 * Rejects with the socket's error, or with `ECONNRESET` if the connection closes before the response is complete.
 */
export const plainGet = (socketPath: string, path: string): Promise<PlainAnswer> =>
  new Promise((resolve, reject) => {
    const pieces: Uint8Array[] = [];
    const socket = connectToAdminSocket(socketPath);
    socket.on("error", reject);
    socket.on("data", (piece: Uint8Array) => void pieces.push(piece));
    socket.on("end", () => {
      const answer = parsedAnswer(Buffer.concat(pieces));
      if (answer) resolve(answer);
      else
        reject(
          Object.assign(new Error("The connection closed before the response was complete."), { code: "ECONNRESET" }),
        );
    });
    socket.write(`GET ${path} HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n`);
  });

/** Parses a complete HTTP response (RFC 9112). Returns `undefined` if the response is truncated. */
const parsedAnswer = (bytes: Buffer): PlainAnswer | undefined => {
  const headEnd = bytes.indexOf("\r\n\r\n");
  if (headEnd < 0) return undefined;
  const head = bytes.toString("latin1", 0, headEnd);
  const status = Number(/^HTTP\/1\.1 (\d{3})/.exec(head)?.[1]);
  const body = bytes.subarray(headEnd + 4);
  if (/\r\ntransfer-encoding: *chunked/i.test(head)) {
    const content = contentOfChunks(body);
    return content && { status, text: content.toString() };
  }
  const length = /\r\ncontent-length: *(\d+)/i.exec(head)?.[1];
  return length !== undefined && Number(length) !== body.length ? undefined : { status, text: body.toString() };
};

const contentOfChunks = (body: Buffer): Buffer | undefined => {
  const chunks: Buffer[] = [];
  for (let at = 0; ; ) {
    const start = body.indexOf("\r\n", at) + 2;
    if (start < 2) return undefined;
    const length = Number.parseInt(body.toString("latin1", at, start), 16);
    if (length === 0) return Buffer.concat(chunks);
    at = start + length + 2;
    if (!(at <= body.length)) return undefined;
    chunks.push(body.subarray(start, start + length));
  }
};
