import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { closeSync, openSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { describe, expect, it, onTestFinished } from "vitest";
import { CLI, cleanEnvironment } from "../testing/command.js";
import { eventually } from "../testing/eventually.js";
import { createNode } from "../testing/nodes.js";

describe("a node that cannot write its output", () => {
  /** A pipe without a reader, or a full disk. */
  type Output = "closed" | "full";

  it.each<[string, Output, Output]>([
    ["the readers of stdout and stderr have exited", "closed", "closed"],
    ["stdout and stderr go to a full disk", "full", "full"],
  ])("starts, serves and stops normally when %s", async (_, stdout, stderr) => {
    const node = await createNode();
    const full = openSync("/dev/full", "w");
    const stdio = [stdout, stderr].map((one) => (one === "full" ? full : "pipe"));
    const server = spawn(process.execPath, [CLI, "server"], {
      cwd: node.directory,
      env: cleanEnvironment(),
      stdio: ["ignore", ...stdio],
    });
    closeSync(full);
    for (const stream of [server.stdout, server.stderr]) stream?.destroy();
    const ended = once(server, "exit");
    onTestFinished(() => void server.kill("SIGKILL"));
    await eventually(
      async () => (await node.run("status")).exitCode,
      (exitCode) => exitCode === 0,
    );
    await node.put({ title: "taken" });
    server.kill("SIGTERM");
    expect(await ended).toEqual([0, null]);
  });
});

const READ_ONLY = [
  process.getuid?.() === 0 ? "-m" : "-rm",
  "sh",
  "-c",
  'mount --bind "$0" "$0" && mount -o remount,bind,ro "$0" && exec "$@"',
];
const canMount = spawnSync("unshare", [...READ_ONLY, "/mnt", "true"]).status === 0;

it.runIf(canMount)("a node's data can be read from a read-only snapshot of its disk", async () => {
  const node = await createNode();
  await node.start();
  await node.put({ title: "worth saving" });
  await node.stop();
  const saved = `${node.directory}.concordat`;
  const run = (...args: string[]) => {
    const command = [node.directory, process.execPath, CLI, ...args, "-c", node.configFile];
    const { status, stdout, stderr } = spawnSync("unshare", [...READ_ONLY, ...command], { encoding: "utf8" });
    expect(status, stderr).toBe(0);
    return stdout;
  };
  expect(run("export")).toContain("worth saving");
  expect(run("verify")).toContain("intact");
  run("backup", saved);
  expect((await readFile(saved)).length).toBeGreaterThan(100);
  spawnSync("rm", [saved]);
});
