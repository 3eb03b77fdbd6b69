import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { eventually } from "../testing/eventually.js";
import { filesContaining } from "../testing/find-files.js";
import type { TestNode } from "../testing/node.js";
import { createNode } from "../testing/nodes.js";

const PEOPLE = 40;

/** Returns the node's files that contain the given string. */
const filesWith = (node: TestNode, text: string): Promise<string[]> =>
  filesContaining(join(node.directory, "data"), text);

const createPeople = async (node: TestNode, name: string): Promise<string[]> => {
  const uuids: string[] = [];
  for (let index = 0; index < PEOPLE; index += 1)
    uuids.push(await node.put({ name: `${name} ${index}`, note: `${name}, born in 1975. `.repeat(40) }));
  return uuids;
};

/** Runs `compact` until all tombstones are purged, and then runs it once more. Tombstones expire after one second. */
const compactAfterPurge = async (node: TestNode): Promise<void> => {
  const compact = async () => expect(await node.run("compact")).toMatchObject({ exitCode: 0 });
  await eventually(
    async () => {
      await compact();
      return (await node.status()).totals?.tombstones;
    },
    (tombstones) => tombstones === 0,
  );
  await compact();
};

describe("concordat compact", () => {
  it("erases deleted personal data from all files and keeps other entries, whether the node is running or stopped", async () => {
    const node = await createNode();
    await node.addReplicationLines('changelog_max_age = "1s"');
    await node.start();
    const kept = await node.put({ name: "Max Mustermann" });
    for (const uuid of await createPeople(node, "Erika")) await node.remove(uuid);
    const { serverUuid } = await node.status();
    await compactAfterPurge(node);
    expect(await filesWith(node, "Erika")).toEqual([]);
    expect(await node.status()).toMatchObject({ serverUuid, totals: { liveEntries: 1, tombstones: 0 } });

    await node.stop();
    expect(await node.run("compact")).toMatchObject({ exitCode: 0 });
    expect((await filesWith(node, "Max Mustermann")).length).toBeGreaterThan(0);
    await node.start();
    expect(await node.has(kept)).toBe(true);
    expect((await node.verify()).problems).toEqual([]);
  });

  it("erases deleted entries from the changes that a restore discarded, and preserves the remaining changes", async () => {
    const node = await createNode();
    await node.addReplicationLines('changelog_max_age = "1s"');
    await node.start();
    const [deleted = ""] = await createPeople(node, "Erika");
    const backup = join(node.directory, "night.concordat");
    expect(await node.run("backup", backup)).toMatchObject({ exitCode: 0 });
    await node.patch(deleted, { note: "Erika has moved" });
    await node.put({ name: "Otto, whom only the file has" });
    expect(await node.run("restore", backup, "--discard-local-changes")).toMatchObject({ exitCode: 0 });
    expect(await filesWith(node, "Erika has moved")).toContainEqual(expect.stringMatching(/^discarded-/));

    await node.remove(deleted);
    await compactAfterPurge(node);
    expect(await filesWith(node, "Erika has moved")).toEqual([]);
    expect(await filesWith(node, "Otto")).toEqual([expect.stringMatching(/^discarded-/)]);
    expect(await node.run("compact")).toMatchObject({
      exitCode: 0,
      stderr: expect.stringContaining("still contains 1 entry"),
    });
  });
});
