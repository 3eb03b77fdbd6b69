// Tests what root can still do for a node that belongs to another user, and when a command refuses or warns instead.
import { execSync, spawn } from "node:child_process";
import { once } from "node:events";
import * as fs from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { createKey } from "../testing/age-key.js";
import { CLI, runProcess } from "../testing/command.js";
import { dataOf } from "../testing/damaged-files.js";
import { eventually } from "../testing/eventually.js";
import { freePort, isFree } from "../testing/free-port.js";
import type { TestNode } from "../testing/node.js";
import { createCaller, createNode } from "../testing/nodes.js";
import { chownTree, listTree, runBriefly, SERVICE_USER } from "../testing/service-user.js";

const UNNAMED_USER = 54_321;
const VOLUME_GROUP = 54_322;

/** Returns a stopped node of root with one entry. It will run as a separate process. */
const createFilledNode = async (): Promise<TestNode> => {
  const node = await createNode();
  await node.start();
  await node.put({ title: "precious" });
  await node.stop();
  node.isProcess = true;
  return node;
};

const createServiceNode = async (): Promise<TestNode> => {
  const node = await createFilledNode();
  chownTree(node.directory);
  return node;
};

/** Returns an empty directory that only root can enter. */
const createVault = (): Promise<TestNode> => createCaller("vault");

const listOwners = (path: string): number[] => [...new Set(listTree(path).map((entry) => fs.lstatSync(entry).uid))];

const findLowPorts = async (count: number): Promise<number[]> => {
  const ports: number[] = [];
  for (let port = 900; ports.length < count; port += 1) if (await isFree(port)) ports.push(port);
  return ports;
};

