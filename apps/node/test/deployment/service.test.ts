import { execFile, spawn } from "node:child_process";
import { existsSync } from "node:fs";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { CLI, cleanEnvironment, runCommand } from "../testing/command.js";
import { DaemonProcess } from "../testing/daemon.js";
import { eventually } from "../testing/eventually.js";
import { freePort } from "../testing/free-port.js";
import { converge, type TestNode } from "../testing/node.js";
import { createNode } from "../testing/nodes.js";
import { unitFilterLauncher } from "../testing/unit-filter.js";

const run = promisify(execFile);
const PACKAGING = fileURLToPath(new URL("../../../../packaging/", import.meta.url));
const has = (program: string): boolean => existsSync(`/usr/bin/${program}`);

let cwd = "";
beforeAll(async () => {
  cwd = await mkdtemp(join(tmpdir(), "concordat-service-"));
});
afterAll(() => rm(cwd, { recursive: true, force: true }));

describe.runIf(has("systemd-notify") && has("python3"))("systemd notifications", () => {
  /** A listener written in Python, because Node.js cannot listen on a Unix datagram socket. */
  const LISTENER = `import socket, sys
s = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
s.bind(sys.argv[1])
print("listening", flush=True)
while True: print(s.recv(4096).decode(), flush=True)`;

  it("notifies the service manager when the node is ready and when it stops", async () => {
    const socket = join(cwd, "notify");
    const listener = spawn("python3", ["-c", LISTENER, socket], { stdio: ["ignore", "pipe", "inherit"] });
    onTestFinished(() => void listener.kill());
    let heard = "";
    listener.stdout.setEncoding("utf8").on("data", (text: string) => {
      heard += text;
    });
    const hears = (text: string) =>
      eventually(
        () => heard,
        (all) => all.includes(text),
      );
    await hears("listening");
    const node = await createNode();
    const daemon = new DaemonProcess(node.directory, [], { NOTIFY_SOCKET: socket });
    await hears("READY=1");
    expect(await daemon.ready()).toMatch(/^ready /);
    expect(await daemon.stop()).toBe(0);
    await hears("STOPPING=1");
  });
});

it("a node that cannot notify systemd logs the failure and keeps running", async () => {
  const node = await createNode();
  const daemon = new DaemonProcess(node.directory, [], { NOTIFY_SOCKET: "/nowhere", PATH: "/nonexistent" });
  await daemon.ready();
  expect((await daemon.logged("service_not_notified")).msg).toContain("Type=exec");
  expect(await daemon.stop()).toBe(0);
});

const unit = await readFile(join(PACKAGING, "systemd/concordat.service"), "utf8");

/** Returns the values of a setting in the unit file, in order. */
const setting = (name: string): string[] =>
  [...unit.matchAll(new RegExp(`^${name}=(.*)$`, "gm"))].map(([, value = ""]) => value);

/** Runs a command from the unit file against a test node. */
const runUnit = (name: "ExecStart" | "ExecReload", node: TestNode) => {
  const [program, ...args] = (setting(name)[0] ?? "").split(" ");
  expect(program).toBe("/usr/local/bin/concordat");
  const here = args.map((word) => word.replace("/etc/concordat/server.toml", node.configFile));
  return runCommand(here, { cwd: "/" });
};

