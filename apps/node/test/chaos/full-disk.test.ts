import { randomUUID } from "node:crypto";
import { appendFile } from "node:fs/promises";
import { join } from "node:path";
import { afterEach, describe, expect, it } from "vitest";
import { fetchOnce, type HttpAnswer } from "../testing/http.js";
import { type TestNode, useProcesses } from "../testing/node.js";
import { createNode } from "../testing/nodes.js";
import { type SmallDisk, smallDisk } from "./small-disk.js";

useProcesses();

const DISK_MEBIBYTES = 6;

const disks: SmallDisk[] = [];
// This hook is registered here so that it runs before the nodes' directories are removed.
afterEach(async () => {
  for (const disk of disks.splice(0)) await disk.remove();
});

const onSmallDisk = async (node: TestNode): Promise<SmallDisk> => {
  const disk = await smallDisk(join(node.directory, "data"), DISK_MEBIBYTES);
  disks.push(disk);
  node.launcher = disk.launcher;
  return disk;
};

const put = ({ socketPath }: TestNode, uuid: string, bytes = 40_000): Promise<HttpAnswer> =>
  fetchOnce({
    socketPath,
    method: "PUT",
    path: `/v1/entries/${uuid}`,
    headers: { "Content-Type": "application/json" },
    body: JSON.stringify({ attributes: { text: "x".repeat(bytes) } }),
  });

const get = ({ socketPath }: TestNode, uuid: string): Promise<HttpAnswer> =>
  fetchOnce({ socketPath, path: `/v1/entries/${uuid}` });

/**
 * Writes until two writes in a row are rejected. The first rejection can switch the write-ahead log to its other file,
 * whose space is already allocated, so more writes may fit afterwards.
 */
const fill = async (node: TestNode) => {
  const stored: string[] = [];
  for (let wasRejected = false; ;) {
    const uuid = randomUUID();
    const answer = await put(node, uuid);
    if (answer.status === 201) stored.push(uuid);
    else if (wasRejected || answer.status !== 507) return { stored, answer };
    wasRejected = answer.status === 507;
  }
};

describe("a node whose disk is full", () => {
  it("reports a full disk to writers, keeps serving reads, and accepts writes again once space is freed", async () => {
    const node = await createNode();
    const disk = await onSmallDisk(node);
    await node.start();
    const { stored, answer } = await fill(node);
    expect(stored.length).toBeGreaterThan(20);
    expect(answer.status).toBe(507);
    expect(answer.headers["content-type"]).toBe("application/problem+json");
    expect(JSON.parse(answer.body)).toMatchObject({ type: "urn:concordat:error:storage_full" });
    expect(JSON.parse(answer.body).detail).toContain("space");
    expect(answer.headers["retry-after"]).toBeDefined();
    for (const uuid of stored) expect((await get(node, uuid)).status).toBe(200);
    expect((await put(node, randomUUID())).status).toBe(507);
    const imported = await node.runWith(
      `{"attributes":{"text":"${"x".repeat(400_000)}"}}\n`,
      "import",
      "-",
      "--no-key",
    );
    expect(imported.exitCode).not.toBe(0);
    expect(imported.stderr).toContain("space");
    expect(await node.daemon.logged("http_request_failed")).toMatchObject({ level: "error" });
    // A file size limit is only detected when LMDB reaches it, and produces a different message.
    if (node.launcher.length === 0) expect(node.daemon.otherLines()).toEqual([]);

    await disk.freeSpace(node.process.pid ?? 0);
    const uuid = randomUUID();
    expect((await put(node, uuid)).status).toBe(201);
    await node.restart();
    for (const one of [...stored, uuid]) expect((await get(node, one)).status).toBe(200);
    expect((await node.run("verify")).exitCode).toBe(0);
  });

  it("starts, serves reads, exports and backs up with no free disk space", async ({ skip }) => {
    const node = await createNode();
    const disk = await onSmallDisk(node);
    if (disk.launcher.length > 0) return skip("This user is not allowed to mount a file system.");
    await node.start();
    const { stored } = await fill(node);
    await node.stop();
    const other = join(node.directory, "data/of-others");
    const fillUp = async () => {
      for (const bytes of [65_536, 4_096, 1])
        while (
          await appendFile(other, Buffer.alloc(bytes)).then(
            () => true,
            () => false,
          )
        );
    };
    await fillUp();
    const backup = join(node.directory, "elsewhere.concordat");
    for (const isRunning of [false, true]) {
      if (isRunning) await node.start();
      expect((await node.run("export")).stdout.trim().split("\n")).toHaveLength(stored.length);
      expect(await node.run("backup", backup, "--force")).toMatchObject({ exitCode: 0 });
      const compacted = await node.run("compact");
      expect(compacted.exitCode).not.toBe(0);
      expect(compacted.stderr).toMatch(/not enough disk space|no space|disk is full/i);
      await fillUp();
    }
    expect((await get(node, stored[0] ?? "")).status).toBe(200);
    const doctor = await node.run("doctor");
    expect(doctor.stdout).not.toContain("damaged");
  });
});
