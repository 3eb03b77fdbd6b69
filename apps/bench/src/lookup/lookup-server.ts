import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { createApi } from "@concordat/http-api";
import { listenHttp } from "@concordat/http-api/server";
import { defineKinds, openReplica } from "@concordat/replica";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { serve } from "@hono/node-server";
import { Hono } from "hono";
import { sampleUuid } from "../sample/sample-entries.js";

export { processorMs } from "../subject/processor-time.js";

const kinds = defineKinds({ customer: { email: { type: "string", unique: true } } });

const ENTRIES_TOGETHER = 1_000;
const HOST = "127.0.0.1";

const openCustomers = (directory: string) => openReplica({ storage: lmdbStorage(directory), kinds });

/** Creates `size` customers in `directory`. Returns the JSON with which the API responds to each of `paths`. */
export const fill = async (directory: string, size: number, paths: readonly string[]): Promise<readonly object[]> => {
  const replica = await openCustomers(directory);
  for (let start = 0; start < size; start += ENTRIES_TOGETHER)
    await replica.transact(async (tx) => {
      for (let at = start; at < Math.min(start + ENTRIES_TOGETHER, size); at += 1)
        await tx.kinds.customer.create({ email: `customer-${at}@example.com` }, { uuid: sampleUuid(at) });
    });
  const api = createApi({ replica, version: "bench" });
  const bodies: object[] = [];
  for (const path of paths)
    bodies.push((await (await api.fetch(new Request(`http://${HOST}${path}`))).json()) as object);
  await replica.close();
  return bodies;
};

/** Serves the customers in `directory` with the daemon's HTTP server. Returns the port. */
export const serveCustomers = async (directory: string): Promise<number> => {
  const api = createApi({ replica: await openCustomers(directory), version: "bench" });
  const { address } = await listenHttp(api.fetch, { host: HOST, port: 0 }, "bench", { ownsProcess: true });
  return Number(address.split(":").at(-1));
};

/** Serves a Hono handler that only serialises `body`. Returns the port. */
export const serveBare = async (body: object): Promise<number> => {
  const app = new Hono().get("/v1/entries/:uuid?", (context) => context.json(body));
  const server = serve({ fetch: app.fetch, hostname: HOST, port: 0 });
  await once(server, "listening");
  return (server.address() as AddressInfo).port;
};
