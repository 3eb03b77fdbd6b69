import { randomBytes } from "node:crypto";
import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { expect, it } from "vitest";
import { addOrderRule, nodeWithOldOrders, putOldOrder } from "../testing/old-orders.js";
import { smallDisk } from "./small-disk.js";

it("a full archive disk stops retention, and leaves all entries and no files", async ({ skip }) => {
  const node = await nodeWithOldOrders();
  const archive = join(node.directory, "archive");
  const disk = await smallDisk(archive, 1);
  try {
    if (disk.launcher.length > 0) return skip("This machine cannot mount a small file system.");
    for (let count = 0; count < 20; count += 1) {
      const scan = randomBytes(64_000).toString("base64");
      await putOldOrder(node, { placedAt: "2021-01-01T00:00:00.000Z", scan });
    }
    await addOrderRule(node);
    expect(await node.run("retention", "run", "--yes")).toMatchObject({ exitCode: 1 });
    expect(await node.json("retention")).toMatchObject({ rules: [{ state: "failed", due: 22 }] });
    expect((await readdir(archive, { recursive: true })).filter((name) => name.includes("parquet"))).toEqual([]);
    await disk.freeSpace(process.pid);
    expect(await node.json("retention", "run", "--yes")).toMatchObject({ rules: [{ state: "active" }] });
    expect(await node.json("retention")).toMatchObject({ rules: [{ due: 0 }] });
  } finally {
    await disk.remove();
  }
});
