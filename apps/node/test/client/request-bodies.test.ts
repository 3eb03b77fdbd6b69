// Tests how the sync route and the HTTP API read short and long bodies over real HTTP, also behind middleware.
import { once } from "node:events";
import { createServer, type IncomingMessage } from "node:http";
import type { AddressInfo } from "node:net";
import { buffer } from "node:stream/consumers";
import { memoryClientStorage, openClient } from "@concordat/client";
import { createApi } from "@concordat/http-api";
import { defineKinds, openReplica } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { createSync } from "@concordat/sync";
import { getRequestListener } from "@hono/node-server";
import { describe, expect, it, onTestFinished } from "vitest";

const kinds = defineKinds({
  note: { area: { type: "string", index: true }, text: { type: "string" }, file: { type: "file" } },
});

const pause = (request: IncomingMessage) => request.pause();

/** Serves `fetch` after `middleware` until the test ends, and returns the server's URL. */
const serve = async (
  fetch: (request: Request) => Response | Promise<Response>,
  middleware: (request: IncomingMessage) => unknown,
): Promise<string> => {
  const listener = getRequestListener((request) => fetch(request));
  const server = createServer(async (request, response) => {
    await middleware(request);
    await listener(request, response);
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
};

/** Serves the route after `middleware`, and lets a client queue a note with this many characters. */
const queueNote = async (length: number, middleware: (request: IncomingMessage) => unknown) => {
  const db = await openReplica({ storage: memoryStorage(), kinds, area: "area" });
  const errors: unknown[] = [];
  const route = createSync(db, {
    rightsOf: () => ({ user: "ann", reads: ["north"], writes: ["north"], kinds: ["note"] }),
    onError: (error) => errors.push(error),
  });
  let hasNote = false;
  const url = `${await serve(route, (request) => hasNote && middleware(request))}/sync`;
  const client = await openClient({ url, user: "ann", kinds, storage: memoryClientStorage(), autoSync: false });
  onTestFinished(async () => {
    await client.close();
    await db.close();
  });
  // A client's first request carries no writes, so it is always short.
  await client.sync();
  await client.kinds.note.create({ area: "north", text: "x".repeat(length) });
  hasNote = true;
  return { client, db, errors };
};

describe.each([10, 100_000])("a request with a note of %i characters", (length) => {
  it("is applied", async () => {
    const { client, db } = await queueNote(length, () => undefined);
    await client.sync();
    expect((await db.kinds.note.first())?.attributes.text).toHaveLength(length);
  });

  it("is applied after middleware that has left the request paused", async () => {
    const { client, db } = await queueNote(length, pause);
    await client.sync();
    expect(await db.kinds.note.count()).toBe(1);
  });

  it("is applied after a body parser that keeps the raw body", async () => {
    const keepRawBody = async (request: IncomingMessage) => Object.assign(request, { rawBody: await buffer(request) });
    const { client, db } = await queueNote(length, keepRawBody);
    await client.sync();
    expect(await db.kinds.note.count()).toBe(1);
  });

  it("stays queued after a body parser that consumes the body, and the error names that parser", async () => {
    const { client, db, errors } = await queueNote(length, buffer);
    await expect(client.sync()).rejects.toThrow("body parser");
    expect(String(errors[0])).toContain("body parser");
    expect([await db.kinds.note.count(), client.status().rejected]).toEqual([0, []]);
  });
});

describe.each([10, 100_000])("a paused request with %i bytes", (length) => {
  it("uploads a file", async () => {
    const { client, db } = await queueNote(1, pause);
    const id = await client.kinds.note.create({ area: "north" });
    await client.kinds.note.putFile(id, "file", new File(["x".repeat(length)], "note.txt"));
    await client.sync();
    await expect.poll(async () => (await db.kinds.note.get(id))?.attributes.file?.bytes?.length).toBe(length);
  });

  it("creates an entry through the HTTP API", async () => {
    const replica = await openReplica({ storage: memoryStorage(), kinds });
    onTestFinished(() => replica.close());
    const url = await serve(createApi({ access: "unchecked", replica, version: "1.0.0" }).fetch, pause);
    const body = JSON.stringify({ attributes: { kind: "note", text: "x".repeat(length) } });
    const headers = { "content-type": "application/json" };
    expect((await fetch(`${url}/v1/entries`, { method: "POST", headers, body })).status).toBe(201);
  });
});
