import { readdir, readFile, rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { beforeEach, describe, expect, it } from "vitest";
import type { TestNode } from "../testing/node.js";
import { createNode } from "../testing/nodes.js";

const LATER = "in a way that older versions do not read";

let node: TestNode;
let data: string;
let current: string;
let backup: string;

/** Sets up a stopped node that has made one write since its backup. */
beforeEach(async () => {
  node = await createNode();
  [data, backup] = [join(node.directory, "data"), join(node.directory, "a.backup")];
  current = join(data, "CURRENT");
  await node.start();
  await node.put({ title: "first" });
  expect((await node.run("backup", backup)).exitCode).toBe(0);
  await node.put({ title: "since the backup" });
  await node.stop();
});

const findings = async (): Promise<{ readonly code: string; readonly message: string }[]> =>
  JSON.parse((await node.run("doctor", "--json")).stdout).findings;

const isOnDisk = async (text: string): Promise<boolean> => {
  const files = (await readdir(data)).filter((name) => name.endsWith(".mdb"));
  return (await Promise.all(files.map((name) => readFile(join(data, name))))).some((bytes) => bytes.includes(text));
};

describe("a database written by a newer version", () => {
  beforeEach(async () => {
    const [name] = (await readFile(current, "utf8")).split("\n");
    await writeFile(current, `${name}\n${LATER}\n`);
  });

  it("the node and doctor report that a database is from a newer version, rather than that it is corrupt", async () => {
    await expect(node.start()).rejects.toThrow("written by a newer version");
    const found = await findings();
    expect(found.map(({ code }) => code)).toContain("database-newer");
    expect(found.map(({ code }) => code)).not.toContain("database-damaged");
  });

  it("repeated restores preserve a newer version's database, and print how to switch back to it", async () => {
    const { exitCode, stderr } = await node.run("restore", backup);
    expect(exitCode, stderr).toBe(0);
    const aside = /move (\S+\.set-aside) to/.exec(stderr)?.[1] ?? "";
    expect((await node.run("restore", backup)).exitCode).toBe(0);
    expect((await node.run("restore", backup)).exitCode).toBe(0);
    expect(await isOnDisk("since the backup")).toBe(true);
    await node.start();
    expect(await node.export()).not.toContain("since the backup");
    await node.stop();
    await rename(aside, current);
    // Check the pointer file that the newer version will read.
    const returned = await readFile(current, "utf8");
    expect(returned).toContain(LATER);
    await writeFile(current, returned.replace(`${LATER}\n`, ""));
    await node.start();
    expect(await node.export()).toContain("since the backup");
  });
});

describe("a data directory with a corrupt CURRENT file", () => {
  it("refuses to start if CURRENT is corrupt, lists the existing databases, and preserves them during a restore", async () => {
    const [name = ""] = (await readFile(current, "utf8")).split("\n");
    await writeFile(current, name.slice(0, -2));
    await expect(node.start()).rejects.toThrow(`available: ${name}`);
    for (const _ of [1, 2, 3]) expect((await node.run("restore", backup)).exitCode).toBe(0);
    expect(await isOnDisk("since the backup")).toBe(true);
    await rename(join(data, `${name}.set-aside`), current);
    await node.start();
    expect(await node.export()).toContain("since the backup");
  });
});

describe("a data directory without a CURRENT file", () => {
  it("starts without a CURRENT file if only one database contains data", async () => {
    await rm(current);
    await node.start();
    expect(await node.export()).toContain("since the backup");
  });

  it("refuses to start if CURRENT is missing and several databases contain data, and deletes none of them", async () => {
    expect((await node.run("restore", backup)).exitCode).toBe(0);
    const [name] = (await readFile(current, "utf8")).split("\n");
    await rm(current);
    await expect(node.start()).rejects.toThrow();
    expect((await node.run("restore", backup)).exitCode).toBe(1);
    const found = (await findings()).find(({ code }) => code === "database-current-unknown");
    expect(found?.message).toContain(`${name} (entries: 1)`);
    expect(await isOnDisk("since the backup")).toBe(true);
    await writeFile(current, `${name}\n`);
    await node.start();
    expect(await node.export()).not.toContain("since the backup");
  });
});
