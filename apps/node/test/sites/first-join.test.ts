import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { memoryClientStorage, openClient } from "@concordat/client";
import { serve } from "@concordat/concordat";
import { defineKinds, openReplica, SILENT_LOG } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { createSync } from "@concordat/sync";
import { expect, it, onTestFinished } from "vitest";
import { freePort } from "../testing/free-port.js";

const kinds = defineKinds({ sale: { area: { type: "string", index: true } } });
const NORTH = { reads: ["north"], writes: ["north"] };

const startNode = async (origin?: string) => {
  const directory = await mkdtemp(join(tmpdir(), "concordat-join-"));
  const warnings: string[] = [];
  const log = { ...SILENT_LOG, warn: (event: string) => warnings.push(event) };
  const db = await openReplica({ storage: memoryStorage(), kinds, log });
  onTestFinished(() => db.close().then(() => rm(directory, { recursive: true })));
  const connect = () => serve(db, { directory, origin, log });
  return { db, warnings, connect, ...(await connect()) };
};

const startHub = async () => {
  const hub = await startNode(`repl://127.0.0.1:${await freePort()}`);
  await hub.db.kinds.sale.create({ area: "north" });
  return hub;
};

it.each([{ name: "shop", ...NORTH }, { name: "laptop" }])("a $name joins without a warning", async (invitation) => {
  const [hub, node] = [await startHub(), await startNode()];
  await node.members.join(await hub.members.invite(invitation));
  expect(node.warnings).toEqual([]);
});

it("a tablet keeps its sale queued until its site has joined, even if the first attempt fails", async () => {
  const [hub, site] = [await startHub(), await startNode()];
  const sync = createSync(site.db, { rightsOf: () => ({ user: "ann", ...NORTH, kinds: ["sale"] }) });
  const tablet = await openClient({
    url: "http://localhost/sync",
    user: "ann",
    kinds,
    storage: memoryClientStorage(),
    autoSync: false,
    fetch: (url, init) => sync(new Request(url, init)),
  });
  onTestFinished(() => tablet.close());
  await tablet.kinds.sale.create({ area: "north" });

  const token = await hub.members.invite({ name: "shop", ...NORTH });
  await hub.close();
  await expect(site.members.join(token)).rejects.toThrow();
  await expect(tablet.sync()).rejects.toMatchObject({ code: "server_busy" });
  expect(tablet.status()).toMatchObject({ hasData: false, unsent: 1, rejected: [] });

  await hub.connect();
  await site.members.join(token);
  await tablet.sync();
  await expect.poll(() => hub.db.kinds.sale.count()).toBe(2);
});
