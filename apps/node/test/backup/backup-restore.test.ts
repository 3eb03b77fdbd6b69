import { chmod, chown, readdir, readFile, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, it } from "vitest";
import { startCommand } from "../testing/command.js";
import { eventually } from "../testing/eventually.js";
import { converge, type TestNode } from "../testing/node.js";
import { createNode, createPair } from "../testing/nodes.js";
import { WriteLoad } from "../testing/write-load.js";

const lines = (count: number, text: string): string =>
  Array.from({ length: count }, (_, index) => `{"attributes":{"title":"${text} ${index}"}}\n`).join("");

const load = async (node: TestNode, count: number, text = "entry"): Promise<void> => {
  expect((await node.runWith(lines(count, text), "import", "-", "--no-key")).exitCode).toBe(0);
};

const startedPair = async (entries: number): Promise<[TestNode, TestNode]> => {
  const [a, b] = await createPair();
  await a.addPartner(b);
  await b.addPartner(a);
  await Promise.all([a.start(), b.start()]);
  await load(a, entries);
  expect((await b.run("refresh-replication-consumer", "--discard-local-changes")).exitCode).toBe(0);
  await eventually(
    () => Promise.all([a.digest(), b.digest()]),
    ([left, right]) => left === right,
  );
  return [a, b];
};

const databases = async (node: TestNode): Promise<string[]> =>
  (await readdir(join(node.directory, "data"))).filter((name) => name.endsWith(".mdb")).sort();

const ENTRIES = 1_000;

describe("concordat restore", () => {
  it.skipIf(process.getuid?.() !== 0)("preserves file ownership when root runs a restore", async () => {
    const node = await createNode();
    await node.start();
    await load(node, 1);
    const backup = join(node.directory, "night.concordat");
    expect(await node.run("backup", backup)).toMatchObject({ exitCode: 0 });
    await node.stop();
    const data = join(node.directory, "data");
    const files = async () => (await readdir(data, { recursive: true })).map((name) => join(data, name));
    for (const path of [data, ...(await files())]) await chown(path, 65_534, 65_534);
    await chmod(node.directory, 0o755);
    await chown(node.configFile, 65_534, 65_534);
    expect(await node.run("restore", backup, "--discard-local-changes")).toMatchObject({ exitCode: 0 });
    expect(await node.run("members", "rename", node.origin, "repl://localhost:1")).toMatchObject({ exitCode: 0 });
    for (const path of [node.configFile, ...(await files())]) expect((await stat(path)).uid, path).toBe(65_534);
  });

  it("restores under load without rejecting or losing any write", async () => {
    const [a, b] = await startedPair(ENTRIES);
    const writes = new WriteLoad(a);
    await eventually(
      () => writes.acknowledged.length,
      (count) => count > 20,
    );
    const file = join(a.directory, "a.backup");
    expect((await a.run("backup", file)).exitCode).toBe(0);
    await eventually(
      () => writes.acknowledged.length,
      (count) => count > 60,
    );
    const serverBefore = (await a.status()).serverUuid;
    const { kind, discarded } = await a.json<{ kind: string; discarded: number }>(
      "restore",
      file,
      "--discard-local-changes",
    );
    expect(kind).toBe("restored");
    expect(discarded).toBeGreaterThan(0);
    const seen = writes.acknowledged.length;
    await eventually(
      () => writes.acknowledged.length,
      (count) => count > seen + 20,
    );
    await writes.stop();
    expect(writes.refused).toEqual([]);
    expect((await a.status()).serverUuid).not.toBe(serverBefore);
    expect(await databases(a)).toHaveLength(2);

    await converge(a, b);
    const { path } = await a.daemon.logged("discarded_exported");
    const kept = await readFile(String(path), "utf8");
    const present = await a.export();
    for (const uuid of writes.acknowledged) expect(present.includes(uuid) || kept.includes(uuid), uuid).toBe(true);
  });

  it("restores a backup that was made under load, and then converges with the partner", async () => {
    const [a, b] = await startedPair(300);
    const writes = new WriteLoad(a);
    await eventually(
      () => writes.acknowledged.length,
      (count) => count > 20,
    );
    const file = join(a.directory, "a.backup");
    expect((await a.run("backup", file)).exitCode).toBe(0);
    await writes.stop();
    await b.put({ title: "later, on B" });
    await a.stop();
    const { exitCode, stderr } = await a.run("restore", file, "--discard-local-changes");
    expect({ exitCode, stderr }).toMatchObject({ exitCode: 0 });
    await a.start();
    await converge(a, b);
    expect(await a.export()).toContain("later, on B");
  });

  it("does not prompt without a terminal, and saves the replaced data whether or not the node is running", async () => {
    const node = await createNode();
    await node.start();
    await load(node, 10);
    const file = join(node.directory, "a.backup");
    expect((await node.run("backup", file)).exitCode).toBe(0);
    const before = await node.digest();
    const keptIn = async (): Promise<string> => {
      const names = await readdir(join(node.directory, "data"));
      const files = names.filter((name) => name.startsWith("discarded-"));
      return (await Promise.all(files.map((name) => readFile(join(node.directory, "data", name), "utf8")))).join("");
    };

    const late = await node.put({ title: "late" });
    expect(await node.json("restore", file)).toMatchObject({ kind: "restored", discarded: 1 });
    expect(await node.digest()).toBe(before);
    expect(await databases(node)).toHaveLength(2);
    await eventually(keptIn, (text) => text.includes(late));

    const later = await node.put({ title: "later" });
    await node.stop();
    const { exitCode, stderr } = await node.run("restore", file);
    expect(exitCode, stderr).toBe(0);
    expect(stderr).toContain("1 entry had changed since");
    expect(await keptIn()).toContain(later);
    await node.start();
    expect(await node.digest()).toBe(before);
  });

  it("rejects a truncated or modified backup without changing anything", async () => {
    const node = await createNode();
    await node.start();
    await load(node, ENTRIES);
    const file = join(node.directory, "a.backup");
    expect((await node.run("backup", file)).exitCode).toBe(0);
    const whole = await readFile(file);
    const before = [await node.digest(), await databases(node)];
    const flipped = Buffer.from(whole);
    flipped[whole.length >> 1] = (flipped[whole.length >> 1] as number) ^ 4;
    const damaged = [
      [flipped, "incomplete or damaged"],
      [whole.subarray(0, whole.length - 1), "incomplete or damaged"],
      [Buffer.from("something else"), "not a Concordat backup"],
    ] as const;
    const refuse = async (): Promise<void> => {
      for (const [bytes, cause] of damaged) {
        await writeFile(file, bytes);
        const { exitCode, stderr } = await node.run("restore", file, "--discard-local-changes");
        expect(exitCode).toBe(1);
        expect(stderr).toContain(cause);
      }
    };
    await refuse();
    expect([await node.digest(), await databases(node)]).toEqual(before);
    await node.stop();
    await refuse();
    await node.start();
    expect([await node.digest(), await databases(node)]).toEqual(before);
    expect((await node.run("restore", "not-there")).exitCode).toBe(2);
  });

  it("restores a backup into an empty directory", async () => {
    const [a, b] = await createPair();
    await a.start();
    await load(a, 100);
    const file = join(a.directory, "a.backup");
    expect((await a.run("backup", file)).exitCode).toBe(0);
    const digest = await a.digest();
    expect((await b.run("restore", file)).exitCode).toBe(0);
    await b.start();
    expect(await b.digest()).toBe(digest);
    expect((await b.status()).serverUuid).not.toBe((await a.status()).serverUuid);
    const { exitCode, stdout } = await b.run("verify");
    expect({ exitCode, stdout }).toMatchObject({ exitCode: 0 });
  });

  it("leaves either the old or the new database intact if a restore is killed at any point", async () => {
    const node = await createNode();
    await node.start();
    await load(node, ENTRIES);
    const file = join(node.directory, "a.backup");
    expect((await node.run("backup", file)).exitCode).toBe(0);
    // The count includes the history records of the import.
    const countChecked = async () => (await node.json<{ entriesChecked: number }>("verify")).entriesChecked;
    const restoredCount = await countChecked();
    await node.put({ title: "late" });
    await node.stop();

    const found = new Set<number>();
    for (let delayMs = 0; !found.has(restoredCount); delayMs = delayMs * 2 || 40) {
      const before = new Set(await databases(node));
      const command = startCommand(["restore", file, "--discard-local-changes"], node.directory);
      // Start the kill timer when the new database appears, and increase the delay in each round.
      const appeared = eventually(
        () => databases(node),
        (names) => names.some((name) => !before.has(name)),
      );
      await Promise.race([appeared, command.exited]);
      await sleep(delayMs);
      command.kill();
      await command.exited;
      found.add(await countChecked());
    }
    expect([...found].sort()).toEqual([restoredCount, restoredCount + 1]);
  });
});

