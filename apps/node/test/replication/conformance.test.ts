import type { ConformanceReport, RequirementResult } from "@concordat/conformance";
import { describe, expect, it } from "vitest";
import type { TestNode } from "../testing/node.js";
import { createCaller, createNode, createPair } from "../testing/nodes.js";
import { joinShop } from "../testing/sites.js";

type Report = Pick<ConformanceReport, "cleanUp"> & {
  readonly failed: number;
  readonly requirements: RequirementResult[];
};

const idsOf = ({ requirements }: Report, wanted: RequirementResult["outcome"]): readonly string[] =>
  requirements.filter(({ outcome }) => outcome === wanted).map(({ id }) => id);

/** Creates a running node, and a stopped outbound-only node that has joined it. */
const createCalled = async (): Promise<[TestNode, TestNode]> => {
  const node = await createNode();
  const laptop = await createCaller("laptop");
  await node.start();
  const { token } = await node.json<{ token: string }>("invite", "--name", "laptop");
  expect(await laptop.run("join", token)).toMatchObject({ exitCode: 0 });
  return [node, laptop];
};

/**
 * The requirements to test over outbound-only connections. The other requirements are skipped, because they would
 * exercise the same connections again.
 */
const OVER_CALLS = ["--only", "transport", "call", "hello.due", "frames", "consumer.applies", "merge.set", "--json"];

describe("concordat conformance", () => {
  it("finds no protocol violations in a real node, and leaves its data unchanged", async () => {
    const [node, scratch] = await createPair();
    await node.addPartner(scratch);
    await scratch.addPartner(node);
    await node.editConfig((text) => `${text}\n[backup]\n`);
    await node.start();
    await node.put({ title: "the node's own" });
    const content = await node.json<{ liveEntries: number }>("digest");

    const { exitCode, stdout } = await scratch.run("conformance", node.origin, "--json");
    const report = JSON.parse(stdout) as Report;
    expect(report.requirements.filter(({ outcome }) => outcome === "failed")).toEqual([]);
    // `consumer.ahead` is not tested, because this version accepts changes only after they are durable on the supplier.
    const untested = ["consumer.ahead", "incremental.refresh-required"];
    expect(idsOf(report, "not tested")).toEqual(["call.waits", "call.again", "call.pulls", ...untested]);
    expect(exitCode).toBe(0);
    expect(report.cleanUp).toMatchObject({ left: 0 });
    expect((await node.json<{ liveEntries: number }>("digest")).liveEntries).toBe(content.liveEntries);
    expect((await node.run("verify")).exitCode).toBe(0);
  });

  it("tests both replication directions while acting as an outbound-only node", async () => {
    const [node, laptop] = await createCalled();
    const report = await laptop.json<Report>("conformance", node.origin, ...OVER_CALLS);
    expect(idsOf(report, "not tested")).toEqual(["call.waits", "call.again"]);
    expect(report).toMatchObject({ failed: 0, cleanUp: { left: 0 } });
  });

  it("tests both replication directions of an outbound-only peer by waiting for it to connect", async () => {
    const [node, laptop] = await createCalled();
    await node.stop();
    await laptop.start();
    const report = await node.json<Report>("conformance", "laptop", ...OVER_CALLS);
    expect(idsOf(report, "ok")).toEqual(
      expect.arrayContaining(["transport.certificate", "call.waits", "call.again", "frames.empty", "merge.set"]),
    );
    expect(report).toMatchObject({ failed: 0, cleanUp: { left: 0 } });
    await laptop.stop();
    const { exitCode, stdout } = await node.run("conformance", "laptop", "--wait", "0", "--only", "call.waits");
    expect([exitCode, stdout]).toEqual([7, expect.stringContaining("did not open a concordat-supply/1 connection")]);
  });

  it("impersonates a malicious site, and verifies that the site cannot read or write outside its areas", async () => {
    const hq = await createNode();
    await hq.editConfig((text) => `${text}\n[backup]\n`);
    await hq.start();
    for (const area of ["all", "shop-9"]) await hq.put({ title: "tea", area });
    await hq.patch(await hq.put({ title: "salaries", area: "shop-7" }), { area: "office" });
    expect(await hq.run("schema", "set", "folder.parent", "reference=folder", "belongs")).toMatchObject({
      exitCode: 0,
    });
    const shop = await joinShop(hq, "shop-7");
    expect(await hq.run("members", "areas", "shop-7", "--gives", "shop-*")).toMatchObject({ exitCode: 0 });
    const before = await hq.export();
    const report = await shop.json<Report>("conformance", hq.origin, "--only", "site");
    expect(report.requirements.filter(({ outcome }) => outcome !== "ok")).toEqual([]);
    expect(idsOf(report, "ok")).toHaveLength(16);
    expect(await hq.export()).toBe(before);
    expect((await hq.run("verify")).exitCode).toBe(0);
  });

  it("tests a supply-only node as a supplier, and explains why the other requirements are skipped", async () => {
    const [node, scratch] = await createPair();
    await node.addPartner(scratch, { type: "allow-pull" });
    await scratch.addPartner(node, { type: "pull" });
    await node.start();
    const { exitCode, stdout } = await scratch.run("conformance", node.origin, "--only", "frames", "consumer.applies");
    expect(exitCode).toBe(0);
    expect(stdout).toContain("ok  frames.empty: rejects a frame of length 0 with `frame`  (protocol 2. Frames)");
    expect(stdout).toContain("not tested  consumer.applies");
    expect(stdout).toContain("6 ok, 0 failed, 1 not tested");
  });

  it("exits with 7 for an unreachable peer, 78 for an unknown peer, and 2 for an unknown requirement", async () => {
    const [node, scratch] = await createPair();
    const unknown = await scratch.run("conformance", node.origin);
    expect(unknown.exitCode).toBe(78);
    expect(unknown.stderr).toContain(`[replication."${node.origin}"]`);
    await scratch.addPartner(node);
    const nobody = await scratch.run("conformance", node.origin, "--wait", "0", "--only", "transport", "merge");
    expect(nobody.exitCode).toBe(7);
    expect(nobody.stdout).toContain("cannot reach");
    expect((await scratch.run("conformance", node.origin, "--only", "nothing")).exitCode).toBe(2);
  });
});
