import { appendFile, rm, statfs } from "node:fs/promises";
import { join } from "node:path";
import { afterEach, expect, it } from "vitest";
import { eventually } from "../testing/eventually.js";
import type { TestNode } from "../testing/node.js";
import { useReleasedNode } from "../testing/released-node.js";
import { type SmallDisk, smallDisk } from "./small-disk.js";

const disks: SmallDisk[] = [];
// This hook is registered here so that it runs before the nodes' directories are removed.
afterEach(async () => {
  for (const disk of disks.splice(0)) await disk.remove();
});

const MIB = 2 ** 20;
const ENTRIES = 5_000;
const NAMES = ["name", "mail", "street", "town"];

/** Creates a stopped node with data from the first release, on a 40 MiB disk that has `freeMib` MiB free. */
const releasedNode = async (freeMib: number): Promise<TestNode | undefined> => {
  const node = await useReleasedNode("06b3216", "large-node");
  const data = join(node.directory, "data");
  const disk = await smallDisk(data, 40);
  if (disk.launcher.length > 0) return undefined;
  disks.push(disk);
  const free = async () => {
    const { bavail, bsize } = await statfs(data);
    return bavail * bsize;
  };
  while ((await free()) > freeMib * MIB) await appendFile(join(data, "of-others"), Buffer.alloc(64 * 1_024));
  return node;
};

const withIndexes = (text: string): string =>
  `${text}\n${NAMES.map((name) => `[attributes.${name}]\nindex = true\nordered = true\n`).join("")}`;

it.for([8, 2])(
  "after an upgrade from 0.1.0 with %s of 40 MiB free, the node serves all entries and reports any lack of space",
  async (free, { skip }) => {
    const node = await releasedNode(free);
    if (node === undefined) return skip("This user is not allowed to mount a file system.");
    await node.editConfig(withIndexes);
    await node.start();
    const { conditions = [], totals } = await node.status();
    expect(totals.liveEntries).toBe(ENTRIES);
    const found = await node.run("entry", "list", "--filter", `town sw "town 77 "`, "--json");
    expect(found.stdout).toContain("mail 77 ");
    const lacksSpace = ({ code }: { readonly code: string }) => code === "disk-full" || code === "indexes-missing";
    const missing = conditions.find(lacksSpace);
    if (free === 2) expect(missing?.code, "the converted copy does not fit").toBe("disk-full");
    if (missing) {
      expect(missing.message).toMatch(/needs? [\d.]+ MiB\. Free up at least [\d.]+ MiB/);
      const written = node.put({ name: "since the upgrade" });
      if (missing.code === "disk-full") await expect(written).rejects.toThrow(/disk space/);
      else expect(await written).toMatch(/-/);
      await rm(join(node.directory, "data/of-others"));
      await eventually(
        async () => (await node.status()).conditions,
        (found) => found?.some(lacksSpace) === false,
      );
    }
    expect(await node.put({ name: "with enough space" })).toMatch(/-/);
    expect((await node.verify()).problems).toEqual([]);
  },
);
