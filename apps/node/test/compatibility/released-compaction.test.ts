import { rm } from "node:fs/promises";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { HISTORY_RELEASES, sampleOf } from "../released/releases.js";
import { CLI } from "../testing/command.js";
import { createNode } from "../testing/nodes.js";
import { commandLineOf, unpackProgram } from "../testing/released-program.js";

/**
 * Enough entries for the compaction to bypass the write-ahead log, and to append many pages of entries and index rows.
 */
const ENTRIES = 1_500;

describe.each(sampleOf(HISTORY_RELEASES))("release %s", (release) => {
  let directory: string;

  beforeAll(async () => {
    directory = await unpackProgram(release);
  });

  afterAll(() => rm(directory, { recursive: true }));

  it("an older release can read and write a database that this version has compacted", async () => {
    const node = await createNode();
    await node.editConfig((text) => `${text}\n[attributes.name]\nunique = true\n[attributes.city]\nindex = true\n`);
    // A directory keeps the format of the version that created it.
    node.program = commandLineOf(directory);
    await node.start();
    await node.stop();
    node.program = CLI;
    await node.start();
    const lines = Array.from({ length: ENTRIES }, (_, at) =>
      JSON.stringify({ attributes: { name: `person ${at}`, city: `city ${at % 20}`, note: "x".repeat(100) } }),
    );
    expect(await node.runWith(lines.join("\n"), "import", "-")).toMatchObject({ exitCode: 0 });
    const deleted = await node.put({ name: "deleted" });
    await node.remove(deleted);
    const digest = await node.digest();
    expect(await node.run("compact")).toMatchObject({ exitCode: 0 });
    await node.stop();

    node.program = commandLineOf(directory);
    await node.start();
    expect(await node.digest()).toBe(digest);
    expect((await node.status()).totals).toMatchObject({ liveEntries: ENTRIES });
    expect(await node.has(deleted)).toBe(false);
    await expect(node.put({ name: "person 7" })).rejects.toThrow("status 409");
    expect(await node.has(await node.put({ name: "written by the release" }))).toBe(true);
    expect((await node.verify()).problems).toEqual([]);
  });
});
