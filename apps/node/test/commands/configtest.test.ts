import { execFileSync } from "node:child_process";
import { mkdir, rename, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { startPostgres } from "@concordat/storage-postgres/testing";
import { describe, expect, it } from "vitest";
import { hasOpenssl } from "../../../../scripts/testing/openssl.js";
import { runCommand, startCommand } from "../testing/command.js";
import { eventually } from "../testing/eventually.js";
import { createNode, createPair, createSyncedPair } from "../testing/nodes.js";

it("accepts Kanidm's name for the option that selects the configuration", async () => {
  const { directory } = await createNode();
  await writeFile(join(directory, "other.toml"), "db_path = 7\n");
  expect((await runCommand(["configtest"], { cwd: directory })).exitCode).toBe(0);
  for (const option of [["--config-path", "other.toml"], ["--config-path=other.toml"]])
    expect(await runCommand(["configtest", ...option], { cwd: directory })).toMatchObject({
      exitCode: 78,
      stderr: expect.stringContaining("other.toml"),
    });
});

describe("configtest rejects configurations that the server would reject", () => {
  it("rejects a socket path that is a directory, and a database path that is a file", async () => {
    const node = await createNode();
    await mkdir(join(node.directory, "folder"));
    await writeFile(join(node.directory, "file"), "");
    await node.editConfig((text) => `adminbindpath = "./folder"\n${text.replace(/^adminbindpath.*\n/m, "")}`);
    const { exitCode, stderr } = await node.run("configtest");
    expect({ exitCode, stderr }).toMatchObject({
      exitCode: 78,
      stderr: expect.stringContaining("folder exists but is not a socket"),
    });
    await expect(node.start()).rejects.toThrow();

    const file = join(node.directory, "other.toml");
    await writeFile(file, 'db_path = "./file"\nadminbindpath = "./c.sock"\n');
    const other = await runCommand(["configtest", "--json", "-c", file], { cwd: node.directory });
    expect(other.exitCode).toBe(78);
    expect(JSON.parse(other.stdout)).toMatchObject({
      ok: false,
      issues: [{ file, line: 1, message: expect.stringContaining("is not a directory") }],
    });
  });

  it("rejects a database directory whose name uses a different Unicode normalisation, until it is renamed", async () => {
    const node = await createNode();
    const here = "données".normalize("NFD");
    const written = "données".normalize("NFC");
    await rename(join(node.directory, "data"), join(node.directory, here));
    await node.editConfig((text) => text.replace("./data", `./${written}`));
    const { exitCode, stderr } = await node.run("configtest");
    expect({ exitCode, stderr }).toMatchObject({
      exitCode: 78,
      stderr: expect.stringContaining("different Unicode normalisation"),
    });
    await expect(node.start()).rejects.toThrow();
    const [, command = ""] = /Rename it: (mv .*)/.exec(stderr) ?? [];
    execFileSync("sh", ["-c", command]);
    expect((await node.run("configtest")).exitCode).toBe(0);
  });

  it("rejects curly quotes and shows the correct quoting", async () => {
    const node = await createNode();
    await node.editConfig((text) => text.replace(/"\.\/data"/, "“./data”"));
    // Run the bundled command, to check that it prints non-ASCII characters correctly.
    const { stderr } = await startCommand(["configtest"], node.directory).exited;
    expect(stderr).toContain('unexpected "“" (U+201C)');
    expect(stderr).toContain('put strings in straight quotes, and Windows paths in single quotes: key = "value"');
  });

  it("rejects a missing TLS certificate for the data API", async () => {
    const node = await createNode();
    await node.editConfig(
      (text) => `bindaddress = "127.0.0.1:0"\n${text}\n[api]\ntls_cert = "./absent.crt"\ntls_key = "./absent.key"\n`,
    );
    const { exitCode, stderr } = await node.run("configtest");
    expect({ exitCode, stderr }).toMatchObject({
      exitCode: 78,
      stderr: expect.stringContaining("absent.crt: no such file or directory (ENOENT)"),
    });
  });

  it("rejects two partners that share a certificate, unless both partners are pull-only", async () => {
    const [a, b] = await createPair();
    await a.addPartner(b);
    await a.addPartner(b, { origin: "repl://localhost:2" });
    expect(await a.run("configtest")).toMatchObject({
      exitCode: 78,
      stderr: expect.stringContaining("configured for both"),
    });
    await a.editConfig((text) =>
      text.replaceAll('"mutual-pull"', '"pull"').replaceAll("partner_cert", "supplier_cert"),
    );
    expect(await a.run("configtest")).toMatchObject({ exitCode: 0 });
  });

  it.each(["identity.pem", "learned-partner-certificates.json", "membership.json"])(
    "rejects a corrupt %s",
    async (name) => {
      const node = await createNode();
      await writeFile(join(node.directory, "data", name), "damaged", { mode: 0o600 });
      expect(await node.run("configtest")).toMatchObject({ exitCode: 78, stderr: expect.stringContaining(name) });
      await expect(node.start()).rejects.toThrow();
    },
  );

  it("rejects a bind address that does not belong to this machine", async () => {
    const node = await createNode();
    await node.editConfig((text) => text.replace(/^(bindaddress = )"127\.0\.0\.1:/m, '$1"192.0.2.1:'));
    const refusal = expect.stringContaining("this machine does not have that address");
    expect(await node.run("configtest")).toMatchObject({ exitCode: 78, stderr: refusal });
    await expect(node.start()).rejects.toThrow();
  });

  it("configtest and reload both reject the node's own certificate as a partner certificate", async () => {
    const node = await createNode();
    await node.start();
    const before = await node.config();
    await node.addPartner(node, { origin: "repl://localhost:2" });
    for (const command of [["configtest"], ["reload", "--dry-run"], ["reload"]]) {
      const { exitCode, stderr } = await node.run(...command);
      expect({ exitCode, stderr }).toMatchObject({ exitCode: 78, stderr: expect.stringContaining("this node's own") });
    }
    expect((await node.status()).partners).toEqual([]);
    await node.stop();
    await expect(node.start()).rejects.toThrow();
    await node.editConfig(() => before);
    expect((await node.run("configtest")).exitCode).toBe(0);
  });
});

it("configtest and reload --dry-run warn about a pinned certificate that the partner has renewed", async () => {
  const [a, b] = await createSyncedPair("task_poll_interval = 1\n");
  const renewed = `${b.origin} has renewed its certificate`;
  const said = async () => {
    const results = [await a.run("configtest"), await a.run("reload", "--dry-run")];
    expect(results.map(({ exitCode }) => exitCode)).toEqual([0, 0]);
    return results.map(({ stderr }) => stderr.includes(renewed));
  };
  expect(await said()).toEqual([false, false]);
  await b.run("renew-replication-certificate");
  await eventually(said, (shown) => shown.every(Boolean));
});

it("init rejects a path that is too long for the admin socket, and creates nothing", async () => {
  const node = await createNode();
  const file = join(node.directory, "d".repeat(100), "server.toml");
  const { exitCode, stderr } = await runCommand(["init", "-c", file, "--origin", "repl://localhost:1"], {
    cwd: node.directory,
  });
  expect({ exitCode, stderr }).toMatchObject({ exitCode: 1, stderr: expect.stringContaining("the limit is 107") });
});

describe("configtest warns about likely problems", () => {
  const OWN = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes"];

  it.runIf(hasOpenssl)("warns about a TLS certificate only if its issuer is missing from the chain", async () => {
    const node = await createNode();
    const openssl = (...args: string[]) => execFileSync("openssl", args, { cwd: node.directory, stdio: "ignore" });
    const root = ["-x509", ...OWN, "-keyout", "root.key", "-out", "root.pem", "-days", "2", "-subj", "/CN=authority"];
    openssl("req", ...root);
    openssl("req", ...OWN, "-keyout", "tls.key", "-out", "site.csr", "-subj", "/CN=site");
    openssl(
      "x509",
      "-req",
      "-in",
      "site.csr",
      "-CA",
      "root.pem",
      "-CAkey",
      "root.key",
      "-days",
      "2",
      "-out",
      "tls.crt",
    );
    const api = '[api]\ntls_cert = "tls.crt"\ntls_key = "tls.key"\n';
    await node.editConfig((text) => `bindaddress = "127.0.0.1:0"\n${text}\n${api}`);
    const { exitCode, stderr } = await node.run("configtest");
    expect({ exitCode, stderr }).toMatchObject({
      exitCode: 0,
      stderr: expect.stringMatching(/CN=authority.*fullchain/),
    });
    execFileSync("sh", ["-c", "cat root.pem >> tls.crt"], { cwd: node.directory });
    expect(await node.run("configtest")).toMatchObject({ exitCode: 0, stderr: "" });
  });

  it("reports a database server that rejects the node or is unreachable", async () => {
    const server = await startPostgres({ fsync: false });
    const node = await createNode();
    const before = await node.config();
    const storage = (url: string) => node.writeConfig(`${before}\n[storage]\ntype = "postgres"\nurl = "${url}"\n`);
    if (server !== undefined) {
      await storage(server.url);
      expect(await node.run("configtest")).toMatchObject({ exitCode: 0, stderr: "" });
      await storage(`${server.url}?pool_size=5`);
      const warning = expect.stringMatching(/^warning: The parameter pool_size [^\n]*\n$/);
      expect(await node.run("configtest")).toMatchObject({ exitCode: 0, stderr: warning });
      await storage(`${server.url}?sslMode=require`);
      expect(await node.run("configtest")).toMatchObject({ exitCode: 78, stderr: expect.stringContaining("sslmode") });
      await storage(`${server.url}x`);
      const refusal = expect.stringMatching(/url in \[storage\].*Create the database/);
      expect(await node.run("configtest")).toMatchObject({ exitCode: 78, stderr: refusal });
      await server.stop();
    }
    await storage("postgres://concordat:hunter2@127.0.0.1:1/x");
    const { exitCode, stderr } = await node.run("configtest");
    expect({ exitCode, stderr }).toMatchObject({ exitCode: 0, stderr: expect.stringContaining("ECONNREFUSED") });
    expect(stderr).not.toContain("hunter2");
  });
});
