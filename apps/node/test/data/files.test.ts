import { randomUUID } from "node:crypto";
import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { parquetArchive } from "@concordat/archive";
import { openReplica } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { expect, it, onTestFinished } from "vitest";
import { queryArchive } from "../testing/duckdb.js";
import { expectFilesToSurvive, hashOf, largestFile } from "../testing/file-life-cycle.js";
import { converge } from "../testing/node.js";
import { createNode, createSyncedPair } from "../testing/nodes.js";

it("LMDB keeps files byte for byte", async () => {
  const { directory } = await createNode();
  await expectFilesToSurvive(() => lmdbStorage(join(directory, randomUUID())));
});

it("an archive keeps a file byte for byte", async () => {
  const [directory, image] = [join((await createNode()).directory, "archive"), largestFile()];
  await mkdir(directory);
  const db = await openReplica({
    storage: memoryStorage(),
    kinds: { photo: { takenAt: { type: "date", ordered: true }, image: { type: "file" } } },
    retention: { photo: { by: "takenAt", archive: parquetArchive(directory) } },
  });
  onTestFinished(() => db.close());
  await db.kinds.photo.create({ takenAt: new Date("2020-01-01"), image });
  await db.runRetention({ includeRecent: true });
  const [row] = await queryArchive(directory, "SELECT image FROM photo");
  expect(hashOf(Buffer.from(JSON.parse(row?.image as string).bytes.$bytes, "base64"))).toBe(hashOf(image.bytes));
});

it("commands print a file's name and size, and its bytes only in JSON", async () => {
  const [a, b] = await createSyncedPair();
  await a.json("history", "on");
  const uuid = await a.put({ title: "Tea" });
  await converge(a, b);
  await a.pause(b);
  for (const [at, node] of [a, b].entries())
    await node.patch(uuid, {
      image: { name: `tea-${at}.jpg`, type: "image/jpeg", bytes: { $bytes: "QUJD".repeat(100) } },
    });
  await a.resume(b);
  await converge(a, b);
  for (const command of [
    ["entry", "list"],
    ["history", uuid],
    ["conflicts", "list"],
  ]) {
    const { stdout } = await a.run(...command);
    expect(stdout).toMatch(/tea-\d.jpg.*300 B/);
    expect([stdout.includes("QUJD"), (await a.run(...command, "--json")).stdout.includes("QUJD")]).toEqual([
      false,
      true,
    ]);
  }
});
