import { openReplica } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { Hono } from "hono";
import { Hono as Hono4 } from "hono-4";
import { expect, it, onTestFinished } from "vitest";
import { createApi } from "./api.js";

const open = async () => {
  const replica = await openReplica({ storage: memoryStorage(), history: true });
  onTestFinished(() => replica.close());
  return replica;
};

it.each(["", "/data"])("opens its replica on demand when it is mounted at %j", async (prefix) => {
  let replica = await open();
  const failures = [new Error("The directory is locked.")];
  const source = async () => (failures.length > 0 ? Promise.reject(failures.pop()) : replica);
  const app = new Hono().route(prefix, createApi({ access: "unchecked", replica: source, version: "1" }));
  const readNew = async () => (await app.request(`${prefix}/v1/entries/${await replica.create({ a: 1 })}`)).status;
  expect([await readNew(), await readNew()]).toEqual([503, 200]);
  replica = await open();
  expect(await readNew()).toBe(200);
  expect((await app.request(`${prefix}/v1/entries/none`)).status).toBe(400);
});

it.each(["/data", "/v1/:tenant"])("serves its routes below %s in an application's own Hono", async (prefix) => {
  const replica = await open();
  const api = createApi({ access: "unchecked", replica: async () => replica, version: "1" });
  const app = new Hono4().route(prefix, api as unknown as Hono4);
  const statusOf = async (path: string) => (await app.request(prefix.replace(":tenant", "north") + path)).status;
  expect(await statusOf(`/v1/entries/${await replica.create({ a: 1 })}`)).toBe(200);
  expect(await statusOf("/v1/entries/a%2Fb")).toBe(400);
  expect(await statusOf("")).toBe(404);
});

it("does not count an encoded slash in the mount path as a segment", async () => {
  const replica = await open();
  const api = createApi({ access: "unchecked", replica: async () => replica, version: "1" });
  const app = new Hono().route("/:tenant", api);
  expect((await app.request("/a%2Fb/v1/status")).status).toBe(200);
  expect((await app.request("/a%2Fb/other/v1/status")).status).toBe(404);
});

it.each([
  ["a replica", false],
  ["a function", true],
])("labels each timing with its route in an application's own Hono, given %s", async (_, isLazy) => {
  const [replica, timed] = [await open(), [] as string[]];
  const api = createApi({
    access: "unchecked",
    replica: isLazy ? async () => replica : replica,
    version: "1",
    metrics: { text: async () => "", observeRequest: ({ route, status }) => timed.push(`${status} ${route}`) },
  });
  const app = new Hono4().route("/data", api as unknown as Hono4);
  for (const path of ["/v1/status", "/v1/entries/none", "/other"]) await app.request(`/data${path}`);
  expect(timed).toEqual(["200 /v1/status", "400 /v1/entries/:uuid", "404 /*"]);
});

it.each(["/v1/changes", "/v1/history/feed"])("ends %s, and is not ready, once the process stops", async (path) => {
  const [replica, stopping] = [await open(), new AbortController()];
  const api = createApi({
    access: "unchecked",
    replica: Object.assign(async () => replica, { stopping: stopping.signal }),
    version: "1",
  });
  const feed = await api.request(path);
  stopping.abort();
  expect(await feed.text()).toMatch(/^:/);
  expect((await api.request("/readyz")).status).toBe(503);
});

it("reports the body size limit of the HTTP server", async () => {
  const body = new ReadableStream({ start: (stream) => stream.error({ status: 413 }) });
  const init = { method: "POST", headers: { "content-type": "application/json" }, body, duplex: "half" } as const;
  expect(
    (await createApi({ access: "unchecked", replica: await open(), version: "1" }).request("/v1/entries", init)).status,
  ).toBe(413);
});
