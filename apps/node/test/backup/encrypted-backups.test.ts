import { execFileSync } from "node:child_process";
import { readdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { BackupsAnswer } from "@concordat/daemon";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { expect, it } from "vitest";
import { createKey, createKeyOfType } from "../testing/age-key.js";
import { addFormerWriters } from "../testing/former-writers.js";
import { createNode } from "../testing/nodes.js";

/** Starts a node whose backup spans several of age's 64 KiB chunks. */
const startNode = async () => {
  const node = await createNode();
  await node.start();
  const uuid = await node.put({ name: "Erika Mustermann", padding: "x".repeat(200_000) });
  const [key, otherKey] = [createKey(node, "key"), createKey(node, "other-key")];
  return { node, uuid, key, otherKey, at: (name: string): string => join(node.directory, name) };
};

it("age and Concordat read each other's files", async () => {
  const { at, key, node, otherKey, uuid } = await startNode();
  await node.json("backup", at("ours.age"), "--recipient", key.recipient, "--recipient", otherKey.recipient);
  expect((await readFile(at("ours.age"))).includes("Erika")).toBe(false);
  execFileSync("age", ["-d", "-i", otherKey.file, "-o", at("plain"), at("ours.age")]);
  execFileSync("age", ["-r", key.recipient, "-o", at("theirs.age"), at("plain")]);
  for (const name of ["ours.age", "theirs.age"]) {
    await node.remove(uuid);
    await node.json("restore", at(name), "--key-file", key.file);
    expect(await node.has(uuid)).toBe(true);
  }
});

it("a wrong key or a damaged file leaves the database untouched, and leaves no decrypted copy", async () => {
  const { at, key, node, otherKey } = await startNode();
  await node.json("backup", at("whole"), "--recipient", key.recipient);
  await node.json("backup", at("plain"));
  await node.put({ name: "later" });
  const state = async () => [await node.export(), await readdir(at("data"))];
  const before = await state();
  const whole = await readFile(at("whole"));
  const firstChunkEnd = whole.indexOf("\n", whole.indexOf("\n---") + 1) + 1 + 16 + 65_552;
  const damaged = [-1, firstChunkEnd, 60].map((end) => whole.subarray(0, end));
  const flipped = whole.map((byte, index) => (index === 100_000 ? byte ^ 1 : byte));
  const expectRejected = async (hint: string, ...args: string[]): Promise<void> => {
    const { exitCode, stderr } = await node.run("restore", ...args);
    expect([exitCode === 0, stderr]).toEqual([false, expect.stringContaining(hint)]);
  };
  for (const bytes of [...damaged, flipped]) {
    await writeFile(at("damaged"), bytes);
    await expectRejected("damaged or truncated", at("damaged"), "--key-file", key.file);
  }
  await expectRejected("not encrypted for", at("whole"), "--key-file", otherKey.file);
  await expectRejected("--key-file", at("whole"));
  await expectRejected("AGE-SECRET-KEY", at("whole"), "--key-file", at("plain"));
  await expectRejected("not encrypted", at("plain"), "--key-file", key.file);
  expect(await state()).toEqual(before);
});

it("scheduled backups are encrypted and rotated, and can rebuild the node", async () => {
  const { at, key, node, uuid } = await startNode();
  const backUp = () => node.ask<BackupsAnswer>("POST", "/v1/admin/backups");
  await node.editConfig((text) => `${text}\n[backup]\nkeep = 2\nwith_identity = true\n`);
  await node.reload();
  await backUp();
  await node.editConfig((text) => `${text}recipients = ["${key.recipient}"]\n`);
  await node.reload();
  await backUp();
  await node.restart();
  await backUp();
  const { files } = await backUp();
  const names = files.map(({ name }) => name);
  expect(names).toEqual([expect.stringMatching(/\.backup\.age$/), expect.stringMatching(/\.backup\.age$/)]);
  const all = await readdir(at("backups"));
  expect(all.sort()).toEqual(names.flatMap((name) => [name, `${name}.meta`]).sort());
  for (const name of all) expect(await readFile(at(`backups/${name}`), "latin1")).not.toMatch(/Erika|PRIVATE KEY/);
  expect(JSON.stringify(await node.run("compact"))).toContain("2 backups");

  await node.remove(uuid);
  await node.stop();
  await node.json("backup", at("manual"));
  await node.json("backup", at("plain"), "--no-encrypt");
  expect(await readFile(at("manual"), "latin1")).toMatch(/^age-encryption/);
  expect(await readFile(at("plain"), "latin1")).toMatch(/^concordat-backup/);
  await node.json("restore", at(`backups/${names[0]}`), "--key-file", key.file, "--with-identity");
  await node.start();
  expect(await node.has(uuid)).toBe(true);
});

it("encrypted backups are rotated even if the version vector is too large for their headers", async () => {
  const { at, key, node } = await startNode();
  const { servers } = await node.status();
  await node.stop();
  await addFormerWriters(lmdbStorage(at("data")), servers, 100_001);
  await node.editConfig((text) => `${text}\n[backup]\nkeep = 1\nrecipients = ["${key.recipient}"]\n`);
  await node.start();
  await node.daemon.logged("backup_made");
  expect((await node.ask<BackupsAnswer>("POST", "/v1/admin/backups")).files).toHaveLength(1);
});

it("an empty list of recipients and a mistyped recipient are rejected", async () => {
  const { at, key, node } = await startNode();
  const mistyped = key.recipient.slice(0, -1) + (key.recipient.endsWith("q") ? "p" : "q");
  expect((await node.run("backup", at("file"), "--recipient", mistyped)).stderr).toContain("age public key");
  const config = await node.config();
  for (const list of ["[]", `["${mistyped}"]`]) {
    await node.editConfig(() => `${config}\n[backup]\nrecipients = ${list}\n`);
    const result = await node.run("reload");
    expect([result.exitCode === 0, JSON.stringify(result)]).toEqual([false, expect.stringContaining("age public key")]);
  }
});

it("a post-quantum key encrypts scheduled and manual backups, and restores them", async () => {
  const { at, node, uuid } = await startNode();
  const key = await createKeyOfType(node, "post-quantum");
  await node.editConfig((text) => `${text}\n[backup]\nrecipients = ["${key.recipient}"]\n`);
  await node.reload();
  const { files } = await node.ask<BackupsAnswer>("POST", "/v1/admin/backups");
  const { stderr } = await node.run("backup", at("manual"), "--recipient", key.recipient);
  expect(stderr).toMatch(/^Encrypted for age1pq1\S{20,60}$/m);
  for (const name of [`backups/${files[0]?.name}`, "manual"]) {
    expect(await readFile(at(name), "latin1")).toMatch(/^age-encryption.*\n-> mlkem768x25519 /);
    await node.remove(uuid);
    await node.json("restore", at(name), "--key-file", key.file);
    expect(await node.has(uuid)).toBe(true);
  }
});

it("a classic key cannot be combined with a post-quantum key", async () => {
  const { at, node } = await startNode();
  const keys = await Promise.all([createKeyOfType(node, "classic"), createKeyOfType(node, "post-quantum")]);
  expect(
    await node.run("backup", at("file"), ...keys.flatMap(({ recipient }) => ["--recipient", recipient])),
  ).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining("Recipient 2 is a post-quantum key, which cannot be combined with a classic key."),
  });
});