describe("the systemd unit file", () => {
  it("lets the node write its member file next to the configuration", () => {
    expect(setting("ReadWritePaths")).toContain("/etc/concordat");
  });

  /** The systemd version that introduced each setting, for settings newer than version 240. */
  const SINCE: Readonly<Record<string, number>> = {
    ProtectHostname: 242,
    RestrictSUIDSGID: 242,
    ProtectKernelLogs: 244,
    ProtectClock: 245,
    ProtectProc: 247,
    ProcSubset: 247,
    LoadCredential: 247,
  };
  const EARLIER = `Description Documentation Wants After StartLimitIntervalSec Type NotifyAccess ExecStart ExecReload
    Restart RestartSec RestartPreventExitStatus TimeoutStopSec TimeoutStartSec User Group StateDirectory
    StateDirectoryMode ConfigurationDirectory ConfigurationDirectoryMode UMask LimitNOFILE CapabilityBoundingSet
    NoNewPrivileges ProtectSystem ReadWritePaths ProtectHome PrivateTmp PrivateDevices PrivateUsers ProtectControlGroups
    ProtectKernelModules ProtectKernelTunables RemoveIPC RestrictAddressFamilies RestrictNamespaces RestrictRealtime
    LockPersonality SystemCallArchitectures SystemCallFilter SystemCallErrorNumber WantedBy`.split(/\s+/);

  it("uses only settings and system call groups that systemd 247 supports", () => {
    for (const [, name = ""] of unit.matchAll(/^#?([A-Z]\w+)=/gm))
      expect(EARLIER.includes(name) ? 0 : SINCE[name], name).toBeLessThanOrEqual(247);
    for (const word of setting("SystemCallFilter").join(" ").split(" "))
      if (word.includes("@")) expect(["@system-service", "~@privileged", "@resources"]).toContain(word);
  });

  // Before systemd 252, commands that run before `ExecStart=` receive no credentials. `RestartPreventExitStatus=` does
  // not apply to such commands in any version.
  it("the unit runs no other command before the node starts", () => {
    expect(unit).not.toMatch(/^Exec(StartPre|Condition)=/m);
  });

  it("the man page that the unit references is on the man path after the documented installation", async () => {
    expect(setting("Documentation")).toEqual(["man:concordat(1)"]);
    const page = await readFile(new URL("../../../../docs/guides/deployment.md", import.meta.url), "utf8");
    const [, manual = ""] =
      /^ *install .*\/man\/man1 \/opt\/concordat\/node_modules\/concordat\/(.*)$/m.exec(page) ?? [];
    const root = new URL("../../../../", import.meta.url);
    expect(await readFile(new URL(manual, root), "utf8")).toMatch(/^\.TH concordat 1/im);
    const { files } = JSON.parse(await readFile(new URL("package.json", root), "utf8"));
    expect(files.some((folder: string) => manual.startsWith(`${folder}/`))).toBe(true);
  });

  it.each([
    ["a misspelt key", (node: TestNode) => node.editConfig((text) => `db_pth = "x"\n${text}`)],
    [
      "a key file that everybody can read",
      async (node: TestNode) => {
        await writeFile(join(node.directory, "tls.key"), "", { mode: 0o644 });
        const api = '[api]\ntls_cert = "tls.crt"\ntls_key = "tls.key"\n';
        await node.editConfig((text) => `bindaddress = "0.0.0.0:1"\n${text}\n${api}`);
      },
    ],
  ])("systemd does not restart the service after a failure caused by %s", async (_, spoil) => {
    const node = await createNode();
    await spoil(node);
    const { exitCode } = await runUnit("ExecStart", node);
    expect(setting("RestartPreventExitStatus")[0]?.split(" ")).toContain(String(exitCode));
  });

  it("systemd restarts the service if its port is in use", async () => {
    const node = await createNode();
    const other = await createNode();
    await other.start();
    await node.editConfig((text) => text.replaceAll(`:${node.port}`, `:${other.port}`));
    const { exitCode } = await runUnit("ExecStart", node);
    expect([0, ...(setting("RestartPreventExitStatus")[0]?.split(" ").map(Number) ?? [])]).not.toContain(exitCode);
  });

  it("the unit's reload command fails if the node rejects the configuration", async () => {
    const node = await createNode();
    await node.start();
    expect((await runUnit("ExecReload", node)).exitCode).toBe(0);
    await node.editConfig((text) => `${text}\n[attributes.name]\nmerge = "nonsense"\n`);
    expect((await runUnit("ExecReload", node)).exitCode).toBe(78);
  });
});

describe.runIf(has("systemd-analyze"))("the unit under systemd-analyze", () => {
  it("the unit is valid and sandboxes the node", async () => {
    const program = join(cwd, "concordat");
    await writeFile(program, "#!/bin/sh\n", { mode: 0o755 });
    const file = join(cwd, "concordat.service");
    await writeFile(file, unit.replaceAll("/usr/local/bin/concordat", program));
    const { stdout, stderr } = await run("systemd-analyze", ["verify", "--man=no", file]);
    expect(stdout + stderr).not.toContain(file);
    // The exposure score ranges from 0 (most restricted) to 100.
    await run("systemd-analyze", ["security", "--offline=yes", "--threshold=25", file]);
  });

  it.runIf(has("python3"))("the unit allows every system call and address family that the node needs", async () => {
    const node = await createNode();
    const partner = await createNode();
    const port = await freePort();
    await node.addPartner(partner, { automaticRefresh: true });
    await partner.addPartner(node);
    await node.editConfig((text) => `bindaddress = "127.0.0.1:${port}"\n${text}`);
    node.launcher = await unitFilterLauncher(unit);
    await Promise.all([node.start(), partner.start()]);
    await node.linkIs(partner, "in-sync");
    await node.put({ title: "kept" });
    expect(await node.run("reload", "--dry-run")).toMatchObject({ exitCode: 0 });
    await node.reload();
    await converge(node, partner);
    expect(await node.stop()).toBe(0);
  });
});

it("the container image installs the packed packages and runs the concordat command", async () => {
  const containerfile = await readFile(join(PACKAGING, "Containerfile"), "utf8");
  const { bin } = JSON.parse(await readFile(new URL("../../package.json", import.meta.url), "utf8"));
  expect(Object.keys(bin)).toEqual(["concordat"]);
  expect(containerfile).toContain("/node_modules/.bin/concordat");
  expect(containerfile).toMatch(/^USER node$/m);
  // In its default format, Podman drops the health check and only prints a warning.
  expect(containerfile).toMatch(/^HEALTHCHECK /m);
  expect(containerfile.match(/podman build .*/g)).toEqual([expect.stringContaining("--format docker")]);
});

it("the container is healthy while its node responds, even if a partner is unreachable", async () => {
  const containerfile = await readFile(join(PACKAGING, "Containerfile"), "utf8");
  const [, check = ""] = /^HEALTHCHECK .*? CMD (.*)$/m.exec(containerfile) ?? [];
  const node = await createNode();
  const partner = await createNode();
  const line = check.replace("/data/server.toml", join(node.directory, "server.toml"));
  expect(line).not.toBe(check);
  const script = `concordat() { "${process.execPath}" "${CLI}" "$@"; }\n${line}`;
  const exitCode = (): Promise<number> =>
    run("sh", ["-c", script], { env: cleanEnvironment() }).then(
      () => 0,
      ({ code }) => code,
    );
  expect(await exitCode()).toBe(1);
  await node.start();
  expect(await exitCode()).toBe(0);
  await node.addPartner(partner);
  await node.reload();
  await node.linkIs(partner, "unreachable");
  expect((await node.run("status")).exitCode).toBe(6);
  expect(await exitCode()).toBe(0);
});
