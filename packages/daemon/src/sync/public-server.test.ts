import { once } from "node:events";
import { connect } from "node:net";
import { expect, it, onTestFinished } from "vitest";
import { ConnectionLimit } from "./connection-limit.js";
import { listenPublicly } from "./public-server.js";

const HUGE = "x".repeat(16_000_000);
const HEAD = "POST /sync HTTP/1.1\r\nHost: localhost\r\n";

/** Sends the bytes to a server that never responds to a valid request. Rejects if the connection is reset. */
const send = async (request: string): Promise<string> => {
  const { Request, Response } = globalThis;
  const at = { host: "127.0.0.1", port: 0, tls: undefined };
  const server = await listenPublicly(() => new Promise(() => {}), at, new ConnectionLimit(10, () => {}));
  onTestFinished(async () => {
    await server.close();
    // The server replaces these globals.
    for (const [name, value] of Object.entries({ Request, Response }))
      Object.defineProperty(globalThis, name, { value });
  });
  const socket = connect(Number(server.address.split(":").at(-1)), "127.0.0.1");
  const chunks: Buffer[] = [];
  socket.on("data", (chunk: Buffer) => chunks.push(chunk)).write(request);
  await once(socket, "close");
  return Buffer.concat(chunks).toString();
};

it.each([
  ["huge headers", 431, `${HEAD}X-Long: ${HUGE}\r\n\r\n`],
  ["an invalid header before a huge body", 400, `${HEAD}X Name: a\r\n\r\n${HUGE}`],
  ["an invalid chunk in a huge body", 400, `${HEAD}Transfer-Encoding: chunked\r\n\r\n${HUGE}`],
])("answers %s once with %i, and ends the connection cleanly", async (_, status, request) => {
  const answer = await send(request);
  expect(answer.match(/^HTTP\/1\.1 \d+/gm)).toEqual([`HTTP/1.1 ${status}`]);
  expect(answer).toContain("access-control-allow-origin: *");
});

it("sends no error that the client would take for the response to an earlier, valid request", async () => {
  expect(await send(`${HEAD}\r\nhello\r\n\r\n`)).toBe("");
});