it("a backup uses the recipients of the last reload, and fails if the file makes them uncertain", async () => {
  const { at, key, node, otherKey } = await startNode();
  const original = await node.config();
  const edit = (lines: string) => node.editConfig(() => `${original}\n[backup]\n${lines}\n`);
  const expectNoBackup = async (): Promise<void> => {
    for (const target of [at("uncertain"), "-"])
      expect(await node.run("backup", target)).toMatchObject({
        stdout: "",
        stderr: expect.stringContaining("No backup"),
      });
    expect(await readdir(node.directory)).not.toContain("uncertain");
  };
  await edit("kep = 3");
  expect(await node.json("backup", at("plain"))).not.toHaveProperty("recipients");
  await edit(`recipents = ["${key.recipient}"]`);
  await expectNoBackup();
  for (const { recipient } of [key, otherKey]) {
    await edit(`recipients = ["${recipient}"]`);
    await node.reload();
    await edit(`recipients = ["${recipient}"]\nkep = 3`);
    expect(await node.json("backup", at("certain"), "--force")).toMatchObject({ recipients: [recipient] });
  }
  for (const lines of [`recipients = ["${key.recipient}"]\nkep = 3`, ""]) {
    await edit(lines);
    await expectNoBackup();
  }
});

it("a key file may be in UTF-16, and no error repeats a private key that was typed instead", async () => {
  const { at, key, node } = await startNode();
  await node.json("backup", at("whole"), "--recipient", key.recipient);
  const text = await readFile(key.file, "utf8");
  const [secret = ""] = /AGE-SECRET-KEY-[\w-]+/.exec(text) ?? [];
  for (const args of [["restore", at("whole"), "--key-file", secret], ["backup", "-", `--key=${secret}`], [secret]])
    expect(JSON.stringify(await node.run(...args))).not.toContain(secret.slice(20, 40));
  await writeFile(key.file, `\ufeff${text.replaceAll("\n", "\r\n")}`, "utf16le");
  await node.json("restore", at("whole"), "--key-file", key.file);
});

it("the data directory of a node that encrypts its backups gives no plain backup, even if the node is stopped", async () => {
  const { at, key, node } = await startNode();
  await node.editConfig((text) => `${text}\n[backup]\nrecipients = ["${key.recipient}"]\n`);
  await node.reload();
  await node.ask("POST", "/v1/admin/backups");
  const backUp = (...options: string[]) => node.run("backup", at("plain"), "-c", at("data"), ...options);
  const rejection = { exitCode: 2, stderr: expect.stringContaining(`add: --recipient ${key.recipient}\n`) };
  expect(await backUp()).toMatchObject(rejection);
  await node.stop();
  expect(await backUp()).toMatchObject(rejection);
  expect(await readdir(node.directory)).not.toContain("plain");
  expect(await backUp("--no-encrypt")).toMatchObject({ exitCode: 0 });
});
