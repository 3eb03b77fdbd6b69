// Tests data directories that are the root of a mounted volume, which belongs to root instead of the node's user.

import { chmod, chown, mkdir, readdir, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { dataOf } from "../testing/damaged-files.js";
import { findFiles } from "../testing/find-files.js";
import { createNode } from "../testing/nodes.js";

const USER = 65_534;

/**
 * Returns a stopped node whose files belong to `USER`, in a directory that belongs to root and to that user's group.
 */
const onVolume = async (mode: number) => {
  const node = await createNode();
  await node.start();
  await node.put({ title: "precious" });
  await node.json("backup", "node.backup", "--with-identity");
  await node.stop();
  const data = dataOf(node);
  for (const name of await readdir(data, { recursive: true })) await chown(join(data, name), USER, USER);
  await mkdir(join(data, "lost+found"), { mode: 0o700 });
  await writeFile(join(data, "lost+found", "#12"), "");
  await chmod(node.directory, 0o755);
  await chown(data, 0, USER);
  await chmod(data, mode);
  const filesOfRoot = (): Promise<string[]> => findFiles(data, async (path) => (await stat(path)).uid === 0);
  const commands = async (): Promise<string[]> => {
    const { findings } = JSON.parse((await node.run("doctor", "--json")).stdout);
    return findings.flatMap(({ command = "" }) => (/^ch(mod|own)/.test(command) ? [command] : []));
  };
  return { node, data, filesOfRoot, commands };
};

describe.runIf(process.getuid?.() === 0)("a command that runs as root", () => {
  it.for(["compact", "restore node.backup", "renew-replication-certificate"])(
    "leaves the files to the database's user: %s",
    async (line) => {
      const { node, filesOfRoot, commands } = await onVolume(0o2770);
      await node.json(...line.split(" "));
      expect(await filesOfRoot()).toEqual(["lost+found", "lost+found/#12"]);
      expect(await commands()).toEqual([]);
    },
  );

  it("gives no advice that would lock the node out of a volume that is open to all users", async () => {
    const { data, commands } = await onVolume(0o1777);
    expect(await commands()).toEqual([`chown ${USER} ${data}`]);
  });
});
