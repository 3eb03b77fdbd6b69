import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { cp, mkdir, readdir, rm, writeFile } from "node:fs/promises";
import { hostname } from "node:os";
import { join } from "node:path";
import type { PLACES_OF_FORMER_CONTENT } from "@concordat/daemon/testing";
import { expect, it } from "vitest";
import { eventually } from "../testing/eventually.js";
import { filesContaining } from "../testing/find-files.js";
import type { TestNode } from "../testing/node.js";
import { createNode } from "../testing/nodes.js";

const PERSON = "Erika Mustermann";

/** Returns all files under `directory` that contain the person's name. */
const filesWith = (directory: string): Promise<string[]> => filesContaining(directory, PERSON);

const { pid: gone } = spawnSync("true");
const MARK = `${createHash("sha256").update(hostname()).digest("hex").slice(0, 4)}${gone.toString(16).padStart(6, "0")}00`;

/**
 * One function for each location that can retain old data. Each function stores the person's name in its location, and
 * returns the location's path prefix.
 */
const PLANTS: Readonly<
  Record<keyof typeof PLACES_OF_FORMER_CONTENT, (node: TestNode, uuid: string, backup: string) => Promise<string>>
> = {
  discarded: async (node, uuid, backup) => {
    await node.patch(uuid, { name: `${PERSON} has moved` });
    expect(await node.run("restore", backup, "--discard-local-changes")).toMatchObject({ exitCode: 0 });
    return "data/discarded-";
  },
  removed: async (node) => {
    const data = join(node.directory, "data");
    const [name = ""] = (await readdir(data)).filter((one) => one.startsWith("discarded-"));
    await cp(join(data, name), join(data, name.replace("discarded", "removed")));
    return "data/removed-";
  },
  unfinished: async (node, _, backup) => {
    await cp(backup, join(node.directory, `data/.restore.${MARK}`));
    return "data/.restore.";
  },
  aside: async (node, _, backup) => {
    await mkdir(join(node.directory, "data/damaged"));
    await cp(backup, join(node.directory, "data/damaged/db-1.mdb"));
    return "data/damaged/";
  },
  backups: async (node, _, backup) => {
    await mkdir(join(node.directory, "backups"), { recursive: true });
    await cp(backup, join(node.directory, `backups/.concordat-2026-01-01T00-00-00.000Z.backup.${MARK}`));
    return "backups/.concordat-";
  },
};

it("no personal data remains after a deletion, a purge and `compact`, except in the files that `compact` lists", async () => {
  const node = await createNode();
  await node.addReplicationLines('changelog_max_age = "1s"');
  await node.start();
  await node.json("history", "on");
  const uuid = await node.put({ name: PERSON, town: "Zug" });
  // The history records the old and the new name.
  for (const name of [`Dr. ${PERSON}`, PERSON]) await node.patch(uuid, { name });
  // So does the record of an import.
  const changed = JSON.stringify({ uuid, attributes: { town: "Bern" } });
  expect(await node.runWith(changed, "import", "--apply-edits", "--yes", "-")).toMatchObject({ exitCode: 0 });
  expect(
    await node.runWith(JSON.stringify({ uuid, attributes: { name: PERSON } }), "import", "--apply-edits", "--yes", "-"),
  ).toMatchObject({ exitCode: 0 });
  const backup = join(node.directory, "before.concordat");
  expect(await node.run("backup", backup)).toMatchObject({ exitCode: 0 });
  for (const plant of Object.values(PLANTS)) {
    const place = await plant(node, uuid, backup);
    expect(
      (await filesWith(node.directory)).some((name) => name.startsWith(place)),
      place,
    ).toBe(true);
  }
  await rm(backup);
  await node.patch(uuid, { name: "unknown" });
  await node.remove(uuid);
  await eventually(
    async () => {
      await node.run("compact");
      return node.status();
    },
    ({ totals, history }) => totals.tombstones === 0 && history?.records === 0,
  );
  await node.editConfig((text) => `${text}\n[backup]\n`);
  await node.reload();
  await eventually(
    () => readdir(join(node.directory, "backups")),
    (names) => names.length === 1 && names[0]?.endsWith(".backup") === true,
  );
  const { stderr } = await node.run("compact");
  expect(await filesWith(node.directory)).toEqual(["data/damaged/db-1.mdb"]);
  expect(stderr).toContain(`${join(node.directory, "data/damaged")} holds an unreadable database`);
  expect(stderr).toContain(`${join(node.directory, "backups")} still holds a backup from before`);
});

it("startup removes temporary files that a killed process left in the data directory", async () => {
  const node = await createNode();
  const left = ["restore", "membership.json"].map((name) => join(node.directory, `data/.${name}.${MARK}`));
  for (const path of left) await writeFile(path, PERSON);
  await node.start();
  expect(await filesWith(node.directory)).toEqual([]);
});
