import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { createReadStream } from "node:fs";
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { hostname, tmpdir } from "node:os";
import { join } from "node:path";
import { readBackupHeader } from "@concordat/replica";
import { expect, it, onTestFinished } from "vitest";
import { advanceClock } from "../testing/clock-shift.js";
import { eventually } from "../testing/eventually.js";
import { TestNode } from "../testing/node.js";
import { createNode, createPair } from "../testing/nodes.js";

it("a node makes scheduled backups, keeps the newest ones, and can be restored from them", async () => {
  const node = await createNode();
  await node.start();
  const uuid = await node.put({ title: "precious" });
  const directory = join(node.directory, "backups");
  const made = async () => (await readdir(directory).catch(() => [])).filter((name) => !name.startsWith("."));
  await node.editConfig((text) => `${text}\n[backup]\nevery = "1h"\nkeep = 2\n`);
  await node.reload();
  const [first] = await eventually(made, (names) => names.length === 1);
  for (const count of [2, 2]) {
    const before = (await made()).at(-1);
    advanceClock(3_601_000);
    await node.reload();
    await eventually(made, (names) => names.length === count && names.sort().at(-1) !== before);
  }
  expect(await made()).not.toContain(first);
  const { backups } = await node.status();
  expect(backups).toMatchObject({ directory, everySeconds: 3_600 });
  expect((await made()).sort().at(-1)).toContain(backups?.lastAt.replaceAll(":", "-"));
  await node.remove(uuid);
  const newest = join(directory, (await made()).sort().at(-1) ?? "");
  expect(await node.run("restore", newest, "--discard-local-changes")).toMatchObject({ exitCode: 0 });
  expect(await node.has(uuid)).toBe(true);
  await rm(directory, { recursive: true });
});

it("nodes with different databases can share a backup directory, and each keeps its own backups", async () => {
  const nodes = await createPair();
  const directory = await mkdtemp(join(tmpdir(), "concordat's backups "));
  onTestFinished(() => rm(directory, { recursive: true }));
  const made = async () => (await readdir(directory)).filter((name) => !name.startsWith(".")).sort();
  for (const node of nodes)
    await node.editConfig((text) => `${text}\n[backup]\nkeep = 1\ndirectory = ${JSON.stringify(directory)}\n`);
  for (const node of nodes) await node.start();
  const first = await eventually(made, ({ length }) => length === 2);
  advanceClock(86_401_000);
  for (const node of nodes) await node.reload();
  await eventually(made, (names) => names.length === 2 && names.every((name) => !first.includes(name)));
  const domains = await Promise.all((await made()).map((name) => headerOf(join(directory, name))));
  expect(new Set(domains.map(({ origin }) => origin))).toEqual(new Set(nodes.map(({ origin }) => origin)));
});

it("the next backup removes the partial file of a killed backup, but keeps the files of other databases", async () => {
  const [node, other] = await createPair();
  await Promise.all([node.start(), other.start()]);
  const directory = join(node.directory, "backups");
  await mkdir(directory);
  const { pid: gone } = spawnSync("true");
  const mark = createHash("sha256").update(hostname()).digest("hex").slice(0, 4) + gone.toString(16).padStart(6, "0");
  for (const [index, from] of [node, other].entries()) {
    const whole = join(node.directory, `whole-${index}`);
    expect(await from.run("backup", whole)).toMatchObject({ exitCode: 0 });
    const cut = (await readFile(whole)).subarray(0, 1_000);
    await writeFile(join(directory, `.concordat-2026-01-0${index}T00-00-00.000Z.backup.${mark}00`), cut);
  }
  await node.editConfig((text) => `${text}\n[backup]\n`);
  await node.reload();
  const names = await eventually(
    () => readdir(directory),
    (all) => all.length === 2 && all.some((name) => name.startsWith("concordat-")),
  );
  expect(names).toContainEqual(expect.stringMatching(/^\.concordat-2026-01-01/));
});

it("a replacement node inherits the backup schedule of the node that it replaces", async () => {
  const [a, b] = await createPair();
  await a.editConfig((text) => `${text}\n[backup]\nevery = "2h"\nkeep = 3\n`);
  await Promise.all([a.start(), b.start()]);
  const token = async (node: TestNode) => (await node.run("invite")).stdout.trim();
  expect(await b.run("join", await token(a))).toMatchObject({ exitCode: 0 });
  await eventually(
    () => readFile(join(b.directory, "data/backups.json"), "utf8").catch(() => ""),
    (text) => text.includes(a.origin),
  );
  await a.stop();
  const machine = await mkdtemp(join(tmpdir(), "concordat-test-"));
  const successor = TestNode.inDirectory(machine, a.port);
  onTestFinished(() => successor.destroy());
  const joined = await successor.run("join", await token(b), "--origin", a.origin);
  expect(joined).toMatchObject({
    exitCode: 0,
    stderr: expect.stringContaining("Continuing the replaced node's scheduled backups"),
  });
  expect(await successor.config()).toContain('[backup]\nevery = "2h"\nkeep = 3\n');
});

const headerOf = (path: string) => readBackupHeader(createReadStream(path));
