import { chmodSync, mkdtempSync, readdirSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { openReplica } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { expect, it, onTestFinished } from "vitest";
import { parquetArchive } from "./parquet-archive.js";

it.skipIf(process.platform === "win32").each([
  ["755", "600"],
  ["777", "600"],
  ["700", "600"],
  ["750", "640"],
  ["770", "640"],
])("in a directory with the mode %s, files get %s, and other users get nothing", async (directoryMode, fileMode) => {
  const directory = mkdtempSync(join(tmpdir(), "archive-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  chmodSync(directory, directoryMode);
  const db = await openReplica({
    storage: memoryStorage(),
    kinds: { order: { placedAt: { type: "date", ordered: true } } },
    retention: { order: { by: "placedAt", keepMs: 86_400_000, archive: parquetArchive(directory) } },
  });
  onTestFinished(() => db.close());
  await db.kinds.order.create({ placedAt: new Date("2020-01-01") });
  await db.runRetention({ includeRecent: true });

  const names = readdirSync(directory, { recursive: true, encoding: "utf8" });
  expect(names).toContainEqual(expect.stringMatching(/\.parquet$/));
  for (const name of names) {
    const stats = statSync(join(directory, name));
    if (stats.isFile()) expect((stats.mode & 0o777).toString(8), name).toBe(fileMode);
    else expect(stats.mode & 0o007, name).toBe(0);
  }
});
