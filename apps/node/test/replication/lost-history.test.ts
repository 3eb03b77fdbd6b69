import { cp, rm } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { converge, type TestNode } from "../testing/node.js";
import { createPair } from "../testing/nodes.js";

const startedTogether = async (): Promise<[TestNode, TestNode]> => {
  const [a, b] = await createPair();
  await a.addPartner(b);
  await b.addPartner(a, { automaticRefresh: true });
  await a.start();
  await a.put({ title: "there before" });
  await b.start();
  await b.linkIs(a, "in-sync");
  await converge(a, b);
  return [a, b];
};

describe("a data directory that was rolled back", () => {
  it("keeps and correctly attributes the changes from before and after a rollback, and reports the rollback", async () => {
    const [a, b] = await startedTogether();
    const before = (await a.status()).serverUuid;
    const data = join(a.directory, "data");
    const copy = join(a.directory, "data-copy");
    await a.stop();
    await cp(data, copy, { recursive: true });
    await a.start();
    // A restart without a rollback keeps the writer UUID, so no row is added to the version vector.
    expect((await a.status()).writerUuid).toBe(before);
    const forgotten = await a.put({ title: "forgotten" });
    await converge(a, b);
    await b.stop();
    await a.stop();
    await rm(data, { recursive: true });
    await cp(copy, data, { recursive: true });

    await a.start();
    expect((await a.run("entry", "get", forgotten)).exitCode).toBe(1);
    const again = await a.put({ title: "written before it met anybody" });
    expect((await a.status()).serverUuid).toBe(before);
    await b.start();
    expect((await a.daemon.logged("rollback_detected")).msg).toContain(`which ${b.origin} has`);
    await a.linkIs(b, "in-sync");
    await b.linkIs(a, "in-sync");
    await converge(a, b);
    const status = await a.status();
    expect(status).toMatchObject({ serverUuid: before, rollback: { origin: b.origin, recoveredEntries: 1 } });
    expect(status.writerUuid).not.toBe(before);
    expect((await a.run("status")).stdout).toContain("Partners have returned lost writes to 1 entry.");
    expect((await a.run("entry", "get", again)).stdout).toContain("this node");
    expect((await b.run("entry", "get", again)).stdout).toContain(a.origin);
    for (const node of [a, b]) {
      for (const uuid of [forgotten, again]) expect((await node.run("entry", "get", uuid)).exitCode).toBe(0);
      expect((await node.run("conflicts", "list")).stderr).toContain("There are no conflicts");
    }
  });
});
