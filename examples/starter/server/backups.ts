import { existsSync } from "node:fs";
import { mkdir, readdir, rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { log } from "./log.ts";
import type { Database } from "./node.ts";

const KEEP_COUNT = 14;
const CHECK_INTERVAL_MS = 3_600_000;
const DAILY_BACKUP = /^\d{4}-\d\d-\d\d\.concordat$/;

/** Makes one backup a day. Replication is no backup, because it also copies every mistake. */
export const scheduleBackups = (db: Database, directory: string): void => {
  const attempt = () => backUp(db, directory).catch((error) => log.error("backup_failed", String(error)));
  void attempt();
  setInterval(attempt, CHECK_INTERVAL_MS).unref();
};

/** Writes the day's backup unless it exists, and deletes the oldest daily backups. */
export const backUp = async (db: Database, directory: string, now = new Date()): Promise<void> => {
  const file = join(directory, `${now.toISOString().slice(0, 10)}.concordat`);
  if (existsSync(file)) return;

  // The file gets its name last, so that an interrupted backup never looks complete.
  const unfinished = join(directory, "unfinished");
  await mkdir(directory, { recursive: true });
  await writeFile(unfinished, db.backup(), { mode: 0o600, flush: true });
  await rename(unfinished, file);

  const backups = (await readdir(directory)).filter((name) => DAILY_BACKUP.test(name)).sort();
  for (const name of backups.slice(0, -KEEP_COUNT)) await rm(join(directory, name));
};
