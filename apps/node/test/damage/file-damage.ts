import { closeSync, ftruncateSync, openSync, readdirSync, readFileSync, statSync, writeSync } from "node:fs";
import { join } from "node:path";
import type { Random } from "../fuzz/random.js";

export type Target = "database" | "log" | "small file";

const BYTES = { "flipped bit": 1, "zeroed sector": 512, "garbage page": 4_096, truncation: 512 };
const OVERWRITES = ["flipped bit", "zeroed sector", "garbage page"] as const;

export const currentDatabaseIn = (directory: string): string =>
  readFileSync(join(directory, "CURRENT"), "utf8").split("\n")[0] as string;

/** Returns the length of a file's content, without the zeros that were allocated in advance. */
export const usedLength = (bytes: Buffer): number => bytes.findLastIndex((byte) => byte !== 0) + 1;

/** Damages one file in a node's directory, and describes the damage. */
export const damageFile = (directory: string, target: Target, isRunning: boolean, random: Random): string => {
  const name = random.pick(filesOf(directory, target, isRunning));
  const content = readFileSync(join(directory, name));
  const kind = random.oneIn(16) ? "truncation" : random.pick(OVERWRITES);
  const anywhere = random.below(Math.max(usedLength(content), 1));
  const at = anywhere - (anywhere % BYTES[kind]);
  const length = Math.min(BYTES[kind], content.length - at);
  const bytes = kind === "garbage page" ? random.bytes(length) : new Uint8Array(length);
  if (kind === "flipped bit") bytes[0] = content.readUInt8(at) ^ (1 << random.below(8));
  const descriptor = openSync(join(directory, name), "r+");
  if (kind === "truncation") ftruncateSync(descriptor, at);
  else writeSync(descriptor, bytes, 0, length, at);
  closeSync(descriptor);
  return `${kind} at byte ${at} of ${name}`;
};

const filesOf = (directory: string, target: Target, isRunning: boolean): string[] => {
  const database = currentDatabaseIn(directory);
  if (target === "database") return [`${database}.mdb`];
  const names = readdirSync(directory, { recursive: true, encoding: "utf8" }).sort();
  const files = names.filter((name) => {
    const stats = statSync(join(directory, name), { throwIfNoEntry: false });
    return stats?.isFile() && stats.size > 0;
  });
  if (target === "log") return files.filter((name) => name.startsWith(database) && name.endsWith(".journal"));
  // A lock file that is in use holds mutexes, so overwriting it would simulate faulty memory rather than a faulty disk.
  return files.filter((name) => !/\.(mdb|journal|tmp)$/.test(name) && !(isRunning && name.endsWith("-lock")));
};
