// The service's user owns a node's directory, and has filled it with links to a second node that belongs to root. Root
// then runs each command. Root's node must stay as it is, and nothing of it may reach the user's files or the output.
import { createHash } from "node:crypto";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { allCommands, commandTree, createProgram } from "@concordat/cli/testing";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { TestNode } from "../testing/node.js";
import { createNode } from "../testing/nodes.js";
import { chownTree, listTree, runBriefly, SERVICE_USER } from "../testing/service-user.js";

const SECRET = "only-for-root";

/** The commands that open files themselves. All others only talk to the admin socket. */
const FILE_COMMANDS = [
  "init --origin repl://localhost:8444 -c second.toml",
  "join --token-file ../token",
  "server",
  "status",
  "doctor",
  "configtest",
  "ui data --port 0 --no-open",
  "token create reader --scope read",
  "token list",
  "token revoke first",
  "members rename ORIGIN repl://localhost:8445",
  "import linked.json --dry-run",
  "export",
  "export --salvage",
  "export -c data",
  "unsent",
  "digest",
  "backup own.backup --with-identity",
  "backup linked/new.backup",
  "restore ../node.backup --with-identity",
  "restore linked/root.backup",
  "compact",
  "verify",
  "show-replication-certificate",
  "show-replication-certificate-metadata",
  "renew-replication-certificate",
];

let base: string;
let template: TestNode;
let ofRoot: TestNode;
let secrets: string[];
let entryOfRoot: string;

const inHome = (name = ""): string => join(base, "home", name);
const inRoot = (name = ""): string => join(ofRoot.directory, name);

const link = (name: string, target: string): void => {
  fs.rmSync(inHome(name), { recursive: true, force: true });
  fs.symlinkSync(inRoot(target), inHome(name));
};

const linkTemporaryFiles = (): void => {
  for (const name of fs.readdirSync(inHome("data"))) link(`data/${name}.tmp`, "private.json");
  for (const name of ["data/ui.json", ".server.toml.running", "server.toml.member.tmp"]) link(name, "private.json");
  for (const name of ["tokens", "imports", "invitations", "backups"]) link(`data/${name}`, "data/tokens");
};

const redirectDbPath = (): void => {
  const text = fs.readFileSync(inHome("server.toml"), "utf8");
  fs.writeFileSync(inHome("server.toml"), text.replace(/^db_path = .*/m, `db_path = "${inRoot("data")}"`));
};

/** Replaces the node's directory with a fresh copy, in which the user has made the given changes. */
const prepareHome = (change: () => void): void => {
  fs.rmSync(inHome(), { recursive: true, force: true });
  fs.cpSync(template.directory, inHome(), { recursive: true });
  link("linked", "");
  link("linked.json", "private.json");
  change();
  chownTree(inHome());
};

const readContent = (path: string): Buffer => (fs.lstatSync(path).isFile() ? fs.readFileSync(path) : Buffer.alloc(0));

const describeTree = (directory: string) =>
  listTree(directory).map((path) => {
    const { uid, gid, mode, ctimeMs } = fs.lstatSync(path);
    return { path, uid, gid, mode, ctimeMs, hash: createHash("sha1").update(readContent(path)).digest("hex") };
  });

const runAndCheck = async (line: string): Promise<number | null> => {
  const { exitCode, stdout, stderr } = await runBriefly(line.replace("ORIGIN", template.origin).split(" "), inHome());
  const files = listTree(inHome());
  const exposed = [stdout, stderr, ...files.map(readContent)];
  expect(
    secrets.filter((secret) => exposed.some((text) => text.includes(secret))),
    line,
  ).toEqual([]);
  expect(
    files.filter((path) => fs.lstatSync(path).uid !== SERVICE_USER),
    line,
  ).toEqual([]);
  expect(stderr, line).not.toMatch(/^error: |Unexpected error/m);
  return exitCode;
};

describe.runIf(process.getuid?.() === 0)("a command that starts as root", { timeout: 300_000 }, () => {
  beforeAll(async () => {
    base = fs.mkdtempSync(join(tmpdir(), "concordat-links-"));
    fs.chmodSync(base, 0o755);
    [template, ofRoot] = [await createNode(), await createNode()];
    await template.start();
    await template.put({ title: "ordinary" });
    await template.json("token", "create", "first", "--scope", "read");
    await template.json("backup", join(base, "node.backup"), "--with-identity");
    await template.stop();
    await ofRoot.editConfig((text) => `# ${SECRET}\n${text}`);
    await ofRoot.start();
    entryOfRoot = await ofRoot.put({ title: SECRET });
    for (const name of ["first", SECRET]) await ofRoot.json("token", "create", name, "--scope", "read");
    await ofRoot.json("backup", "root.backup");
    fs.writeFileSync(join(base, "token"), (await ofRoot.json<{ token: string }>("invite")).token);
    await ofRoot.stop();
    fs.writeFileSync(inRoot("private.json"), JSON.stringify({ [SECRET]: SECRET }));
    const [, key = ""] = /PRIVATE KEY-+\n(.*)/.exec(fs.readFileSync(inRoot("data/identity.pem"), "utf8")) ?? [];
    secrets = [SECRET, key];
    // A command that kept root's group would also get in.
    for (const path of listTree(inRoot())) fs.chmodSync(path, fs.statSync(path).isFile() ? 0o600 : 0o770);
    fs.chmodSync(inRoot("private.json"), 0o660);
  });
  afterAll(() => fs.rmSync(base, { recursive: true, force: true }));

  it.for<[string, () => void]>([
    ["temporary files and folders are links", linkTemporaryFiles],
    [
      "every file of the database is a link",
      () => {
        for (const name of fs.readdirSync(inRoot("data"))) link(`data/${name}`, `data/${name}`);
      },
    ],
    [
      "server.toml and the data directory are links",
      () => {
        for (const name of ["server.toml", "data"]) link(name, name);
      },
    ],
    ["db_path names a directory of root", redirectDbPath],
  ])("neither changes nor reveals root's files if %s", async ([, change]) => {
    const before = describeTree(inRoot());
    for (const line of FILE_COMMANDS) {
      prepareHome(change);
      await runAndCheck(line);
      expect(describeTree(inRoot()), line).toEqual(before);
    }
  });

  it("does not reach root's running node through db_path, whichever command it is", async () => {
    ofRoot.isProcess = true;
    await ofRoot.start();
    const digest = await ofRoot.digest();
    prepareHome(redirectDbPath);
    const samples: Readonly<Record<string, string>> = {
      "<uuid>": entryOfRoot,
      "<file>": "linked.json",
      "<repl://host:port>": ofRoot.origin,
    };
    const commands = allCommands(commandTree(await createProgram({ uiDirectory: "" })));
    for (const { path, options, subcommands, arguments: values } of commands) {
      const name = path.join(" ");
      if (!options.some(({ names }) => names.includes("--config"))) continue;
      if (subcommands.length === 0 && FILE_COMMANDS.some((line) => `${line} `.startsWith(`${name} `))) continue;
      const required = values.filter(({ term }) => term.startsWith("<")).map(({ term }) => samples[term] ?? "index");
      if (name === "members set") required.push("shop", "--expect-every", "1d");
      expect(await runAndCheck([name, ...required].join(" ")), name).not.toBe(0);
    }
    expect(await ofRoot.digest()).toBe(digest);
  });
});
