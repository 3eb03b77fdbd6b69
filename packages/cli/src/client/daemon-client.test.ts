import { once } from "node:events";
import { rmSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { createServer, type RequestListener } from "node:http";
import { createServer as createTlsServer } from "node:https";
import type { Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import type { Config } from "@concordat/config";
import { systemAbilities } from "@concordat/storage/operating-system";
import { newAdminPipe, pipeServerOptions, writePipeFile } from "@concordat/system/sockets";
import { afterEach, describe, expect, it } from "vitest";
import { type DaemonClient, withDaemon } from "./daemon-client.js";

const cleanups: (() => unknown)[] = [];
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
});

/** Makes the current server refuse new connections. */
let stopListening: () => void;

/** Runs `work` against a server on an admin socket. If `listener` is undefined, no server is started. */
const against = async <T>(listener: RequestListener | undefined, work: (daemon: DaemonClient) => Promise<T>) => {
  const directory = await mkdtemp(join(tmpdir(), "concordat-client-"));
  cleanups.push(() => rm(directory, { recursive: true }));
  const adminBindPath = join(directory, "concordat.sock");
  if (listener !== undefined) {
    const pipe = systemAbilities().hasUnixSockets ? undefined : newAdminPipe();
    const server = pipe ? createTlsServer(pipeServerOptions(pipe), listener) : createServer(listener);
    await once(server.listen(pipe?.name ?? adminBindPath), "listening");
    if (pipe) await writePipeFile(adminBindPath, pipe);
    stopListening = () => {
      server.close();
      // Remove the file that contains the pipe's name, as the daemon does.
      if (pipe) rmSync(adminBindPath);
    };
    cleanups.push(() => server.close());
  }
  return withDaemon({ config: { adminBindPath } as Config, file: "server.toml" }, work);
};

/** Sends `start`, then closes the connection in the middle of the response. */
const cutBehind =
  (start: string): RequestListener =>
  (_, response) =>
    void response.write(start, () => response.destroy());

const GET = { method: "GET", path: "/v1/status" } as const;

const read = async <T>(items: AsyncIterable<T>, into: T[]): Promise<void> => {
  for await (const item of items) into.push(item);
};

it("sends a JSON body with Content-Length for every method, and parses the JSON response", async () => {
  const echo: RequestListener = async (request, response) => {
    const { "content-type": type, "content-length": length } = request.headers;
    response.end(JSON.stringify({ method: request.method, url: request.url, type, length, body: await text(request) }));
  };
  const request = { method: "DELETE", path: "/v1/x?y=1", body: { name: "é" } } as const;
  expect(await against(echo, (daemon) => daemon.json(request))).toEqual({
    method: "DELETE",
    url: "/v1/x?y=1",
    type: "application/json",
    length: "13",
    body: '{"name":"é"}',
  });
  expect(await against(echo, (daemon) => daemon.json({ ...request, method: "POST", body: "{}" }))).toMatchObject({
    body: "{}",
  });
});

it("decodes a chunked response whose chunks split multi-byte characters", async () => {
  const json = Buffer.from(JSON.stringify({ name: "é 𐀀\r\n\r\n0\r\n", long: "x".repeat(300_000) }));
  const inChunks: RequestListener = (_, response) => {
    for (let at = 0; at < 20; at += 1) response.write(json.subarray(at, at + 1));
    response.end(json.subarray(20));
  };
  expect(await against(inChunks, ({ json }) => json(GET))).toEqual(JSON.parse(json.toString()));
});

it("rejects a request path that would inject a second HTTP request", async () => {
  const count: RequestListener = (_, response) => void response.end("1");
  const path = "/v1/x HTTP/1.1\r\nHost: a\r\n\r\nDELETE /v1/y";
  await expect(against(count, ({ json }) => json({ method: "GET", path }))).rejects.toThrow("unescaped characters");
});

