import { rm } from "node:fs/promises";
import type { MembersAnswer } from "@concordat/daemon";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { RELEASES, sampleOf } from "../released/releases.js";
import { CLI, runCommand } from "../testing/command.js";
import { eventually } from "../testing/eventually.js";
import { converge, type TestNode } from "../testing/node.js";
import { createNode, createPair } from "../testing/nodes.js";
import { commandLineOf, unpackProgram } from "../testing/released-program.js";

describe.each(sampleOf(RELEASES))("a cluster that mixes release %s and this version", (release) => {
  let directory: string;
  let program: string;

  beforeAll(async () => {
    directory = await unpackProgram(release);
    program = commandLineOf(directory);
  });

  afterAll(() => rm(directory, { recursive: true }));

  const bothInSync = async (a: TestNode, b: TestNode): Promise<void> => {
    await a.linkIs(b, "in-sync");
    await b.linkIs(a, "in-sync");
  };

  it("replication, refresh, certificate renewal and commands work between the two versions", async () => {
    const [released, current] = await createPair();
    released.program = program;
    await released.addPartner(current);
    await current.addPartner(released, { automaticRefresh: true });
    await Promise.all([released.start(), current.start()]);
    await bothInSync(released, current);

    const one = await released.put({ title: "of the released one" });
    const other = await current.put({ title: "of this one" });
    await converge(released, current);
    await Promise.all([released.patch(other, { title: "changed there" }), current.remove(one)]);
    await converge(released, current);
    expect(await released.has(one)).toBe(false);
    expect(await current.entry(other)).toMatchObject({ attributes: { title: "changed there" } });

    for (const node of [released, current]) await node.ask("POST", "/v1/admin/renew-certificate", {});
    for (const node of [released, current])
      await eventually(
        () => node.status(),
        ({ partners }) => partners[0]?.learnedCertificates?.[0]?.inUseSince !== undefined,
      );
    await bothInSync(released, current);

    await released.refresh();
    await converge(released, current);

    // During an upgrade, the commands of one version talk to a daemon of the other version.
    for (const [node, commands] of [
      [current, program],
      [released, CLI],
    ] as const) {
      const { exitCode, stdout } = await runCommand(["status", "--json"], { cwd: node.directory, program: commands });
      expect({ exitCode, status: JSON.parse(stdout) }).toMatchObject({
        exitCode: 0,
        status: { partners: [{ state: "in-sync" }] },
      });
    }
  });

  it("an older node keeps its configured partners while other nodes join and are removed", async () => {
    const [released, current] = await createPair();
    released.program = program;
    await released.addPartner(current);
    await current.addPartner(released, { automaticRefresh: true });
    await Promise.all([released.start(), current.start()]);
    await bothInSync(released, current);
    const { token } = await current.ask<{ token: string }>("POST", "/v1/admin/invitations", {});
    const joined = await createNode();
    expect(await joined.run("join", token)).toMatchObject({ exitCode: 0 });
    await joined.start();
    for (const node of [released, current, joined]) await node.put({ title: `of ${node.origin}` });
    await converge(released, current, joined);
    await current.ask("POST", "/v1/admin/members/remove", { name: joined.origin });
    await released.put({ title: "after the removal" });
    await converge(released, current);
    await bothInSync(released, current);
  });

  it("an older node exchanges status reports with the other members", async ({ skip }) => {
    if (release === "06b3216") return skip("This release has no membership.");
    const [released, current] = await createPair();
    released.program = program;
    await current.editConfig((text) => `${text}\n[backup]\n`);
    await Promise.all([released.start(), current.start()]);
    const { token } = await current.ask<{ token: string }>("POST", "/v1/admin/invitations", {});
    expect(await runCommand(["join", token], { cwd: released.directory, program })).toMatchObject({ exitCode: 0 });
    for (const node of [released, current])
      await eventually(
        () => node.ask<MembersAnswer>("GET", "/v1/admin/members"),
        ({ members }) => members.length === 2 && members.every(({ report }) => report !== undefined),
      );
    expect((await current.status()).conditions?.map(({ code }) => code)).not.toContain("no-backups");
  });

  it("an older node either opens data written by the current version or rejects the data without modifying it", async () => {
    const node = await createNode();
    node.isProcess = true;
    await node.start();
    await node.put({ title: "written by this version" });
    const digest = await node.digest();
    // The node's last commits are only in the write-ahead log.
    await node.stop("SIGKILL");

    node.program = program;
    const isServed = await node.start().then(
      () => true,
      () => false,
    );
    if (isServed) {
      expect(await node.digest()).toBe(digest);
      expect((await node.verify()).problems).toEqual([]);
      await node.stop("SIGKILL");
    }
    node.program = CLI;
    node.isProcess = false;
    await node.start();
    expect(await node.digest()).toBe(digest);
  });

  it("the current version passes the older release's conformance tests", async () => {
    const [current, scratch] = await createPair();
    scratch.program = program;
    await current.addPartner(scratch);
    await scratch.addPartner(current);
    await current.start();
    const { stdout } = await scratch.run("conformance", current.origin, "--json");
    const { requirements } = JSON.parse(stdout) as { readonly requirements: readonly { readonly outcome: string }[] };
    expect(requirements.filter(({ outcome }) => outcome === "failed")).toEqual([]);
    expect(requirements.filter(({ outcome }) => outcome === "ok").length).toBeGreaterThan(50);
  });
});
