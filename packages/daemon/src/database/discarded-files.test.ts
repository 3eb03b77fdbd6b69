import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type DiscardedEntry, openReplica } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { expect, test } from "vitest";
import { DiscardedFiles } from "./discarded-files.js";

test("exports entries that other nodes deleted, so that they can be fully restored from the file", async () => {
  const directory = await mkdtemp(join(tmpdir(), "concordat-"));
  const replica = await openReplica({ storage: memoryStorage() });
  const uuid = await replica.create({ name: "Anna" });
  const entry = await replica.get(uuid);
  const [live, deleted] = [
    { ...entry, state: "…" },
    { ...entry, state: "…", deletedAt: entry?.createdAt },
  ];
  const entries = async function* () {
    yield* [live, deleted] as unknown as DiscardedEntry[];
  };
  const { path, entries: count } = await (await DiscardedFiles.in(directory)).writeRemoved(entries());
  expect(count).toBe(1);
  const line = JSON.parse(await readFile(path, "utf8"));
  expect(line).toMatchObject({ uuid, attributes: { name: "Anna" } });
  expect(line).not.toHaveProperty("state");
  await replica.close();
  await rm(directory, { recursive: true });
});
