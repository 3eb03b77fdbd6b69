import { Problem } from "@concordat/json";
import { openReplica, type Replica, SILENT_LOG } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { Hono } from "hono";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { setActor } from "../actor/request-actor.js";
import { createApi } from "../api.js";
import type { AccessCheck } from "./check-access.js";

const open = async (): Promise<Replica> => {
  const replica = await openReplica({ storage: memoryStorage(), history: true });
  onTestFinished(() => replica.close());
  return replica;
};

it.each([undefined, null, true, "none"])("createApi rejects %j as access", async (access) => {
  const options = { replica: await open(), access: access as never, version: "1" };
  expect(() => createApi(options)).toThrow(expect.objectContaining({ code: "invalid_argument" }));
});

it("does not open the replica for a request that is not admitted", async () => {
  const replica = vi.fn(open);
  expect((await createApi({ replica, access: () => false, version: "1" }).request("/v1/export")).status).toBe(401);
  expect(replica).not.toHaveBeenCalled();
});

describe.each(["a replica", "a function"])("the API of %s, mounted below a path", (source) => {
  const mount = async (access: AccessCheck) => {
    const db = await open();
    const replica = source === "a replica" ? db : async () => db;
    const app = new Hono().route("/data", createApi({ replica, access, log: SILENT_LOG, version: "1" }));
    return { app, db, uuid: await db.create({ cents: 100 }) };
  };

  it.each<[string, () => unknown, number]>([
    ["returns false", async () => false, 401],
    ["returns nothing", () => undefined, 401],
    ["returns a response", () => new Response(null, { status: 403 }), 500],
    ["throws", () => Promise.reject(new Error("The session store is down.")), 500],
    ["throws a problem", () => Promise.reject(new Problem("insufficient_scope", "Ask an administrator.")), 403],
  ])("reads and writes nothing if access %s", async (_, access, status) => {
    const { app, db, uuid } = await mount(access as AccessCheck);
    for (const path of ["/v1/export", "/v1/changes", "/v1/status", "/openapi.json", "/none"])
      expect((await app.request(`/data${path}`)).status).toBe(status);
    expect((await app.request(`/data/v1/entries/${uuid}`, { method: "DELETE" })).status).toBe(status);
    expect(await db.get(uuid)).toBeDefined();
  });

  it("admits a request, and records the actor that access has set", async () => {
    const { app, db, uuid } = await mount((request) => {
      setActor(request, "user ann");
      return true;
    });
    expect((await app.request(`/data/v1/entries/${uuid}`, { method: "DELETE" })).ok).toBe(true);
    expect(JSON.stringify(await db.history({ limit: 1 }))).toContain("user ann");
  });

  it("ends a change feed when its request is no longer admitted", async () => {
    vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
    onTestFinished(() => void vi.useRealTimers());
    let isSignedIn = true;
    const { app } = await mount(() => isSignedIn);
    const feed = await app.request("/data/v1/changes");
    const text = feed.text();
    isSignedIn = false;
    await vi.advanceTimersByTimeAsync(2_000);
    expect([feed.status, typeof (await text)]).toEqual([200, "string"]);
  });
});
