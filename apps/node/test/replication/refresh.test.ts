import { once } from "node:events";
import { readdir, readFile } from "node:fs/promises";
import { createServer } from "node:net";
import { join } from "node:path";
import type { EntryJson } from "@concordat/http-api/json";
import { describe, expect, it, onTestFinished } from "vitest";
import { startCommand } from "../testing/command.js";
import { eventually } from "../testing/eventually.js";
import { converge, type TestNode } from "../testing/node.js";
import { createNode, createPair } from "../testing/nodes.js";

/** Starts two partners in different domains, each with one entry. */
const startedApart = async (): Promise<{ a: TestNode; b: TestNode; onlyOnB: string }> => {
  const [a, b] = await createPair();
  await a.addPartner(b);
  await b.addPartner(a);
  await Promise.all([a.start(), b.start()]);
  await a.put({ title: "of A" });
  const onlyOnB = await b.put({ title: "only on B" });
  await b.linkIs(a, "domain-mismatch");
  return { a, b, onlyOnB };
};

describe("concordat refresh-replication-consumer", () => {
  it("exits with 5 and changes nothing if entries would be lost and there is no terminal, even with --json", async () => {
    const { a, b, onlyOnB } = await startedApart();
    const before = await b.digest();
    const { exitCode, stdout, stderr } = await b.run("refresh-replication-consumer");
    expect({ exitCode, stdout }).toEqual({ exitCode: 5, stdout: "" });
    expect(stderr).toContain("1 entry changed on this node");
    expect(stderr).toContain(onlyOnB);
    expect(stderr).toContain("--discard-local-changes");
    const asked = await b.run("refresh-replication-consumer", "--json");
    expect(JSON.parse(asked.stdout)).toMatchObject({ kind: "would-discard", entries: 1, sample: [onlyOnB] });
    expect(await b.digest()).toBe(before);
    const done = await b.run("refresh-replication-consumer", "--json", "--discard-local-changes");
    expect(JSON.parse(done.stdout)).toMatchObject({ kind: "refreshed", origin: a.origin, entries: 1, discarded: 1 });
  });

  it("accepts Kanidm's confirmation flag for a refresh", async () => {
    const { a, b, onlyOnB } = await startedApart();
    const { exitCode, stderr } = await b.run(
      "refresh-replication-consumer",
      "--i-want-to-refresh-this-servers-database",
    );
    expect(exitCode).toBe(0);
    expect(stderr).toContain("1 entry that only this node had");
    await converge(a, b);
    expect((await b.run("entry", "get", onlyOnB)).exitCode).toBe(1);
  });

  it("exits with 7 if the partner is unreachable", async () => {
    const [a, b] = await createPair();
    await b.addPartner(a);
    await b.start();
    const { exitCode, stderr } = await b.run("refresh-replication-consumer");
    expect(exitCode).toBe(7);
    expect(stderr).toContain(`${a.port}`);
  });

  it("exits with 2 if the partner is unknown or --from is missing", async () => {
    const node = await createNode();
    await node.start();
    for (const args of [[], ["--from", "repl://nowhere:1"]]) {
      expect((await node.run("refresh-replication-consumer", ...args)).exitCode).toBe(2);
    }
  });

  it("a refresh can be cancelled with Ctrl-C", async () => {
    const [a, b] = await createPair();
    // Simulate a partner that accepts the connection but never responds.
    const silent = createServer().listen(a.port, "127.0.0.1");
    await once(silent, "listening");
    onTestFinished(() => void silent.close());
    await b.addPartner(a);
    await b.start();
    const command = startCommand(["refresh-replication-consumer"], b.directory);
    await eventually(
      () => b.status(),
      ({ refresh }) => refresh !== undefined,
    );
    command.interrupt();
    const { exitCode, stderr } = await command.exited;
    expect(exitCode).toBe(1);
    expect(stderr).toContain("Cancelled. Nothing was changed");
    await eventually(
      () => b.status(),
      ({ refresh }) => refresh === undefined,
    );
  });
});

const replicating = async (): Promise<[TestNode, TestNode]> => {
  const [a, b] = await createPair();
  await a.addPartner(b);
  await b.addPartner(a);
  await Promise.all([a.start(), b.start()]);
  await a.put({ title: "of A" });
  await b.refresh();
  await b.linkIs(a, "in-sync");
  return [a, b];
};