describe("concordat backup", () => {
  it("writes the backup with mode 0600, and overwrites an existing file only with --force", async () => {
    const node = await createNode();
    await node.start();
    await load(node, 50);
    const file = join(node.directory, "a.backup");
    const { exitCode, stdout, stderr } = await node.run("backup", file);
    expect({ exitCode, stdout }).toEqual({ exitCode: 0, stdout: "" });
    expect(stderr).toMatch(/Backed up 50 entries \(.*\) to .*a\.backup, digest [0-9a-f]{64}/);
    expect((await stat(file)).mode & 0o777).toBe(0o600);

    await writeFile(file, "precious");
    const refused = await node.run("backup", file);
    expect(refused.exitCode).toBe(1);
    expect(refused.stderr).toContain("--force");
    expect(refused.stderr).toContain("docs/errors/README.md#file_exists");
    expect(await readFile(file, "utf8")).toBe("precious");
    expect(await node.json("backup", "--force", file)).toMatchObject({ file, totals: { liveEntries: 50 } });
    expect((await readdir(node.directory)).filter((name) => name.startsWith(".a.backup"))).toEqual([]);
  });

  it("writes a backup to stdout, and works while the daemon is stopped", async () => {
    const node = await createNode();
    await node.start();
    await load(node, 50);
    await node.stop();
    const { exitCode, stdout } = await node.run("backup", "-");
    expect(exitCode).toBe(0);
    expect(stdout.startsWith("concordat-backup\n")).toBe(true);
    expect(await node.json("backup", "stopped.backup")).toMatchObject({ totals: { liveEntries: 50 } });
  });

  it("reports a missing database and an invalid backup path", async () => {
    const node = await createNode();
    const nothing = await node.run("backup", "x.backup");
    expect(nothing.exitCode).toBe(1);
    expect(nothing.stderr).toContain("no database");
    await node.start();
    const nowhere = await node.run("backup", "no/such/place.backup");
    expect(nowhere.exitCode).toBe(1);
    expect(nowhere.stderr).toContain("ENOENT");
    expect((await readdir(node.directory)).filter((name) => name.includes("backup"))).toEqual([]);
  });
});
