/*
 * A salvage replaces several files in one atomic step. It builds the new file in the directory `<name>.salvaging`, and
 * commits by renaming that directory to `<name>.damaged-<time>`. The original files and the new file then change
 * places. If that is interrupted, the new file is still in the renamed directory, and the next start continues.
 */
import { existsSync } from "node:fs";
import { mkdir, readdir, rm } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { renameFile, syncDirectory } from "@concordat/storage/durable-files";
import { checkFileOf } from "./check-state.js";
import { logFilesOf } from "./write-ahead-log.js";

/** A directory with the files that a salvage has replaced. */
export interface Originals {
  readonly name: string;
  readonly location: string;
  readonly salvagedAtMs: number;
}

const REPLACEMENT = "replacement";
const UNFINISHED_EXTENSION = ".salvaging";

/**
 * Replaces the files of the closed database `name` with the LMDB file that `write` creates.
 *
 * @returns The directory in which the original files are kept.
 */
export const replaceKeepingOriginals = async (
  directory: string,
  name: string,
  write: (target: string) => Promise<void>,
): Promise<string> => {
  const unfinished = join(directory, name + UNFINISHED_EXTENSION);
  let location: string;
  try {
    await removeDirectory(unfinished);
    await mkdir(unfinished, { mode: 0o700 });
    await write(join(unfinished, REPLACEMENT));
    await syncDirectory(unfinished);
    location = unusedLocation(join(directory, name));
    await renameFile(unfinished, location);
  } catch (error) {
    await removeDirectory(unfinished).catch(() => undefined);
    throw error;
  }
  await swapFiles(name, location);
  return location;
};

/** Completes the salvages that were interrupted after they had committed. */
export const finishReplacements = async (directory: string): Promise<void> => {
  for (const { name, location } of await listOriginals(directory))
    if (existsSync(join(location, REPLACEMENT))) await swapFiles(name, location);
};

/** Lists the kept originals in `directory`, oldest first. */
export const listOriginals = async (directory: string): Promise<Originals[]> =>
  (await readdir(directory))
    .flatMap((entry) => {
      const [, name, time] = /^([a-z0-9-]+)\.damaged-(\d+)$/.exec(entry) ?? [];
      return name === undefined ? [] : { name, location: join(directory, entry), salvagedAtMs: Number(time) };
    })
    .sort((one, other) => one.salvagedAtMs - other.salvagedAtMs);

/** Deletes the kept originals, and the remains of salvages that never committed. */
export const eraseOriginals = async (directory: string): Promise<void> => {
  await finishReplacements(directory);
  for (const { location } of await listOriginals(directory)) await removeDirectory(location);
  for (const entry of await readdir(directory))
    if (entry.endsWith(UNFINISHED_EXTENSION)) await removeDirectory(join(directory, entry));
  await syncDirectory(directory);
};

const unusedLocation = (path: string): string => {
  let timeMs = Date.now();
  while (existsSync(`${path}.damaged-${timeMs}`)) timeMs += 1;
  return `${path}.damaged-${timeMs}`;
};

const swapFiles = async (name: string, location: string): Promise<void> => {
  const directory = dirname(location);
  const path = join(directory, name);
  const sync = () => Promise.all([location, directory].map(syncDirectory));
  await sync();
  for (const file of [`${path}.mdb`, ...logFilesOf(path), checkFileOf(path)])
    if (existsSync(file)) await renameFile(file, join(location, basename(file)));
  // The old log must never be replayed into the new file.
  await sync();
  await renameFile(join(location, REPLACEMENT), `${path}.mdb`);
  await sync();
};

export const removeDirectory = (directory: string): Promise<void> => rm(directory, { recursive: true, force: true });