const titles = async (node: TestNode): Promise<string> => (await node.run("entry", "list")).stdout;

describe("changes that exist only on this node", () => {
  it("a refresh within the same domain keeps the node's local changes", async () => {
    const [a, b] = await replicating();
    await b.run("pause", a.origin);
    await b.put({ title: "written during the pause" });
    await b.run("resume", a.origin);
    const { exitCode, stderr } = await b.run("refresh-replication-consumer");
    expect([exitCode, stderr]).toEqual([0, expect.not.stringContaining("discarded")]);
    await converge(a, b);
    expect(await titles(a)).toContain("written during the pause");
  });

  it("discarded changes are saved to a file that status reports, and import can restore one or all of them", async () => {
    const [a, b] = await createPair();
    await a.addPartner(b);
    await b.addPartner(a);
    await Promise.all([a.start(), b.start()]);
    await a.put({ title: "of A" });
    const first = await b.put({ title: "first of B" });
    await b.put({ title: "second of B" });
    const { stderr } = await b.run("refresh-replication-consumer", "--discard-local-changes");
    const [path = ""] = /\S+discarded-\S+\.ndjson/.exec(stderr) ?? [];
    expect((await readFile(path, "utf8")).trim().split("\n")).toHaveLength(2);
    expect((await b.run("status")).stdout).toContain(path);
    expect(await b.status()).toMatchObject({ discardedFiles: [path] });

    expect((await b.run("import", path, "--uuid", first.toUpperCase())).stderr).toContain("1 created");
    expect(await titles(b)).toContain("first of B");
    expect(await titles(b)).not.toContain("second of B");
    expect((await b.run("import", path)).exitCode).toBe(0);
    await converge(a, b);
    expect(await titles(a)).toContain("second of B");
    expect((await a.run("entry", "list", "--json")).stdout.match(/first of B/g)).toHaveLength(1);
  });

  it("refresh rejects contradictory options", async () => {
    const node = await createNode();
    await node.start();
    const { exitCode, stderr } = await node.run(
      "refresh-replication-consumer",
      "--discard-local-changes",
      "--keep-local-changes",
    );
    expect([exitCode, stderr]).toEqual([2, expect.stringContaining("--discard-local-changes")]);
  });
});

describe("the partially automated setup from the deployment guide", () => {
  it("refreshes the secondary automatically, and never the primary", async () => {
    const [primary, secondary] = await createPair();
    await primary.addPartner(secondary);
    await secondary.addPartner(primary, { automaticRefresh: true });
    await primary.start();
    await primary.put({ title: "of the primary" });
    const domain = (await primary.status()).domainUuid;
    await secondary.start();

    await secondary.linkIs(primary, "in-sync");
    expect((await secondary.status()).domainUuid).toBe(domain);
    await secondary.put({ title: "of the secondary" });
    await converge(primary, secondary);
    expect((await primary.status()).domainUuid).toBe(domain);
    expect(primary.daemon.log().filter(({ event }) => event === "refresh_done")).toEqual([]);
    await secondary.daemon.logged("refresh_done");
  });

  it("saves the entries that an automatic refresh discards, in a file that can be imported", async () => {
    const [primary, secondary] = await createPair();
    await secondary.start();
    await secondary.put({ title: "only here" });
    await secondary.stop();
    await primary.addPartner(secondary);
    await secondary.addPartner(primary, { automaticRefresh: true });
    await primary.start();
    await primary.put({ title: "of the primary" });
    await secondary.start();
    await secondary.linkIs(primary, "in-sync");

    const { path } = await secondary.daemon.logged("discarded_exported");
    const directory = join(secondary.directory, "data");
    const [file = ""] = (await readdir(directory)).filter((name) => /^discarded-.*\.ndjson$/.test(name));
    expect(path).toBe(join(directory, file));
    const text = await readFile(join(directory, file), "utf8");
    expect((JSON.parse(text) as EntryJson).attributes).toEqual({ title: "only here" });

    expect((await secondary.run("import", join(directory, file))).exitCode).toBe(0);
    await converge(primary, secondary);
    expect((await primary.run("entry", "list")).stdout).toContain("only here");
  });
});
