import { readdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { BackupsAnswer } from "@concordat/daemon";
import { expect, it } from "vitest";
import { eventually } from "../testing/eventually.js";
import { fetchOnce } from "../testing/http.js";
import type { TestNode } from "../testing/node.js";
import { createNode } from "../testing/nodes.js";

const BACKUPS = "/v1/admin/backups";

/** Starts a node with one entry. `section` replaces any `[backup]` section of its configuration. */
const startWith = async (section: string): Promise<TestNode> => {
  const node = await createNode();
  await node.editConfig((text) => `${text.replace(/^\[backup\]\n(?:[^[\n].*\n)*/m, "")}\n${section}\n`);
  await node.start();
  await node.put({ title: "one" });
  return node;
};

const download = ({ socketPath }: TestNode, name: string) => fetchOnce({ socketPath, path: `${BACKUPS}/${name}` });

it("retains all on-demand backups if no schedule is configured, and `compact` reports that they exist", async () => {
  const node = await startWith("");
  const directory = join(node.directory, "backups");
  expect(await node.ask("GET", BACKUPS)).toEqual({ directory, files: [] });
  await node.ask("POST", BACKUPS);
  await node.put({ title: "two" });
  const { last, files } = await node.ask<BackupsAnswer>("POST", BACKUPS);
  expect(last).toEqual({ at: expect.any(String), entries: 2 });
  expect(files.map(({ entries }) => entries)).toEqual([2, 1]);
  expect((await download(node, files[0]?.name ?? "")).status).toBe(200);
  expect((await download(node, "..%2Fserver.toml")).status).toBe(404);
  const { stdout, stderr } = await node.run("compact");
  expect(stdout + stderr).toContain("still holds 2 backups");
});

it("applies the retention limit to on-demand backups, and forbids downloading a backup with private keys", async () => {
  const node = await startWith("[backup]\nkeep = 1\nwith_identity = true");
  await eventually(
    () => node.ask<BackupsAnswer>("GET", BACKUPS),
    ({ last }) => last !== undefined,
  );
  const { files, schedule, directory } = await node.ask<BackupsAnswer>("POST", BACKUPS);
  expect(schedule).toEqual({ everySeconds: 86_400, keep: 1 });
  expect(files).toMatchObject([{ entries: 1, hasIdentity: true }]);
  expect(await readdir(directory)).toHaveLength(1);
  const refused = await download(node, files[0]?.name ?? "");
  expect([refused.status, refused.body]).toEqual([403, expect.stringContaining("private keys")]);
});

it("reports the backup directory in the error if a backup cannot be written, and does not record the backup", async () => {
  const node = await startWith("");
  await writeFile(join(node.directory, "backups"), "a file instead of a directory");
  await expect(node.ask("POST", BACKUPS)).rejects.toThrow(/No backup was made in .*backups\./);
  expect((await node.ask<BackupsAnswer>("GET", BACKUPS)).last).toBeUndefined();
});