describe.runIf(process.getuid?.() === 0)("a command that starts as root", () => {
  it.for(["stopped", "running"])("backs up and restores a %s node with paths that only root can use", async (state) => {
    const [node, vault] = [await createServiceNode(), await createVault()];
    if (state === "running") await node.start();
    const key = createKey(vault, "key");
    const [plain, encrypted] = [join(vault.directory, "plain"), join(vault.directory, "encrypted")];
    await node.json("backup", plain);
    await node.json("backup", encrypted, "--recipient", key.recipient);
    expect(JSON.parse((await node.run("backup", plain, "--json")).stderr).error.code).toBe("file_exists");
    expect(await node.json("restore", plain)).toMatchObject({ entries: 1 });
    expect(await node.json("restore", encrypted, "--key-file", key.file)).toMatchObject({ entries: 1 });
    if (state === "stopped")
      expect((await node.run("export", "--salvage", "--merge", plain)).stdout).toContain("precious");
    expect(fs.readdirSync(vault.directory)).toEqual(["encrypted", "key", "plain"]);
    expect([listOwners(vault.directory), listOwners(node.directory)]).toEqual([[0], [SERVICE_USER]]);
  });

  it.for(["restore", "import"])("opens no debugger if `%s` is signalled after the change of user", async (name) => {
    const [node, vault] = [await createServiceNode(), await createVault()];
    await node.start();
    const [key, backup] = [createKey(vault, "key"), join(vault.directory, "backup")];
    await node.json("backup", backup, "--recipient", key.recipient);
    const args = [name, "-", ...(name === "restore" ? ["--key-file", key.file] : ["--no-key"])];
    const child = spawn(process.execPath, ["--inspect-port=127.0.0.1:0", CLI, ...args], { cwd: node.directory });
    onTestFinished(() => void child.kill("SIGKILL"));
    const [printed, closed] = [child.stderr.toArray(), once(child, "close")];
    await eventually(
      () => fs.readFileSync(`/proc/${child.pid}/status`, "utf8"),
      (status) => status.includes(`Uid:\t${SERVICE_USER}`),
    );
    child.kill("SIGUSR1");
    child.stdin.end(name === "restore" ? fs.readFileSync(backup) : '{"attributes": {"title": "new"}}');
    expect((await printed).join("")).not.toContain("Debugger");
    expect(await closed).toEqual([0, null]);
  });

  it("keeps the former backup, and leaves no unfinished file, if a backup fails", async () => {
    const [node, vault] = [await createNode(), await createVault()];
    chownTree(node.directory);
    const file = join(vault.directory, "backup");
    fs.writeFileSync(file, "former");
    expect(JSON.parse((await node.run("backup", file, "--force", "--json")).stderr).error.code).toBe("no_database");
    expect([fs.readdirSync(vault.directory), fs.readFileSync(file, "utf8")]).toEqual([["backup"], "former"]);
  });

  it("reads root's files and pipes, but not through the user's link in a shared directory", async () => {
    const [node, { directory }] = [await createServiceNode(), await createVault()];
    await node.start();
    await node.json("history", "on");
    const [rows, kinds, link] = [join(directory, "rows.csv"), join(directory, "kinds.json"), join(directory, "link")];
    fs.writeFileSync(rows, "name,price\ntea,3\n", { mode: 0o600 });
    fs.writeFileSync(kinds, JSON.stringify({ product: { code: { type: "string" } } }), { mode: 0o600 });
    expect(await node.json("import", rows, "--no-key")).toMatchObject({ imported: 1 });
    await node.json("schema", "apply", kinds);
    const machine = ["bash", "-c", `"$@" <(echo '{"attributes": {"piped": true}}')`, "bash"];
    expect(await runProcess(["import", "--no-key"], { cwd: node.directory, machine })).toMatchObject({ exitCode: 0 });
    await node.json("entry", "put", '{"title": "typed"}');
    expect((await node.run("history")).stdout).toContain(`cli ${process.env.SUDO_USER ?? "root"}`);

    fs.chmodSync(directory, 0o1777);
    fs.symlinkSync(rows, link);
    chownTree(link);
    expect((await node.run("import", link)).stderr).toContain("EACCES");
  });

  it("serves on low ports as the node's user, from an installation that only root can read", async () => {
    const [node, { directory }] = [await createServiceNode(), await createVault()];
    fs.cpSync(dirname(CLI), directory, { recursive: true });
    fs.symlinkSync(join(dirname(CLI), "../node_modules"), join(directory, "node_modules"));
    fs.chmodSync(directory, 0o700);
    node.program = join(directory, "cli.cjs");
    const [replication, api, ui] = await findLowPorts(3);
    await node.editConfig(
      (text) => `bindaddress = "127.0.0.1:${api}"\n${text.replaceAll(`:${node.port}`, `:${replication}`)}`,
    );
    expect((await node.run("doctor", "--json")).stdout).not.toMatch(/bind-unavailable|port-taken/);
    await node.start();
    expect((await fetch(`http://127.0.0.1:${api}/livez`)).status).toBe(200);
    const { token } = await node.json<{ token: string }>("invite");
    expect(await (await createCaller("other")).json("join", token)).toMatchObject({ entries: 1 });
    const status = fs.readFileSync(`/proc/${node.process.pid}/status`, "utf8");
    expect(
      new Set(
        status
          .match(/^(Uid|Gid|Groups):.*/gm)
          ?.join()
          .match(/\d+/g),
      ),
    ).toEqual(new Set([`${SERVICE_USER}`]));

    const page = spawn(process.execPath, [node.program, "ui", "--port", `${ui}`], { cwd: node.directory });
    onTestFinished(() => void page.kill());
    const [url] = await once(page.stdout, "data");
    expect((await fetch(String(url))).status).toBe(200);
  });

  it.for(["init", "join"])("runs %s with a configuration of root and a data directory of the user", async (name) => {
    const [inviter, node, { directory: data }] = [await createNode(), await createVault(), await createVault()];
    chownTree(data);
    const run = (...args: string[]) => runBriefly(args, node.directory);
    const options = ["--origin", `repl://localhost:${await freePort()}`, "--db-path", data];
    if (name === "join") {
      await inviter.start();
      options.push((await inviter.json<{ token: string }>("invite")).token);
      await inviter.stop();
      expect((await run(name, ...options)).exitCode).not.toBe(0);
      expect(fs.readdirSync(node.directory)).toEqual([]);
      await inviter.start();
    }
    expect(await run(name, ...options)).toMatchObject({ exitCode: 0 });
    expect(await run("server")).toMatchObject({ exitCode: 0, stdout: expect.stringMatching(/^ready/) });
    expect([listOwners(node.directory), listOwners(data)]).toEqual([[0], [SERVICE_USER]]);
  });

  it("does not reload the former content of root's configuration after an editor has replaced the file", async () => {
    const node = await createFilledNode();
    fs.chmodSync(node.directory, 0o755);
    chownTree(dataOf(node));
    await node.start();
    await node.json("reload");
    fs.copyFileSync(node.configFile, `${node.configFile}.new`);
    fs.renameSync(`${node.configFile}.new`, node.configFile);
    const { stderr } = await node.run("reload");
    expect(stderr).toContain("EACCES");
    execSync(/chgrp .*/.exec(stderr)?.[0] ?? "false");
    await node.json("reload");
  });

  it.for([SERVICE_USER, UNNAMED_USER])("writes to root's volume as user %i with the volume's group", async (uid) => {
    const node = await createFilledNode();
    const data = dataOf(node);
    fs.chmodSync(node.directory, 0o755);
    chownTree(data, uid);
    fs.chownSync(data, 0, VOLUME_GROUP);
    fs.chmodSync(data, 0o770);
    await node.json("compact");
    for (const name of fs.readdirSync(data)) expect(listOwners(join(data, name))).toEqual([uid]);
  });

  it("does not stay root on a volume where the user has left nothing but a link", async () => {
    const node = await createFilledNode();
    await node.json("backup", "backup");
    const [data, text] = [dataOf(node), await node.config()];
    fs.chmodSync(node.directory, 0o755);
    fs.rmSync(data, { recursive: true });
    fs.mkdirSync(data);
    fs.symlinkSync(node.configFile, join(data, "CURRENT.tmp"));
    chownTree(data);
    fs.chownSync(data, 0, SERVICE_USER);
    fs.chmodSync(data, 0o2770);
    expect((await runBriefly(["restore", "backup"], node.directory)).exitCode).not.toBe(0);
    expect(await node.config()).toBe(text);
  });

  it("rejects a node whose configuration and data belong to different users", async () => {
    const node = await createServiceNode();
    chownTree(dataOf(node), UNNAMED_USER);
    expect(JSON.parse((await node.run("export", "--json")).stderr).error.code).toBe("denied");
  });

  it("rejects root's data directory if a group can edit the configuration", async () => {
    const node = await createFilledNode();
    fs.chownSync(node.configFile, 0, SERVICE_USER);
    fs.chmodSync(node.configFile, 0o660);
    expect(JSON.parse((await node.run("export", "--json")).stderr).error.code).toBe("denied");
  });

  it("names the user that it has become when that user lacks a permission", async () => {
    const node = await createFilledNode();
    chownTree(dataOf(node));
    expect((await node.run("export")).stderr).toContain(`instead of root, because that user owns ${dataOf(node)}`);
  });

  it("warns if it has to stay root in a directory that others can write to", async () => {
    const node = await createFilledNode();
    expect((await node.run("export")).stderr).not.toContain("warning");
    fs.chmodSync(dataOf(node), 0o1777);
    expect(await node.run("export")).toMatchObject({ exitCode: 0, stderr: expect.stringContaining(dataOf(node)) });
    await node.start();
    await node.daemon.logged("config_caution", ({ about }) => about === "root");
  });
});
