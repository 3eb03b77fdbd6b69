import { execFile } from "node:child_process";
import { chmod, chown, cp, mkdtemp, readdir, readFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import type { JoinOutcome, MembersAnswer } from "@concordat/daemon";
import { afterEach, beforeAll, describe, expect, it } from "vitest";
import { MovableClock } from "../testing/clock-shift.js";
import { CLI, type CommandResult } from "../testing/command.js";
import { eventually } from "../testing/eventually.js";
import { freePort } from "../testing/free-port.js";
import { checkStatusShape, converge, TestNode } from "../testing/node.js";
import { createNode, createPair } from "../testing/nodes.js";

beforeAll(checkStatusShape);

const joined: TestNode[] = [];
afterEach(async () => {
  await Promise.all(joined.splice(0).map((node) => node.destroy()));
});

/** Creates a node in an empty directory. */
const machine = async (): Promise<TestNode> => {
  const node = TestNode.inDirectory(await mkdtemp(join(tmpdir(), "concordat-test-")), await freePort());
  joined.push(node);
  return node;
};

const invite = async (node: TestNode, ...options: string[]): Promise<string> => {
  const { stdout, stderr } = await node.run("invite", ...options);
  if (stdout === "") throw new Error(stderr);
  return stdout.trim();
};

/** Adds a node with the two commands `invite` and `join`. */
const addNode = async (inviter: TestNode): Promise<TestNode> => {
  const node = await machine();
  const { exitCode, stderr } = await node.run("join", await invite(inviter), "--origin", node.origin);
  expect(exitCode, stderr).toBe(0);
  await node.start();
  return node;
};

const members = (node: TestNode): Promise<MembersAnswer> => node.ask("GET", "/v1/admin/members");

/** Waits until each node has exactly these members. */
const haveEachOther = async (
  nodes: readonly TestNode[],
  origins = nodes.map(({ origin }) => origin),
): Promise<void> => {
  for (const node of nodes) {
    await eventually(
      async () => (await members(node)).members.map(({ origin }) => origin).sort(),
      (seen) => String(seen) === String([...origins].sort()),
    );
  }
};

const expectReplicating = async (nodes: readonly TestNode[]): Promise<void> => {
  for (const node of nodes) await node.put({ class: ["note"], title: `of ${node.origin}` });
  await converge(...nodes);
};

it("a four-node cluster keeps working when one node is removed, one changes its address, and the founder leaves", async () => {
  const a = await createNode();
  await a.start();
  await a.put({ class: ["note"], title: "before anybody joined" });
  const b = await addNode(a);
  const c = await addNode(b);
  const d = await addNode(a);
  await haveEachOther([a, b, c, d]);
  await expectReplicating([a, b, c, d]);

  // One node is lost permanently.
  await d.stop();
  await a.run("members", "remove", d.origin);
  await haveEachOther([a, b, c]);
  // The removed node comes back, but no member accepts it.
  await d.start();
  const secret = await d.put({ class: ["note"], title: "of one that was removed" });
  await eventually(
    () => members(d),
    ({ members: seen }) => !seen.some(({ isSelf }) => isSelf),
  );
  await eventually(
    () => d.status(),
    ({ partners }) => partners.length === 0,
  );
  expect((await d.run("members")).stdout).toMatch(/^repl:\S+ removed this node .*concordat join/m);
  expect((await d.run("status")).stdout).toMatch(/^Attention: this node was removed from its cluster; holding/);
  expect(await Promise.all([a, b, c].map((node) => node.has(secret)))).toEqual([false, false, false]);
  await d.stop();

  // Another node moves to a new port. The port is changed first in the membership, and then in the node's own
  // configuration.
  const moved = TestNode.inDirectory(c.directory, await freePort());
  joined.push(moved);
  expect(await b.run("members", "rename", c.origin, moved.origin)).toMatchObject({ exitCode: 0 });
  await haveEachOther(
    [a, b],
    [a, b, moved].map(({ origin }) => origin),
  );
  expect((await b.run("members", "show", moved.origin)).stdout).toContain(`Former origins  ${c.origin}`);
  await c.stop();
  await moved.start();
  await haveEachOther([a, b, moved]);

  // The founder leaves, and another member can then invite new nodes.
  expect(await a.run("members", "promote", moved.origin)).toMatchObject({ exitCode: 0 });
  await a.stop();
  expect(await b.run("members", "remove", a.origin)).toMatchObject({ exitCode: 0 });
  await haveEachOther([b, moved]);
  expect(await invite(moved)).toMatch(/^cj1_/);
  await expectReplicating([b, moved]);
});

it("a paused member stays paused after its origin changes", async () => {
  const a = await createNode();
  await a.start();
  const b = await addNode(a);
  expect(await a.run("pause", b.origin)).toMatchObject({ exitCode: 0 });
  const moved = TestNode.inDirectory(b.directory, await freePort());
  expect(await a.run("members", "rename", b.origin, moved.origin)).toMatchObject({ exitCode: 0 });
  await a.linkIs(moved, "paused");
  expect((await moved.run("doctor")).stdout).not.toContain("config-not-loaded");
  await a.restart();
  await a.linkIs(moved, "paused");
  await moved.linkIs(a, "unwilling");
  expect(await a.run("resume", moved.origin)).toMatchObject({ exitCode: 0 });
  await a.linkIs(moved, "in-sync");
});

it("join confirms replication in both directions without creating an entry", async () => {
  const a = await createNode();
  await a.start();
  await a.put({ class: ["note"], title: "the only one" });
  const digest = await a.json("digest");
  const b = await machine();
  const { stderr } = await b.run("join", await invite(a), "--origin", b.origin);
  expect(stderr).toContain("✔ Test writes replicated in both directions");
  await b.start();
  const ofA = await a.status();
  const ofB = await b.status();
  const changed = ({ ruv }: typeof ofA) => Object.keys(ruv);
  expect(changed(ofA)).toHaveLength(2);
  expect(changed(ofB)).toEqual(expect.arrayContaining(changed(ofA)));
  expect(await Promise.all([a.json("digest"), b.json("digest")])).toEqual([digest, digest]);
});

it("join can be rerun while it is in progress, and accepts a token that was pasted in pieces", async () => {
  const a = await createNode();
  await a.start();
  for (const title of ["one", "two"]) await a.put({ class: ["note"], title });
  const node = await createNode();
  await node.start();
  const token = await invite(a);
  const runs = await Promise.all([node.run("join", token), node.run("join", token.slice(0, 50), token.slice(50))]);
  for (const { exitCode, stderr } of runs) expect(exitCode, stderr).toBe(0);
  await haveEachOther([a, node]);
  await converge(a, node);
  // A container reruns the join on every start, even while the other nodes are offline.
  await a.stop();
  await node.stop();
  const before = "✔ This node already joined with this token. Nothing was changed.\n";
  expect(await node.run("join", token)).toMatchObject({ exitCode: 0, stderr: before });
});

it("if no administrator is left, an operator can promote a new one and approve it on every node", async () => {
  const a = await createNode();
  await a.start();
  const b = await addNode(a);
  const c = await addNode(a);
  const d = await addNode(a);
  await haveEachOther([a, b, c, d]);
  expect((await c.run("members", "recover", "--yes")).stderr).toMatch(/is still responding\. Run/);
  await a.stop();
  await b.stop();
  expect(await c.run("members", "recover")).toMatchObject({ exitCode: 5 });
  expect((await c.run("invite")).stderr).toMatch(/members recover/);
  expect(await c.run("members", "recover", "--yes")).toMatchObject({ exitCode: 0 });
  await eventually(
    () => members(d),
    ({ recoveries }) => recoveries.includes(c.origin),
  );
  expect((await d.run("members")).stdout).toContain(`concordat members approve ${c.origin}`);
  // The other nodes ignore the new administrator's decisions until an operator approves the promotion on each of them.
  await c.run("members", "remove", a.origin);
  expect((await members(d)).members).toHaveLength(4);
  expect(await d.run("members", "approve", c.origin)).toMatchObject({ exitCode: 0 });
  await c.run("members", "remove", b.origin);
  await haveEachOther([c, d]);
  await d.restart();
  await haveEachOther([c, d]);
});

it("a cloned machine reports that it is a clone, and can join using the suggested command", async () => {
  const a = await createNode();
  await a.start();
  const b = await addNode(a);
  const copy = await machine();
  await b.stop();
  await cp(b.directory, copy.directory, { recursive: true });
  await copy.editConfig((text) => text.replace(/^bindaddress = .*$/m, `bindaddress = "127.0.0.1:${copy.port}"`));
  await Promise.all([b.start(), copy.start()]);
  const found = await eventually(
    async () => (await copy.status()).conditions?.find(({ code }) => code === "membership-copied"),
    Boolean,
  );
  expect(found?.remedy).toMatch(/stop this node, then concordat join TOKEN --origin repl:..ITS-NAME:8444/);
  const ofCopy = await copy.put({ class: ["note"], title: "written on the copy" });
  expect(await copy.run("join", await invite(a))).toMatchObject({
    exitCode: 1,
    stderr: expect.stringMatching(/--origin/),
  });
  expect(await copy.run("join", await invite(a), "--origin", copy.origin)).toMatchObject({ exitCode: 2 });
  await copy.stop();
  const joinAs = async (...choice: string[]) => copy.run("join", await invite(a), "--origin", copy.origin, ...choice);
  expect(await joinAs("--keep-local-changes", "--discard-local-changes")).toMatchObject({ exitCode: 2 });
  const joining = await joinAs("--keep-local-changes");
  expect(joining.exitCode, joining.stderr).toBe(0);
  await copy.start();
  await haveEachOther([a, b, copy]);
  await expectReplicating([a, b, copy]);
  expect(await a.has(ofCopy)).toBe(true);
});

describe("renaming a member", () => {
  it("rejects a new origin at which the node is unreachable, and changes nothing", async () => {
    const a = await createNode();
    await a.start();
    const b = await addNode(a);
    const before = await readFile(b.configFile, "utf8");
    const rename = async (to: string) => (await a.run("members", "rename", b.origin, to)).stderr;
    expect(await rename(`repl://name.invalid:${b.port}`)).toMatch(/Cannot reach .*Open the port|Correct the origin/);
    expect(await rename(a.origin)).toMatch(/belongs to another member/);
    expect(await rename("b.example")).toMatch(/not a valid origin/);
    expect(await readFile(b.configFile, "utf8")).toBe(before);
    await haveEachOther([a, b]);
  });

  it("propagates a new origin to all members after a reload, or after the stopped node is renamed", async () => {
    const a = await createNode();
    await a.start();
    const b = await addNode(a);
    const other = `repl://127.0.0.1:${b.port}`;
    await b.editConfig((text) => text.replace(`origin = "${b.origin}"`, `origin = "${other}"`));
    await b.reload();
    await haveEachOther([a, b], [a.origin, other]);
    // Commands still accept a partner's old name.
    expect(await a.run("pause", b.origin)).toMatchObject({ exitCode: 0, stderr: expect.stringContaining(other) });
    expect(await a.run("resume", b.origin)).toMatchObject({ exitCode: 0 });
    await b.stop();
    expect(await b.run("members", "rename", other, b.origin)).toMatchObject({ exitCode: 0 });
    await b.start();
    await haveEachOther([a, b]);
  });
});

it("invite rejects an invalid lifetime and an invalid origin", async () => {
  const a = await createNode();
  await a.start();
  const refusal = async (...options: string[]) => {
    const { exitCode, stdout, stderr } = await a.run("invite", ...options);
    expect([exitCode, stdout]).toEqual([2, ""]);
    return stderr;
  };
  expect(await refusal("--ttl", "30d")).toMatch(/between 1s and 7d/);
  expect(await refusal("--origin", "nonsense")).toMatch(/nonsense is not a valid origin/);
  expect((await members(a)).members).toEqual([]);
});

// Only root can run a process as another user.
it.runIf(process.getuid?.() === 0)("a node can join even if its user cannot write to server.toml", async () => {
  const a = await createNode();
  await a.start();
  const b = await createNode();
  await b.editConfig((text) => text.replace(/^origin = /m, '"origin" = '));
  await chmod(b.directory, 0o755);
  await chmod(b.configFile, 0o644);
  const somebody = { uid: 65_534, gid: 65_534, cwd: "/" };
  const data = join(b.directory, "data");
  for (const path of [data, ...(await readdir(data)).map((name) => join(data, name))])
    await chown(path, somebody.uid, somebody.gid);
  const command = [CLI, "join", await invite(a), "-c", b.configFile];
  await promisify(execFile)(process.execPath, command, somebody);
  b.isProcess = true;
  await b.start();
  await haveEachOther([a, b]);
  const renaming = await b.run("members", "rename", b.origin, `repl://127.0.0.1:${b.port}`);
  expect(renaming.stderr).toContain("Change the origin in [replication] manually");
});

describe("a rejected join", () => {
  const refused = async (node: TestNode, result: CommandResult, message: RegExp): Promise<void> => {
    expect(result.exitCode).not.toBe(0);
    expect(result.stderr).toMatch(message);
    expect(await readdir(node.directory)).toEqual([]);
  };

  it("a rejected join leaves no files behind and explains what to do", async () => {
    const a = await createNode();
    await a.start();
    const node = await machine();
    const joinWith = (token: string, origin = node.origin) => node.run("join", token, "--origin", origin);
    const token = await invite(a);
    await refused(node, await joinWith("hello"), /concordat invite/);
    await refused(node, await joinWith(token.slice(0, -2)), /Copy the whole token again/);
    await refused(node, await joinWith(token, a.origin), /host and port with --origin|listen/);
    // Not even the target directory is left behind.
    const elsewhere = await node.run("join", token, "--origin", "repl://name.invalid:1", "-c", "new/server.toml");
    await refused(node, elsewhere, /Cannot resolve the host name/);
    const { id } = (await a.ask<{ invitations: { id: string }[] }>("GET", "/v1/admin/invitations")).invitations[0] ?? {
      id: "",
    };
    await a.run("invite", "revoke", id);
    await refused(node, await joinWith(token), /unknown, used, revoked or expired\. Create a new token/);
    const used = await invite(a);
    const other = await machine();
    expect(await other.run("join", used, "--origin", other.origin)).toMatchObject({ exitCode: 0 });
    await refused(node, await joinWith(used), /unknown, used, revoked or expired\. Create a new token/);
    const late = await invite(a);
    await a.stop();
    await refused(node, await joinWith(late), new RegExp(`${a.port}`));
  });

  it("the membership commands require a [replication] section", async () => {
    const a = await createNode();
    await a.editConfig((text) => text.slice(0, text.indexOf("[replication]")));
    for (const args of [["invite"], ["members"], ["join", "cj1_"]]) {
      const { exitCode, stderr } = await a.run(...args);
      expect(exitCode).not.toBe(0);
      expect(stderr).toMatch(/no \[replication\]|Copy the whole token/);
    }
  });

  it("join reports an incorrect system clock", async () => {
    const a = await createNode();
    await a.start();
    const token = await invite(a);
    for (const [seconds, message] of [
      [1_200, /ahead of/],
      [-1_200, /check the clocks|behind/],
    ] as const) {
      const node = await machine();
      const result = await new MovableClock(seconds).run(() => node.run("join", token, "--origin", node.origin));
      await refused(node, result, message);
    }
  });

  it("join asks whether to keep or discard the data that the node already has", async () => {
    const [a, b] = await createPair();
    for (const node of [a, b]) {
      await node.start();
      await node.put({ class: ["note"], title: `of ${node.origin}` });
    }
    const token = await invite(a);
    expect(await b.run("join", token)).toMatchObject({
      exitCode: 5,
      stderr: expect.stringMatching(/This node already has 1 entry.*--keep-local-changes/s),
    });
    expect((await members(a)).members).toHaveLength(1);
    const outcome = await b.json<JoinOutcome>("join", token, "--keep-local-changes");
    expect(outcome).toMatchObject({ kind: "joined", inviter: a.origin, isExchanging: true });
    await converge(a, b);
  });
});

it("a joining node waits until an operator approves it", async () => {
  const a = await createNode();
  await a.start();
  const token = await invite(a, "--require-approval");
  const node = await createNode();
  await node.start();
  const joining = node.ask("POST", "/v1/admin/join", { token }).catch(() => undefined);
  await eventually(
    () => members(a),
    ({ waiting }) => waiting.includes(node.origin),
  );
  expect((await members(a)).members).toHaveLength(1);
  const approved = await a.run("members", "approve", node.origin);
  expect(approved.stdout).toContain(`${node.origin} is approved, and will join`);
  expect(approved.stdout).not.toContain("waits");
  await joining;
  await haveEachOther([a, node]);
});

it("a read-only member rejects writes, because no partner would receive them", async () => {
  const a = await createNode();
  await a.start();
  const node = await machine();
  const token = await invite(a, "--read-only");
  expect(await node.run("join", token, "--origin", node.origin)).toMatchObject({ exitCode: 0 });
  await node.start();
  const uuid = await a.put({ class: ["note"], title: "for readers" });
  await converge(a, node);
  expect(await node.has(uuid)).toBe(true);
  await expect(node.put({ title: "nobody gets this" })).rejects.toThrow("read_only");
  expect(await a.run("members", "promote", node.origin)).toMatchObject({ exitCode: 0 });
  await eventually(
    () => node.status(),
    ({ readOnly }) => !readOnly,
  );
  await expectReplicating([a, node]);
});

it("partners configured in server.toml can coexist with cluster members", async () => {
  const [a, byHand] = await createPair();
  await a.addPartner(byHand);
  await byHand.addPartner(a, { automaticRefresh: true });
  await a.start();
  await byHand.start();
  const b = await addNode(a);
  await expectReplicating([a, byHand, b]);
  expect((await members(a)).members).toHaveLength(2);
  // Reloading the configuration preserves the members.
  await a.reload();
  await expectReplicating([a, byHand, b]);
  const exported = (await b.run("members", "export")).stdout;
  expect(exported).toContain(`[replication."${a.origin}"]`);
  expect(exported).toContain(await a.certificate());
  expect(await readFile(b.configFile, "utf8")).not.toContain(await a.certificate());

  // Removing a member overrides its section in server.toml.
  await a.addPartner(b);
  await a.reload();
  await a.run("members", "remove", b.origin);
  expect((await a.status()).partners.map(({ origin }) => origin)).toEqual([byHand.origin]);
});

it("status shows a member's new origin even if server.toml still contains the old origin", async () => {
  const a = await createNode();
  await a.start();
  const b = await addNode(a);
  await a.addPartner(b);
  await a.reload();
  const moved = TestNode.inDirectory(b.directory, await freePort());
  expect(await a.run("members", "rename", b.origin, moved.origin)).toMatchObject({ exitCode: 0 });
  await b.stop();
  await moved.start();
  await a.linkIs(b, "unreachable");
  expect((await a.run("status")).stdout).toContain(`→ replace ${b.origin} with ${moved.origin} in server.toml`);
  expect(await a.run("pause", b.origin)).toMatchObject({ exitCode: 0 });
  expect(await a.run("resume", b.origin)).toMatchObject({ exitCode: 0 });
  await a.editConfig((text) => text.replace(b.origin, moved.origin));
  await a.reload();
  await a.linkIs(moved, "in-sync");
  await moved.stop();
});

it("after a certificate renewal, the other members keep no copy of the old certificate", async () => {
  const a = await createNode();
  await a.start();
  const b = await addNode(a);
  await expectReplicating([a, b]);
  for (let count = 0; count < 2; count += 1) {
    const before = await b.certificate();
    expect(await b.run("renew-replication-certificate")).toMatchObject({ exitCode: 0 });
    await eventually(
      async () => ({ shown: await b.certificate(), pinned: await pinnedIn(a) }),
      ({ shown, pinned }) => shown !== before && pinned.join() === shown,
    );
  }
  await expectReplicating([a, b]);
});

/** Returns the certificates of other nodes that are stored in any of a node's files. */
const pinnedIn = async (node: TestNode): Promise<readonly string[]> => {
  const { members: known } = await members(node);
  const learned = await readFile(join(node.directory, "data/learned-partner-certificates.json"), "utf8").catch(
    () => "",
  );
  const announced = [...learned.matchAll(/"certificate": "(.*?)"/g)].map(([, certificate = ""]) => certificate);
  return [...known.flatMap(({ isSelf, certificates }) => (isSelf ? [] : certificates)), ...announced];
};
