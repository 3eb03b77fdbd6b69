import { execFile } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { appendFile, chmod, rm, writeFile } from "node:fs/promises";
import { createServer } from "node:net";
import { join } from "node:path";
import { connect } from "node:tls";
import { promisify } from "node:util";
import type { Examination, Finding } from "@concordat/cli/testing";
import { createIdentity, saveIdentity } from "@concordat/identity";
import { describe, expect, it, onTestFinished } from "vitest";
import { CLI, runCommand } from "../testing/command.js";
import { eventually } from "../testing/eventually.js";
import { freePort } from "../testing/free-port.js";
import type { TestNode } from "../testing/node.js";
import { createNode, createSyncedPair } from "../testing/nodes.js";
import { commandLineOf, unpackProgram } from "../testing/released-program.js";

const examinationOf = async (node: TestNode): Promise<Examination & { exitCode: number | null }> => {
  const { exitCode, stdout } = await node.run("doctor", "--json");
  const examination = JSON.parse(stdout) as Examination;
  for (const { code, remedy, command } of examination.findings)
    expect(remedy ?? command, `what mends ${code}`).toMatch(/\w{3,}/);
  return { exitCode, ...examination };
};

const findingsOf = async (node: TestNode): Promise<{ exitCode: number | null; findings: readonly Finding[] }> => {
  const { exitCode, findings } = await examinationOf(node);
  return { exitCode, findings };
};

/** Waits until `doctor` reports exactly these codes. */
const finds = (node: TestNode, ...codes: string[]) =>
  eventually(
    () => examinationOf(node),
    ({ findings }) => String(codesOf(findings)) === String(codes),
  );

const codesOf = (findings: readonly Finding[]): string[] => findings.map(({ code }) => code).sort();

const textOf = async (node: TestNode): Promise<string> => (await node.run("doctor")).stdout;

const DAY_MS = 86_400_000;
const VALID_DAYS = 4 * 365;

/** Creates an identity whose certificate expires in the given number of days. */
const identityEndingIn = (days: number) =>
  createIdentity({
    origin: "repl://localhost:1",
    nowMs: Date.now() - (VALID_DAYS - days) * DAY_MS,
    randomBytes: (length) => randomBytes(length),
  });

const occupy = async (port: number): Promise<void> => {
  const other = createServer().listen(port, "127.0.0.1");
  await once(other, "listening");
  onTestFinished(() => void other.close());
};