it("returns undefined for a response without a body", async () => {
  const empty: RequestListener = (_, response) => void response.writeHead(204).end();
  expect(await against(empty, (daemon) => daemon.json({ method: "DELETE", path: "/v1/x" }))).toBeUndefined();
});

it("json() throws on an error response, whereas response() returns the error response unchanged", async () => {
  const refuse: RequestListener = (_, response) =>
    void response
      .writeHead(409, { "content-type": "application/problem+json" })
      .end(JSON.stringify({ type: "urn:concordat:error:paused", title: "paused", status: 409, detail: "no" }));
  await expect(against(refuse, (daemon) => daemon.json(GET))).rejects.toMatchObject({ code: "paused" });
  const passedOn = await against(refuse, async (daemon) => {
    const { status, headers, body } = await daemon.response(GET);
    return { status, contentType: headers["content-type"], text: await text(body) };
  });
  expect(passedOn).toMatchObject({ status: 409, contentType: "application/problem+json" });
  expect(passedOn.text).toContain("paused");
});

it("reports that the daemon is not running when no process listens", async () => {
  await expect(against(undefined, (daemon) => daemon.json(GET))).rejects.toMatchObject({ code: "daemon_not_running" });
});

it("reports daemon_gone when the connection closes before or during the response", async () => {
  const gone = { code: "daemon_gone" };
  await expect(
    against(
      (request) => request.socket.destroy(),
      ({ json }) => json(GET),
    ),
  ).rejects.toMatchObject(gone);
  await expect(against(cutBehind('{"a":'), ({ json }) => json(GET))).rejects.toMatchObject(gone);

  const lines: unknown[] = [];
  const cut = against(cutBehind('{"line":1}\n{"line":2}\n{"li'), (daemon) => read(daemon.lines(GET), lines));
  await expect(cut).rejects.toMatchObject(gone);
  expect(lines).toEqual([{ line: 1 }, { line: 2 }]);

  const bytes: Uint8Array[] = [];
  await expect(against(cutBehind("abc"), (daemon) => read(daemon.bytes(GET), bytes))).rejects.toMatchObject(gone);
  expect(Buffer.concat(bytes).toString()).toBe("abc");
});

it("closes the connection when the caller stops reading a response", async () => {
  let closed: Promise<unknown> | undefined;
  const endless: RequestListener = (_, response) => {
    closed = once(response, "close");
    response.write('{"line":1}\n');
  };
  await against(endless, async (daemon) => {
    for await (const line of daemon.lines(GET)) {
      expect(line).toEqual({ line: 1 });
      break;
    }
  });
  await closed;
});

it("rejects with an AbortError when the request is interrupted", async () => {
  const interrupt = new AbortController();
  const never: RequestListener = () => interrupt.abort();
  const request = { ...GET, signal: interrupt.signal };
  await expect(against(never, ({ json }) => json(request))).rejects.toMatchObject({ name: "AbortError" });
});

describe("requests in quick succession", () => {
  const request = { method: "POST", path: "/v1/transactions", body: {} } as const;

  it("consecutive requests share a connection unless it has been idle too long", async () => {
    const sockets = new Set<Socket>();
    const count: RequestListener = ({ socket }, response) => void response.end(String(sockets.add(socket).size));
    await against(count, async ({ json }) => {
      expect(await json(request)).toBe(1);
      expect(await json(request)).toBe(1);
      const [first] = sockets;
      if (first?.destroyed === false) await once(first, "close");
      expect(await json(request)).toBe(2);
    });
  });

  it("reports daemon_not_running when the daemon stops between two requests", async () => {
    const answers: RequestListener[] = [
      (_, response) => void response.end("1"),
      (_, response) => {
        stopListening();
        response.writeHead(503).end();
      },
    ];
    await against(
      (...exchange) => answers.shift()?.(...exchange),
      async ({ json }) => {
        expect(await json(request)).toBe(1);
        await expect(json(request)).rejects.toMatchObject({ code: "daemon_not_running" });
      },
    );
  });
});
