import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { CLI, runCommand, runProcess } from "../testing/command.js";
import { createNode } from "../testing/nodes.js";

const { version } = JSON.parse(await readFile(new URL("../../package.json", import.meta.url), "utf8"));

const COMMANDS = [
  "init",
  "server",
  "configtest",
  "show-replication-certificate",
  "show-replication-certificate-metadata",
  "refresh-replication-consumer",
  "status",
  "doctor",
  "reload",
  "entry",
  "import",
  "export",
  "verify",
  "digest",
];

let cwd = "";

beforeAll(async () => {
  cwd = await mkdtemp(join(tmpdir(), "concordat-test-"));
});

afterAll(() => rm(cwd, { recursive: true, force: true }));

describe("the command line", () => {
  it.each([
    [runCommand, new RegExp(`^${version}\n$`)],
    // The installed command also prints the commit hash.
    [runProcess, new RegExp(`^${version}\\+[0-9a-f]{8}\n$`)],
  ])("prints the version", async (run, printed) => {
    expect(await run(["--version"], { cwd })).toEqual({
      exitCode: 0,
      stdout: expect.stringMatching(printed),
      stderr: "",
    });
  });

  it("exits quietly when its stdout is closed", async () => {
    const child = spawn(process.execPath, [CLI, "--help"], { cwd, stdio: ["ignore", "pipe", "pipe"] });
    child.stdout.destroy();
    const [stderr, [exitCode]] = await Promise.all([text(child.stderr), once(child, "close")]);
    expect({ exitCode, stderr }).toEqual({ exitCode: 0, stderr: "" });
  });

  it("passes the command's exit code to the shell when run as a process", async () => {
    expect((await runProcess(["stauts"], { cwd })).exitCode).toBe(2);
    expect((await runProcess(["status"], { cwd })).exitCode).toBe(78);
  });

  it("lists the commands and the exit codes in --help", async () => {
    const { exitCode, stdout } = await runCommand(["--help"], { cwd });
    expect(exitCode).toBe(0);
    for (const command of COMMANDS) expect(stdout).toContain(`\n  ${command} `);
    expect(stdout).toContain("78 bad configuration");
  });

  it.each(COMMANDS)("shows an example in the help for %s", async (command) => {
    const { exitCode, stdout } = await runCommand([command, "--help"], { cwd });
    expect(exitCode).toBe(0);
    expect(stdout).toContain(`Example:\n  concordat ${command}`);
  });

  it("suggests the closest match for an unknown command, and exits with 2", async () => {
    const { exitCode, stdout, stderr } = await runCommand(["stauts"], { cwd });
    expect(exitCode).toBe(2);
    expect(stdout).toBe("");
    expect(stderr).toContain("Did you mean status?");
  });

  it.each([[[]], [["entry"]], [["status", "--wach"]], [["import"]], [["init"]], [["entry", "get"]]])(
    "exits with 2 for the invalid arguments %j",
    async (args) => {
      const { exitCode, stdout } = await runCommand(args, { cwd });
      expect({ exitCode, stdout }).toEqual({ exitCode: 2, stdout: "" });
    },
  );

  it.each(["import", "members areas"])("points to the help for %s when an argument is missing", async (command) => {
    const { stderr } = await runCommand(command.split(" "), { cwd });
    expect(stderr).toContain(`Run \`concordat ${command} --help\``);
  });

  it("exits with 78 if there is no configuration file, and explains how to create one", async () => {
    const { exitCode, stderr } = await runCommand(["status"], { cwd });
    expect(exitCode).toBe(78);
    expect(stderr).toBe(
      "concordat: The configuration file server.toml does not exist.\n  Specify the file with --config or CONCORDAT_CONFIG, or create one: concordat init --origin repl://host:port\n",
    );
  });

  it("prints an error as one line of JSON with --json", async () => {
    const { exitCode, stdout, stderr } = await runCommand(["digest", "--json", "-c", "absent.toml"], { cwd });
    expect({ exitCode, stdout }).toEqual({ exitCode: 78, stdout: "" });
    expect(JSON.parse(stderr)).toMatchObject({
      error: { code: "configuration_unreadable", message: expect.stringContaining("absent.toml") },
    });
  });

  it("reads the configuration file specified by CONCORDAT_CONFIG", async () => {
    const node = await createNode();
    const environment = { CONCORDAT_CONFIG: node.configFile };
    const { exitCode, stdout } = await runCommand(["configtest"], { cwd, environment });
    expect({ exitCode, stdout }).toEqual({ exitCode: 0, stdout: `${node.configFile} is valid\n` });
  });

  it("ignores an empty CONCORDAT_CONFIG", async () => {
    const { directory } = await createNode();
    const { stdout } = await runCommand(["configtest"], { cwd: directory, environment: { CONCORDAT_CONFIG: "" } });
    expect(stdout).toBe("server.toml is valid\n");
  });

  it("exits with 78 for an invalid configuration file, and lists all errors with their positions", async () => {
    const file = join(cwd, "wrong.toml");
    await writeFile(file, 'db_pth = "./data"\nlog_level = "loud"\n');
    for (const command of ["configtest", "server", "status"]) {
      const { exitCode, stdout, stderr } = await runCommand([command, "-c", "wrong.toml"], { cwd });
      expect({ exitCode, stdout }).toEqual({ exitCode: 78, stdout: "" });
      expect(stderr).toContain("wrong.toml:1:1: ");
      expect(stderr).toContain("wrong.toml:2:13: ");
      expect(stderr).toContain("db_path");
      expect(stderr).not.toContain("    at ");
    }
  });

  it("reports configuration errors as JSON with --json", async () => {
    await writeFile(join(cwd, "wrong.json.toml"), 'db_pth = "./data"\n');
    const { exitCode, stdout } = await runCommand(["configtest", "--json", "-c", "wrong.json.toml"], { cwd });
    expect(exitCode).toBe(78);
    expect(JSON.parse(stdout)).toMatchObject({ ok: false, issues: [{ code: "unknown_key", line: 1, column: 1 }] });
  });

  it.each([
    ["status"],
    ["reload"],
    ["digest"],
    ["refresh-replication-consumer"],
    ["entry", "list"],
    ["entry", "put", "{}"],
  ])("%s %s exits with 3 and explains how to start the daemon", async (...args) => {
    const node = await createNode();
    const { exitCode, stdout, stderr } = await node.run(...args.filter(Boolean));
    expect({ exitCode, stdout }).toEqual({ exitCode: 3, stdout: "" });
    expect(stderr).toContain("The daemon is not running");
    expect(stderr).toContain("run: concordat server -c server.toml");
  });
});