describe("doctor", () => {
  it("reports no problems for a healthy pair, and reports a stopped node on both that node and its partner", async () => {
    const [a, b] = await createSyncedPair();
    for (const node of [a, b])
      expect(await finds(node)).toMatchObject({ exitCode: 0, daemon: "running", notChecked: [] });
    expect(await textOf(a)).toContain("No problems found.");

    await b.stop();
    const stopped = await finds(b, "daemon-not-running");
    expect(stopped).toMatchObject({ exitCode: 6, daemon: "stopped" });
    expect(stopped.notChecked[0]).toContain("need a running daemon");
    expect(await textOf(b)).toContain("Not checked: link states");

    expect(await finds(a, "unreachable")).toMatchObject({ exitCode: 6, findings: [{ origin: b.origin }] });
    const text = await textOf(a);
    expect(text).toContain(`unreachable  ${b.origin}`);
    expect(text).toContain("cannot pull from the partner");
  });

  it("reports invalid settings, certificates, permissions and ports on a stopped node", async () => {
    const node = await createNode();
    const data = join(node.directory, "data");
    await occupy(node.port);
    await saveIdentity(data, identityEndingIn(10));
    await node.editConfig((text) =>
      text
        .replace('log_level = "info"', 'log_level = "debug"')
        .replace(`origin = "${node.origin}"`, 'origin = "repl://here.invalid:9444"'),
    );
    const nobody = `repl://localhost:${await freePort()}`;
    await node.addPartner(node, { origin: nobody, certificate: await node.certificate() });
    const [expired, expiring] = [identityEndingIn(-3), identityEndingIn(3)].map(
      ({ certificate }) => certificate.base64,
    );
    await node.addPartner(node, { origin: "repl://there.invalid:1", certificate: expired ?? "" });
    for (const origin of ["repl://localhost:2", "repl://localhost:3"])
      await node.addPartner(node, { origin, type: "allow-pull", certificate: expiring ?? "" });
    await writeFile(join(data, "discarded-2026-01-01.ndjson"), "{}\n");
    await chmod(node.configFile, 0o666);
    await chmod(data, 0o755);

    const { exitCode, findings } = await examinationOf(node);
    expect(exitCode).toBe(6);
    expect(codesOf(findings)).toEqual([
      "bind-loopback",
      "config-open",
      "daemon-not-running",
      "database-directory-open",
      "database-missing",
      "discarded-entries-kept",
      "log-level-verbose",
      "name-not-resolved",
      "origin-elsewhere",
      "origin-not-resolved",
      "own-certificate-expiring",
      "own-certificate-pinned",
      "pin-expired",
      "pin-expiring",
      "pin-expiring",
      "pin-shared",
      "port-taken",
      "unreachable",
    ]);
    expect(findings.find(({ code }) => code === "config-open")?.command).toBe(
      `chmod go-w ${node.configFile.slice(node.directory.length + 1)}`,
    );
    expect(findings.find(({ code }) => code === "unreachable")?.origin).toBe(nobody);
    const text = await textOf(node);
    expect(text).toContain("$ chmod go-w ");
    for (const { page, message } of findings) {
      expect(text).toContain(page);
      // Ignore the time in the message, because the clock advances between the two commands.
      expect(text).toContain(message.replace(/expired at .*$/, ""));
    }
  });

  // Only root can run a process as another user.
  it.runIf(process.getuid?.() === 0)(
    "does not report files as damaged when the user merely lacks permission to read them",
    async () => {
      const [node] = await createSyncedPair();
      await node.run("invite");
      await chmod(node.directory, 0o755);
      await chmod(node.configFile, 0o644);
      const somebody = { uid: 65_534, gid: 65_534, cwd: "/" };
      const command = [CLI, "doctor", "--json", "-c", node.configFile];
      const { stdout } = await promisify(execFile)(process.execPath, command, somebody).catch((error) => error);
      expect(codesOf((JSON.parse(stdout) as Examination).findings)).toEqual(["daemon-denied"]);
    },
  );

  it("reports an unusable identity, database and configuration file", async () => {
    const node = await createNode();
    const identity = join(node.directory, "data/identity.pem");
    await chmod(identity, 0o644);
    await node.editConfig((text) =>
      `${text}\n[storage]\ntype = "memory"\n`.replace(/^(bindaddress = )"127\.0\.0\.1:/m, '$1"192.0.2.1:'),
    );
    expect(codesOf((await findingsOf(node)).findings)).toEqual([
      "bind-unavailable",
      "daemon-not-running",
      "key-file-open",
      "no-partners",
      "storage-memory",
    ]);
    await chmod(identity, 0o600);
    await writeFile(identity, "no identity\n");
    await node.editConfig((text) => text.replace('"memory"', '"lmdb"').replace("192.0.2.1", "127.0.0.1"));
    const broken = await findingsOf(node);
    expect(codesOf(broken.findings)).toEqual([
      "daemon-not-running",
      "database-missing",
      "identity-unusable",
      "no-partners",
    ]);

    await appendFile(node.configFile, "\n[replication]\n");
    const invalid = await examinationOf(node);
    expect(invalid).toMatchObject({ exitCode: 6, daemon: "unknown" });
    expect(codesOf(invalid.findings)).toEqual(["config-invalid"]);
    const missing = JSON.parse((await node.run("doctor", "--json", "-c", "missing.toml")).stdout) as Examination;
    expect(codesOf(missing.findings)).toEqual(["config-unreadable"]);
  });

  it("reports problems that require operator intervention on a running node", async () => {
    const [a, b] = await createSyncedPair("task_poll_interval = 1\n");
    await a.put({ title: "without a name" });
    await a.editConfig((text) => `read_only = true\n${text}\n[attributes.name]\nrequired = true\n`);
    expect((await a.run("reload")).exitCode).toBe(0);
    await a.editConfig((text) => text.replace('log_level = "info"', 'log_level = "warn"'));
    const stranger = connect({
      host: "127.0.0.1",
      port: a.port,
      rejectUnauthorized: false,
      ALPNProtocols: ["concordat/1"],
    });
    stranger.on("error", () => undefined).resume();
    await a.daemon.logged("connection_refused");
    const quiet = await finds(a, "config-not-loaded", "conflicts-waiting", "read-only", "refused-connections");
    expect(quiet.exitCode).toBe(0);
    expect(await textOf(a)).toContain("but the node is not degraded");

    expect((await b.run("pause", a.origin)).exitCode).toBe(0);
    // The schema rule that the other node declared applies to the whole cluster.
    await finds(b, "conflicts-waiting", "paused");
  });
});

describe("concordat doctor --upgrade", () => {
  it("reports whether a node running the previous release is ready to be upgraded", async () => {
    const program = await unpackProgram();
    onTestFinished(() => rm(program, { recursive: true }));
    const node = await createNode();
    node.program = commandLineOf(program);
    await node.start();
    await node.put({ title: "precious" });
    const ask = async () => {
      const { exitCode, stdout } = await runCommand(["doctor", "--upgrade"], { cwd: node.directory });
      return { exitCode, stdout };
    };
    const before = await ask();
    expect(before).toMatchObject({
      exitCode: 6,
      stdout: expect.stringMatching(/^Not ready to upgrade from 2\.0\.0/),
    });
    const [, command = ""] = /\$ concordat (backup .*)/.exec(before.stdout) ?? [];
    expect(await runCommand(command.split(" "), { cwd: node.directory })).toMatchObject({ exitCode: 0 });
    expect(await ask()).toMatchObject({
      exitCode: 0,
      stdout: expect.stringMatching(/^Ready to upgrade from 2\.0\.0/),
    });
  });
});
