import { rm } from "node:fs/promises";
import { join } from "node:path";
import { memoryClientStorage, openClient } from "@concordat/client";
import { defineKinds, openReplica } from "@concordat/replica";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { createSync } from "@concordat/sync";
import { expect, it, onTestFinished } from "vitest";
import { createNode } from "../testing/nodes.js";

const kinds = defineKinds({ task: { area: { type: "string", index: true } } });

it.for(["running", "stopped", "empty"])("restore --reject-replays works on a node that is %s", async (state) => {
  const node = await createNode();
  const [data, backup] = [join(node.directory, "data"), join(node.directory, "night.concordat")];
  let route: ReturnType<typeof createSync>;
  const client = await openClient({
    url: "http://localhost/sync",
    user: "ann",
    kinds,
    storage: memoryClientStorage(),
    autoSync: false,
    fetch: (url, init) => route(new Request(url, init)),
  });
  onTestFinished(() => client.close());
  /** Opens the node's database as an application would, and lets the client sync with it. */
  const sync = async (): Promise<void> => {
    const db = await openReplica({ storage: lmdbStorage(data), kinds });
    route = createSync(db, {
      replicationTimeoutMs: 0,
      rightsOf: () => ({ user: "ann", reads: ["home"], writes: ["home"], kinds: ["task"] }),
    });
    await client.sync().finally(() => db.close());
  };
  const id = await client.kinds.task.create({ area: "home" });
  await sync();
  expect(await node.run("backup", backup)).toMatchObject({ exitCode: 0 });
  await client.kinds.task.delete(id);
  await sync();

  if (state === "empty") await rm(data, { recursive: true });
  if (state === "running") await node.start();
  expect(await node.run("restore", backup, "--reject-replays")).toMatchObject({ exitCode: 0 });
  if (state === "running") await node.stop();
  await sync();
  expect([await client.kinds.task.count(), client.status().rejected]).toMatchObject([1, [{ code: "rolled_back" }]]);
});
