import { mkdir, readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { expect, it } from "vitest";
import { type CommandResult, runCommand, startCommand } from "../testing/command.js";
import { eventually } from "../testing/eventually.js";
import { freePort } from "../testing/free-port.js";
import { fetchOnce } from "../testing/http.js";
import { converge, type TestNode } from "../testing/node.js";
import { createNode, createNodes } from "../testing/nodes.js";
import { textOfFile } from "../testing/repository-files.js";

const GUIDES = ["guides/monitoring", "guides/backups", "guides/administration"];

/** The commands in these guides, except those in shell sessions, which the package tests run. */
const shown = GUIDES.flatMap((guide) => {
  const page = textOfFile(`docs/${guide}.md`).replace(/<!-- shell session -->.*<!-- end of shell session -->/s, "");
  const blocks = page.match(/^```sh\n.*?^```$/gms) ?? [];
  return [...blocks.join("\n").matchAll(/^concordat .*$/gm)].map(([line]) => line);
});

const readiness = async ({ socketPath }: TestNode): Promise<number> =>
  (await fetchOnce({ socketPath, path: "/readyz" })).status;

const joinedTo = async (founder: TestNode): Promise<TestNode> => {
  const node = await createNode();
  await rm(node.configFile);
  const token = (await founder.run("invite")).stdout.trim();
  const { exitCode, stderr } = await node.run("join", token, "--origin", node.origin);
  expect(exitCode, stderr).toBe(0);
  await node.start();
  return node;
};

it("the commands in the operations guides work on a cluster of four nodes", async () => {
  const nodes = (await createNodes(4)) as [TestNode, TestNode, TestNode, TestNode];
  const [a, b, c, d] = nodes;
  for (const node of nodes) {
    await node.addReplicationLines("task_poll_interval = 1\n");
    for (const partner of nodes)
      if (partner !== node)
        await node.addPartner(partner, node !== a && partner === a ? { automaticRefresh: true } : {});
  }
  await a.start();
  const note = await a.put({ class: "note", title: "kept" });
  for (const node of [b, c, d]) {
    await node.start();
    await node.linkIs(a, "in-sync");
  }
  await converge(...nodes);
  const allWell = () =>
    Promise.all(
      nodes.map((node) =>
        eventually(
          () => node.status(),
          ({ conditions = [], health, partners }) =>
            health === "ok" &&
            conditions.every(({ severity }) => severity === "note") &&
            partners.every(({ lag, state }) => state === "in-sync" && lag?.seconds === 0),
        ),
      ),
    );
  await allWell();

  const backups = join(a.directory, "backups");
  await mkdir(backups);
  const left = new Set(shown);
  /** Runs a command from a guide, replacing the example node names with the names of the test nodes. */
  const follow = async (
    line: string,
    exitCodes = [0],
    at: TestNode = a,
    names: Readonly<Record<string, string>> = { "repl://b.example:8444": b.origin },
  ): Promise<CommandResult> => {
    expect(shown).toContain(line);
    left.delete(line);
    const typed = Object.entries({ ...names, "/var/backups": backups }).reduce(
      (text, [name, own]) => text.replaceAll(name, own),
      line,
    );
    const result = await runCommand(typed.split(" ").slice(1), { cwd: at.directory });
    expect(exitCodes, `${typed}: ${result.stderr}`).toContain(result.exitCode);
    return result;
  };

  // The status
  const { stdout: status } = await follow("concordat status");
  expect(status).toMatch(/^In sync with all 3 partners/);
  expect(status).toMatch(/^PARTNER +STATE +LAG +BEHIND BY +LAST PULL$/m);
  const watch = startCommand(["status", "--watch"], a.directory);
  await eventually(
    () => watch.output.stdout,
    (text) => text.includes("in-sync"),
  );
  watch.interrupt();
  expect((await watch.exited).exitCode).toBe(0);
  const { conditions, partners } = await a.json<{ conditions: unknown; partners: unknown[] }>("status");
  expect(conditions).toEqual([]);
  expect(partners[0]).toMatchObject({ lag: { seconds: 0 } });

  // The doctor
  await allWell();
  await follow("concordat doctor");
  expect(await a.json("doctor")).toMatchObject({ daemon: "running", findings: [] });

  // Back up, restore
  await follow("concordat backup /var/backups/node-a.concordat");
  const since = await a.put({ class: "note", title: "written since the backup" });
  await eventually(() => b.has(since), Boolean);
  const { serverUuid } = await a.status();
  await follow("concordat restore /var/backups/node-a.concordat");
  expect((await a.status()).serverUuid).not.toBe(serverUuid);
  await eventually(() => a.has(since), Boolean);
  await converge(...nodes);

  // Erase
  await follow("concordat compact");
  expect((await readdir(join(a.directory, "data"))).filter((name) => name.endsWith(".mdb"))).toHaveLength(1);
  await converge(...nodes);

  // Verify, compare
  await follow("concordat verify");
  expect(JSON.parse((await follow("concordat verify --json")).stdout)).toMatchObject({ problems: [] });
  await allWell();
  await follow("concordat digest --with repl://b.example:8444");

  // The configuration
  await a.editConfig((text) => text.replace("task_poll_interval = 1", "task_poll_interval = 2"));
  expect((await follow("concordat reload --dry-run")).stdout).toContain("replication.task_poll_interval: 1 → 2");
  await follow("concordat reload");

  // The shared schema
  await follow("concordat schema set product.price type=integer ordered");
  await follow("concordat schema set tags merge=set");
  expect((await follow("concordat schema")).stdout).toMatch(/tags.*set/);
  await follow("concordat schema unset tags");

  // The following commands need members, which are nodes that joined with a token.
  const founder = await createNode();
  await founder.start();
  const promoted = await joinedTo(founder);
  const removed = await joinedTo(founder);
  const renamed = await joinedTo(founder);
  const known = {
    "repl://c.example:8444": promoted.origin,
    "repl://d.example:8444": removed.origin,
    "repl://e.example:8444": renamed.origin,
    "repl://e2.example:8444": `repl://localhost:${await freePort()}`,
  };
  expect((await follow("concordat members", [0], founder, known)).stdout).toContain(renamed.origin);
  await follow("concordat token create prometheus --scope monitor --everywhere", [0], founder);
  await follow("concordat members remove repl://d.example:8444", [0], founder, known);
  await follow("concordat members promote repl://c.example:8444", [0], founder, known);
  await follow("concordat members rename repl://e.example:8444 repl://e2.example:8444", [0], renamed, known);

  // Pause a partner
  await follow("concordat pause repl://b.example:8444");
  expect((await a.run("status")).exitCode).toBe(6);
  const told = await b.linkIs(a, "unwilling");
  expect(told.partners.find(({ origin }) => origin === a.origin)?.message).toContain("has paused replication");
  expect(await Promise.all(nodes.map(readiness))).toEqual([200, 200, 200, 200]);
  await follow("concordat resume repl://b.example:8444");
  await allWell();

  // A read-only node
  await a.editConfig((text) => `read_only = true\n${text}`);
  await a.reload();
  expect((await a.run("entry", "delete", note)).exitCode).toBe(4);
  expect(await readiness(a)).toBe(200);
  await a.editConfig((text) => text.replace("read_only = true\n", ""));
  await a.reload();

  // A new certificate
  const before = (await a.status()).certificate?.fingerprintSha256;
  await follow("concordat renew-replication-certificate");
  await eventually(
    () => a.status(),
    ({ certificate }) => certificate?.fingerprintSha256 !== before,
  );
  await allWell();
  expect(await a.run("renew-replication-certificate", "--now")).toMatchObject({ exitCode: 0 });
  await follow("concordat status", [0, 6]);
  expect([...left], "commands that this test does not run").toEqual([]);
});
