// Converts the LMDB directory of every fixture, and compares its rows with those that version 2.0.0 reads from it.
// The killed nodes and the rotated logs have commits that are only in the write-ahead log.
import { spawnSync } from "node:child_process";
import { cpSync, existsSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { openReplica } from "@concordat/replica";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { RELEASES } from "../released/releases.js";
import { databaseFile, dataOf } from "../testing/damaged-files.js";
import { unpackReleased, useReleasedFolder, useReleasedNode } from "../testing/released-node.js";
import { type ReleasedSyncLibrary, syncLibraryOf, unpackProgram } from "../testing/released-program.js";
import { hashRows } from "./row-hash.js";

const KILLED_CONVERSION = fileURLToPath(new URL("killed-conversion.mjs", import.meta.url));

/** Version 1.5.0 is the last release whose files need the conversion. */
const LAST_UNCONVERTED = "bbf25d1";
const UNCONVERTED = RELEASES.slice(0, RELEASES.indexOf(LAST_UNCONVERTED) + 1);

let program: string;
let previous: ReleasedSyncLibrary;

beforeAll(async () => {
  program = await unpackProgram();
  previous = await syncLibraryOf(program);
});

afterAll(() => rmSync(program, { recursive: true }));

const fixturesOf = (release: string): string[] =>
  readdirSync(new URL(`../released/${release}`, import.meta.url))
    .filter((file) => file.endsWith(".br"))
    .map((file) => file.slice(0, -".br".length));

/** Unpacks a fixture, and returns its LMDB directories, without the originals that a salvage has kept. */
const directoriesOf = async (release: string, fixture: string): Promise<string[]> => {
  const folder = await unpackReleased(release, fixture);
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const files = readdirSync(folder, { recursive: true, encoding: "utf8" }).filter(
    (file) => file.endsWith(".mdb") && !file.includes(".damaged-"),
  );
  return [...new Set(files.map((file) => dirname(join(folder, file))))];
};

const copyOf = (directory: string): string => {
  const copy = join(program, "copy");
  rmSync(copy, { recursive: true, force: true });
  cpSync(directory, copy, { recursive: true });
  return copy;
};

it.each(UNCONVERTED)("converts every fixture of release %s", async (release) => {
  let count = 0;
  for (const fixture of fixturesOf(release))
    for (const directory of await directoriesOf(release, fixture)) {
      const expected = await hashRows(previous.lmdb.lmdbStorage(copyOf(directory)));
      expect(await hashRows(lmdbStorage(directory)), `${fixture}, unconverted`).toBe(expected);
      expect(await hashRows(lmdbStorage(directory), true), `${fixture}, converted`).toBe(expected);
      expect(await hashRows(lmdbStorage(directory)), `${fixture}, reopened`).toBe(expected);
      if (!existsSync(join(directory, "CURRENT"))) continue;
      // This line makes version 1.5.0 reject the directory.
      expect(readFileSync(join(directory, "CURRENT"), "utf8"), fixture).toContain("lmdb 2.9");
      count += 1;
    }
  expect(count).toBeGreaterThan(1);
});

it.each(
  [RELEASES[0], LAST_UNCONVERTED].flatMap(
    (release) =>
      [
        [release, "killed-node"],
        [release, "rotated-log"],
      ] as const,
  ),
)(
  "loses nothing if the conversion of %s/%s is killed at any step",
  async (release, fixture) => {
    const [original = ""] = await directoriesOf(release, fixture);
    expect(readdirSync(original).join()).toContain(".journal");
    const expected = await hashRows(previous.lmdb.lmdbStorage(copyOf(original)));
    let step = 1;
    for (; ; step += 1) {
      const directory = copyOf(original);
      const { signal, stderr } = spawnSync(process.execPath, [KILLED_CONVERSION, directory, String(step)]);
      expect(stderr.toString()).toBe("");
      if (signal === null) break;
      // Version 1.5.0 may use the directory only for as long as the conversion has not committed.
      if (readdirSync(directory).some((file) => file.endsWith(".converted")))
        expect(readFileSync(join(directory, "CURRENT"), "utf8")).toContain("lmdb 2.9");
      expect(await hashRows(lmdbStorage(directory), true), `step ${step}`).toBe(expected);
      expect(readdirSync(directory).join()).not.toContain(".convert");
    }
    expect(step).toBeGreaterThan(8);
  },
  120_000,
);

it.each(UNCONVERTED)("loses no logged commit of release %s if its conversion is killed", async (release) => {
  for (const [at, fixture] of ["killed-node", "rotated-log"].entries()) {
    const [directory = ""] = await directoriesOf(release, fixture);
    const expected = await hashRows(previous.lmdb.lmdbStorage(copyOf(directory)));
    // The test above tries every step. Here, the releases share the steps among them.
    const step = 1 + ((RELEASES.indexOf(release) + 4 * at) % 8);
    expect(spawnSync(process.execPath, [KILLED_CONVERSION, directory, String(step)]).signal).toBe("SIGKILL");
    expect(await hashRows(lmdbStorage(directory), true), `${fixture}, step ${step}`).toBe(expected);
  }
});

it("gives a database without checksums the spare copy of its identity", async () => {
  const folder = await useReleasedFolder("262a7a6", "sync-node");
  const directory = dirname(
    join(
      folder,
      readdirSync(folder, { recursive: true, encoding: "utf8" }).find((file) => file.endsWith(".mdb")) ?? "",
    ),
  );
  const hasSpareIdentity = (): boolean => readFileSync(databaseFile(directory)).includes('{"domainUuid"');
  expect(hasSpareIdentity()).toBe(false);
  await (await openReplica({ storage: lmdbStorage(directory) })).close();
  expect(hasSpareIdentity()).toBe(true);
});

it.each([RELEASES[0], LAST_UNCONVERTED])(
  "doctor, configtest and backup leave the stopped node of %s as it was",
  async (release) => {
    const node = await useReleasedNode(release, "killed-node");
    const expected = await hashRows(previous.lmdb.lmdbStorage(copyOf(dataOf(node))));
    for (const command of [["doctor", "--upgrade"], ["configtest"]]) await node.run(...command).catch(() => undefined);
    const backup = join(node.directory, "unconverted.concordat");
    await node.run("backup", backup);
    expect(await hashRows(previous.lmdb.lmdbStorage(copyOf(dataOf(node))))).toBe(expected);
    expect(readFileSync(join(dataOf(node), "CURRENT"), "utf8")).not.toContain("lmdb 2.9");
    await node.run("restore", backup, "--discard-local-changes");
    await node.start();
    expect((await node.verify()).problems).toEqual([]);
  },
  60_000,
);
