import { readFileSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { StoredArchive } from "../released/make-archive.js";
import { ARCHIVE_RELEASES } from "../released/releases.js";
import { advanceClock } from "../testing/clock-shift.js";
import { queryArchive } from "../testing/duckdb.js";
import { eventually } from "../testing/eventually.js";
import { isFree } from "../testing/free-port.js";
import { TestNode } from "../testing/node.js";
import { unpackReleased } from "../testing/released-node.js";

describe.each(ARCHIVE_RELEASES)("a node with an archive stored by version %s", (release) => {
  const stored: StoredArchive = JSON.parse(
    readFileSync(new URL(`../released/${release}/archive.json`, import.meta.url), "utf8"),
  );
  let directory: string;
  let node: TestNode;

  beforeEach(async () => {
    await eventually(() => isFree(stored.port), Boolean);
    advanceClock(Date.parse(stored.shownAt) - Date.now());
    directory = await unpackReleased(release, "archive-node");
    node = TestNode.inDirectory(directory, stored.port);
  });

  afterEach(async () => {
    await node.destroy();
    await rm(directory, { recursive: true, force: true });
  });

  it("opens with valid checksums, and adds to the existing archive", async () => {
    await node.start();
    expect((await node.verify()).problems).toEqual([]);
    expect((await node.run("export")).stdout).toBe(stored.exported);

    await node.put({ kind: "order", placedAt: "2020-02-17T12:00:00.000Z", status: "paid", cents: 800 });
    await node.json("retention", "run", "--include-recent", "--yes");
    const rows = await queryArchive(join(directory, "archive"), 'select status, cents from "order" order by placedAt');
    expect(rows).toEqual([100n, 200n, 800n].map((cents) => ({ status: "paid", cents })));
  });

  it("restores the encrypted backup", async () => {
    await rm(join(directory, "data"), { recursive: true });
    await node.json("restore", join(directory, "node.age"), "--key-file", join(directory, "backup.key"));
    expect((await node.run("export")).stdout).toBe(stored.exported);
  });
});
