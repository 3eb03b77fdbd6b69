// Tests how the sync route reads short and long bodies over real HTTP, also behind a body parser.
import { once } from "node:events";
import { createServer, type IncomingMessage } from "node:http";
import type { AddressInfo } from "node:net";
import { buffer } from "node:stream/consumers";
import { memoryClientStorage, openClient } from "@concordat/client";
import { defineKinds, openReplica } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { createSync } from "@concordat/sync";
import { getRequestListener } from "@hono/node-server";
import { describe, expect, it, onTestFinished } from "vitest";

const kinds = defineKinds({ note: { area: { type: "string", index: true }, text: { type: "string" } } });

/** Serves the route after `middleware`, and lets a client queue a note with this many characters. */
const queueNote = async (length: number, middleware: (request: IncomingMessage) => unknown) => {
  const db = await openReplica({ storage: memoryStorage(), kinds, area: "area" });
  const errors: unknown[] = [];
  const route = createSync(db, {
    rightsOf: () => ({ user: "ann", reads: ["north"], writes: ["north"], kinds: ["note"] }),
    onError: (error) => errors.push(error),
  });
  const listener = getRequestListener((request) => route(request));
  let hasNote = false;
  const server = createServer(async (request, response) => {
    if (hasNote) await middleware(request);
    await listener(request, response);
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/sync`;
  const client = await openClient({ url, user: "ann", kinds, storage: memoryClientStorage(), autoSync: false });
  onTestFinished(async () => {
    await client.close();
    server.close().closeAllConnections();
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
