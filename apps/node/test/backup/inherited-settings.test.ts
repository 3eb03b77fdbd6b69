import { mkdtemp, readFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { BackupsAnswer } from "@concordat/daemon";
import { expect, it, onTestFinished } from "vitest";
import { createKeyOfType } from "../testing/age-key.js";
import { eventually } from "../testing/eventually.js";
import { TestNode } from "../testing/node.js";
import { createNode } from "../testing/nodes.js";

const invite = async (node: TestNode): Promise<string> => (await node.run("invite")).stdout.trim();

const startNode = async (): Promise<TestNode> => {
  const node = await createNode();
  await node.start();
  return node;
};

/** Replaces a node's `[backup]` table with one that has a new key, and waits for a backup with that key. */
const encrypt = async (node: TestNode, type: "classic" | "post-quantum", more = "") => {
  const key = await createKeyOfType(node, type);
  await node.editConfig(
    (text) => `${text.split("\n[backup]")[0]}\n[backup]\n${more}recipients = ["${key.recipient}"]\n`,
  );
  await node.reload();
  const { directory, files } = await node.ask<BackupsAnswer>("POST", "/v1/admin/backups");
  return { ...key, backup: join(directory, files[0]?.name ?? "") };
};

/** Makes a manual backup, and returns the keys for which it is encrypted. */
const backUp = async (node: TestNode): Promise<readonly string[] | undefined> => {
  const file = join(node.directory, "manual");
  const { recipients } = await node.json<{ recipients?: string[] }>("backup", file, "--force");
  expect((await readFile(file, "latin1")).startsWith("age-encryption")).toBe(recipients !== undefined);
  return recipients;
};

const findKeyCondition = async (node: TestNode) =>
  (await node.status()).conditions?.find(({ code }) => code === "backup-keys-differ");

it("a member inherits the keys when it joins, and reports later keys instead of adopting them", async () => {
  const [first, second] = [await startNode(), await startNode()];
  const { recipient } = await encrypt(first, "classic");
  expect((await second.run("join", await invite(first))).stderr).toContain(recipient);
  expect(await second.ask("POST", "/v1/admin/backups")).toMatchObject({
    isEncrypted: true,
    files: [{ name: expect.stringMatching(/\.age$/) }],
  });
  expect(await findKeyCondition(second)).toBeUndefined();

  const later = await encrypt(first, "classic");
  expect(await eventually(() => findKeyCondition(second), Boolean)).toMatchObject({
    severity: "degraded",
    message: expect.stringContaining(later.recipient),
  });
  await second.stop();
  expect(await backUp(second)).toEqual([recipient]);
  expect(await second.config()).not.toMatch(/^\[backup\]/m);
});

it("a removed member's settings serve its replacement, except for the identity, and no other node", async () => {
  const [first, lost, third] = [await startNode(), await startNode(), await startNode()];
  await lost.json("join", await invite(first));
  const { recipient } = await encrypt(lost, "post-quantum", 'every = "2h"\nwith_identity = true\n');
  expect(await eventually(() => findKeyCondition(first), Boolean)).toMatchObject({ severity: "note" });
  expect(await backUp(first)).toBeUndefined();
  await lost.stop();
  await first.json("members", "remove", lost.origin);
  expect(await findKeyCondition(first)).toBeUndefined();
  await third.json("join", await invite(first));
  expect(await backUp(third)).toBeUndefined();

  const successor = TestNode.inDirectory(await mkdtemp(join(tmpdir(), "concordat-test-")), lost.port);
  onTestFinished(() => successor.destroy());
  expect(await successor.run("join", await invite(first), "--origin", lost.origin)).toMatchObject({ exitCode: 0 });
  const [, table] = (await successor.config()).split("\n[backup]\n");
  expect(table).toBe(`every = "2h"\nkeep = 7\nrecipients = ["${recipient}"]\n`);
  expect(await backUp(successor)).toEqual([recipient]);
});

it("a rebuilt node inherits the keys of its backup, and the schedule too if it gets the identity", async () => {
  const [lost, copy, successor] = [await startNode(), await startNode(), await createNode()];
  const { backup, file, recipient } = await encrypt(lost, "post-quantum", "keep = 3\nwith_identity = true\n");
  await lost.stop();
  expect((await copy.run("restore", backup, "--key-file", file)).stderr).toContain(recipient.slice(0, 20));
  expect(await backUp(copy)).toEqual([recipient]);
  expect(await copy.config()).not.toMatch(/^\[backup\]/m);

  await successor.editConfig((text) => text.replaceAll(String(successor.port), String(lost.port)));
  await successor.json("restore", backup, "--key-file", file, "--with-identity");
  expect(await successor.config()).toContain(`keep = 3\nrecipients = ["${recipient}"]\n`);
});

it("a node that is rebuilt from a backup without published keys inherits the key file's", async () => {
  const [lost, rebuilt] = [await startNode(), await createNode()];
  const [{ file, recipient }, backup] = [await createKeyOfType(lost, "classic"), join(lost.directory, "once")];
  await lost.json("backup", backup, "--recipient", recipient);
  for (const node of [lost, rebuilt]) await node.json("restore", backup, "--key-file", file);
  expect([await backUp(lost), await backUp(rebuilt)]).toEqual([undefined, [recipient]]);
});

it("a read-only member's settings serve its replacement, and no other node", async () => {
  const [first, lost, third] = [await startNode(), await startNode(), await startNode()];
  const inviteReader = async (): Promise<string> => (await first.run("invite", "--read-only")).stdout.trim();
  await lost.json("join", await inviteReader());
  const { recipient } = await encrypt(lost, "post-quantum", 'every = "2h"\n');
  const readRules = async (): Promise<string> => {
    await backUp(first);
    return readFile(join(first.directory, "manual"), "latin1");
  };
  await eventually(readRules, (text) => text.includes(recipient));
  await third.json("join", await invite(first));
  expect([await backUp(third), await findKeyCondition(first)]).toEqual([undefined, undefined]);
  await lost.stop();
  await first.json("members", "remove", lost.origin);

  const successor = TestNode.inDirectory(await mkdtemp(join(tmpdir(), "concordat-test-")), lost.port);
  onTestFinished(() => successor.destroy());
  expect(await successor.run("join", await inviteReader(), "--origin", lost.origin)).toMatchObject({ exitCode: 0 });
  expect(await successor.config()).toContain(`every = "2h"\nkeep = 7\nrecipients = ["${recipient}"]\n`);
  expect(await backUp(successor)).toEqual([recipient]);
});

it("a table without recipients keeps the inherited keys, until the operator has listed keys", async () => {
  const [first, second] = [await startNode(), await startNode()];
  const { recipient } = await encrypt(first, "classic");
  await second.json("join", await invite(first));
  const setTable = async (): Promise<void> => {
    await second.editConfig((text) => `${text.split("\n[backup]")[0]}\n[backup]\nevery = "2h"\n`);
    await second.reload();
  };
  await setTable();
  const { files } = await second.ask<BackupsAnswer>("POST", "/v1/admin/backups");
  expect(files.filter(({ name }) => !name.endsWith(".age"))).toEqual([]);
  expect(await backUp(second)).toEqual([recipient]);
  await encrypt(second, "classic");
  await setTable();
  expect(await second.ask("POST", "/v1/admin/backups")).not.toHaveProperty("isEncrypted");
  expect(await backUp(second)).toBeUndefined();
});

it("a rebuilt node with a table without recipients inherits only the keys", async () => {
  const [lost, rebuilt] = [await startNode(), await createNode()];
  const { backup, file, recipient } = await encrypt(lost, "classic", "keep = 3\n");
  await rebuilt.editConfig((text) => `${text}\n[backup]\nkeep = 5\n`);
  await rebuilt.json("restore", backup, "--key-file", file);
  expect(await backUp(rebuilt)).toEqual([recipient]);
  expect(await rebuilt.config()).toMatch(/\n\[backup\]\nkeep = 5\n$/);
});
