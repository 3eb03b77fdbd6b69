import { execFile } from "node:child_process";
import { mkdir, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, it } from "vitest";
import { CLI, type CommandResult, cleanEnvironment, runCommand, startCommand } from "./testing/command.js";
import { eventually } from "./testing/eventually.js";
import { freePort } from "./testing/free-port.js";
import { fetchOnce } from "./testing/http.js";
import { converge, type TestNode } from "./testing/node.js";
import { createNode, createNodes } from "./testing/nodes.js";

const page = await readFile(new URL("../../../docs/guides/administration.md", import.meta.url), "utf8");

/** All commands on the page, in order. */
const shown = [...page.matchAll(/^ {4}(concordat .*?)(?: +# .*)?$/gm)].map(([, line = ""]) => line);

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

/** Runs a line with quotes or redirections. */
const inShell = (line: string, { directory }: TestNode): Promise<CommandResult> =>
  promisify(execFile)("/bin/sh", ["-c", `concordat() { "${process.execPath}" "${CLI}" "$@"; }; ${line}`], {
    cwd: directory,
    env: cleanEnvironment(),
  }).then(
    (output) => ({ ...output, exitCode: 0 }),
    (error) => ({ stdout: error.stdout, stderr: error.stderr, exitCode: error.code }),
  );

it("every command in docs/guides/administration.md works on four nodes, from top to bottom", async () => {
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
  await writeFile(join(a.directory, "entries.ndjson"), '{"attributes":{"class":"note","title":"imported"}}\n');
  const left = [...shown];
  /** Runs the next command on the page with the names of the test nodes. */
  const next = async (
    expected: string,
    exitCodes = [0],
    at: TestNode = a,
    names: Readonly<Record<string, string>> = { "repl://b.example:8444": b.origin },
  ): Promise<CommandResult> => {
    const line = left.shift() ?? "nothing";
    expect(line).toBe(expected);
    const typed = Object.entries({ ...names, "/var/backups": backups }).reduce(
      (text, [name, own]) => text.replaceAll(name, own),
      line,
    );
    const result = /['">|]/.test(typed)
      ? await inShell(typed, at)
      : await runCommand(typed.split(" ").slice(1), { cwd: at.directory });
    expect(exitCodes, `${typed}: ${result.stderr}`).toContain(result.exitCode);
    return result;
  };

  // The status
  const { stdout: status } = await next("concordat status");
  expect(status).toMatch(/^In sync with all 3 partners/);
  expect(status).toMatch(/^PARTNER +STATE +DIRECTION +LAG +BEHIND BY +LAST PULL +CERTIFICATE$/m);
  expect(left.shift()).toBe("concordat status --watch");
  const watch = startCommand(["status", "--watch"], a.directory);
  await eventually(
    () => watch.output.stdout,
    (text) => text.includes("in-sync"),
  );
  watch.interrupt();
  expect((await watch.exited).exitCode).toBe(0);
  const { conditions, partners } = JSON.parse((await next("concordat status --json")).stdout);
  expect({ conditions, lag: partners[0].lag.seconds }).toEqual({ conditions: [], lag: 0 });

  // The doctor
  await allWell();
  expect((await next("concordat doctor")).stdout).toContain("No problems found.");
  expect(JSON.parse((await next("concordat doctor --json")).stdout)).toMatchObject({ daemon: "running", findings: [] });

  // Back up, restore
  await next("concordat backup /var/backups/node-a.concordat");
  const since = await a.put({ class: "note", title: "written since the backup" });
  await eventually(() => b.has(since), Boolean);
  const { serverUuid } = await a.status();
  await next("concordat restore /var/backups/node-a.concordat");
  expect((await a.status()).serverUuid).not.toBe(serverUuid);
  await eventually(() => a.has(since), Boolean);
  await converge(...nodes);

  // Erase
  await next("concordat compact");
  expect((await readdir(join(a.directory, "data"))).filter((name) => name.endsWith(".mdb"))).toHaveLength(1);
  await converge(...nodes);

  // Verify, compare
  await next("concordat verify");
  expect(JSON.parse((await next("concordat verify --json")).stdout)).toMatchObject({ problems: [] });
  await allWell();
  await next("concordat digest --with repl://b.example:8444");

  // Import and export
  await next("concordat export --filter 'class eq \"note\"' > notes.ndjson");
  expect(await readFile(join(a.directory, "notes.ndjson"), "utf8")).toContain(note);
  await next("concordat export --csv > entries.csv");
  expect((await next("concordat import entries.csv")).stderr).toContain("nothing changed");
  await a.run("import", "entries.ndjson");
  await converge(...nodes);
  expect((await next("concordat import --undo")).stderr).toContain("removed 1 entry");
  await converge(...nodes);

  // The configuration
  await a.editConfig((text) => text.replace("task_poll_interval = 1", "task_poll_interval = 2"));
  expect((await next("concordat reload --dry-run")).stdout).toContain("replication.task_poll_interval: 1 → 2");
  await next("concordat reload");

  // The members: nodes that joined with a token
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
  expect((await next("concordat members", [0], founder, known)).stdout).toContain(renamed.origin);
  await next("concordat members remove repl://d.example:8444", [0], founder, known);
  await next("concordat members promote repl://c.example:8444", [0], founder, known);
  await next("concordat members rename repl://e.example:8444 repl://e2.example:8444", [0], renamed, known);

  // A partner stands still
  await next("concordat pause repl://b.example:8444");
  expect((await a.run("status")).exitCode).toBe(6);
  const told = await b.linkIs(a, "unwilling");
  expect(told.partners.find(({ origin }) => origin === a.origin)?.message).toContain("has paused replication");
  expect(await Promise.all(nodes.map(readiness))).toEqual([200, 200, 200, 200]);
  await next("concordat resume repl://b.example:8444");
  await allWell();

  // A node that only reads
  await a.editConfig((text) => `read_only = true\n${text}`);
  await a.reload();
  expect((await a.run("entry", "delete", note)).exitCode).toBe(4);
  expect(await readiness(a)).toBe(200);
  await a.editConfig((text) => text.replace("read_only = true\n", ""));
  await a.reload();

  // A new certificate
  const before = (await a.status()).certificate?.fingerprintSha256;
  await next("concordat renew-replication-certificate");
  await eventually(
    () => a.status(),
    ({ certificate }) => certificate?.fingerprintSha256 !== before,
  );
  await allWell();
  await next("concordat renew-replication-certificate --now");
  await next("concordat status", [0, 6]);
  expect(left, "what nobody has followed").toEqual([]);
});
