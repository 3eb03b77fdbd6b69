import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { expect, it, onTestFinished } from "vitest";
import { postgresStorage } from "./postgres-storage.js";

// These tests use a mock server, because they check which bytes the client sends. hosted-server.test.ts covers real
// handshakes.

const SSL_REQUEST = 80_877_103;

/** Encodes one of the server's authentication messages. */
const request = (code: number, data = ""): Buffer => {
  const message = Buffer.concat([Buffer.from("R"), Buffer.alloc(8), Buffer.from(data)]);
  message.writeInt32BE(message.length - 1, 1);
  message.writeInt32BE(code, 5);
  return message;
};

const ACCEPTED = Buffer.concat([request(0), Buffer.from("Z\0\0\0\x05I")]);
const REQUESTS = {
  password: request(3),
  md5: request(5, "salt"),
  none: ACCEPTED,
  "unfinished SCRAM": Buffer.concat([request(10, "SCRAM-SHA-256\0\0"), ACCEPTED]),
};

/**
 * Opens a storage on a server without TLS. Returns the error, and everything that the client sent after the server's
 * request.
 */
const attempt = async (query: string, method: keyof typeof REQUESTS): Promise<{ error: string; sent: string }> => {
  let sent = "";
  const closed: Promise<unknown>[] = [];
  const server = createServer((client) => {
    let isAsked = false;
    closed.push(new Promise((resolve) => client.on("error", () => undefined).on("close", resolve)));
    client.on("data", (bytes: Buffer) => {
      if (isAsked) {
        sent += bytes.toString("latin1");
        client.destroy();
      } else if (bytes.readInt32BE(4) === SSL_REQUEST) {
        client.write("N");
      } else {
        isAsked = true;
        client.write(REQUESTS[method]);
      }
    });
  }).listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const url = `postgres://shop:hunter2@127.0.0.1:${(server.address() as AddressInfo).port}/shop?${query}`;
  const error = await postgresStorage(url).open().catch(String);
  await Promise.all(closed);
  return { error: String(error), sent };
};

it.each([
  ["channel_binding=require", "password", "does not support SSL"],
  ["channel_binding=require&sslmode=disable", "password", "needs TLS"],
  ["require_auth=scram-sha-256", "password", "asked for password authentication"],
  ["require_auth=!password,!md5", "md5", "asked for md5 authentication"],
] as const)("with %s, sends nothing to a server that asks for %s authentication", async (query, method, message) => {
  expect(await attempt(query, method)).toEqual({ error: expect.stringContaining(message), sent: "" });
});

it.each([
  ["none", "did not ask for authentication"],
  ["unfinished SCRAM", "did not prove"],
] as const)("with require_auth, sends no query to a server whose authentication is %s", async (method, message) => {
  const { error, sent } = await attempt("require_auth=scram-sha-256", method);
  expect(error).toContain(message);
  expect(sent).not.toMatch(/SELECT|SET/);
});

it.each(["", "require_auth=md5,password", "require_auth=!none"])(
  "sends the password if the parameters '%s' allow it",
  async (query) => {
    expect((await attempt(query, "password")).sent).toContain("hunter2");
  },
);
