import { chmod, mkdir, readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import type { TestNode } from "../testing/node.js";
import { createNode } from "../testing/nodes.js";

/** Edits that break server.toml after the node has started. */
const EDITS: readonly (readonly [string, (node: TestNode) => Promise<unknown>])[] = [
  ["has an invalid number", (node) => node.addReplicationLines("task_poll_interval = 15x\n")],
  ["has a misspelt key", (node) => node.editConfig((text) => `db_pth = "/var/lib/concordat"\n${text}`)],
  ["names another socket", (node) => node.editConfig((text) => `adminbindpath = "./elsewhere.sock"\n${text}`)],
  [
    "names another database",
    (node) => node.editConfig((text) => `db_path = "./elsewhere"\n${text.replace(/^db_path.*$/m, "")}`),
  ],
  ["lacks [replication]", (node) => node.editConfig((text) => text.slice(0, text.indexOf("[replication]")))],
  ["is empty", (node) => node.writeConfig("")],
  ["has been deleted", (node) => rm(node.configFile)],
];

describe.each(EDITS)("while server.toml %s", (_, edit) => {
  let node: TestNode;
  beforeAll(async () => {
    node = await createNode();
    await node.start();
    await node.put({ title: "first" });
    await edit(node);
    return () => node.stop();
  });

  it.each([
    ["status"],
    ["members"],
    ["invite"],
    ["entry", "list"],
    ["backup", "night.concordat"],
    ["token", "list"],
    ["renew-replication-certificate"],
    ["doctor"],
  ])("the %s command still reaches the running node", async (...args) => {
    const { exitCode, stderr } = await node.run(...args);
    expect([0, 6], stderr).toContain(exitCode);
  });
});

it("commands report configuration errors once the node is no longer running", async () => {
  const node = await createNode();
  await node.start();
  await node.addReplicationLines("task_poll_interval = 15x\n");
  expect(await node.run("status")).toMatchObject({ exitCode: 0, stderr: expect.stringContaining("configtest") });
  await node.stop();
  expect(await node.run("status")).toMatchObject({ exitCode: 78 });
  expect(await readdir(node.directory)).toEqual(["data", "server.toml"]);
});

it("commands find a running node that cannot write to its configuration directory", async () => {
  // Root can write anywhere, so prevent the write by creating a directory at the file's path.
  const node = await createNode();
  await mkdir(join(node.directory, ".server.toml.running"));
  await node.start();
  await node.editConfig((text) => `${text}\nno toml\n`);
  await chmod(node.configFile, 0o600);
  expect(await node.run("status")).toMatchObject({ exitCode: 0 });
});
