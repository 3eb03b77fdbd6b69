import { rm } from "node:fs/promises";
import { writeSynced } from "@concordat/storage/durable-files";
import { isDiskFull } from "@concordat/storage/operating-system";
import { damageError, isDamage } from "./medium-error.js";
import { type SectorFile, withSectorFile } from "./sector-file.js";
import { pause } from "./thread-share.js";

/** The pauses before a block that the disk could not read is tried again. */
const RETRY_PAUSES_MS = [100, 1_000, 4_000];

/**
 * Runs `inspect` on the file `path`, and tells damage from passing faults. Wrong bytes are damage if a second attempt
 * also finds damage. An unreadable block is damage if it stays unreadable for several seconds, on a disk that still
 * accepts writes.
 *
 * @param inspect Throws an error with `isDamage` if it finds wrong bytes. It may be called several times.
 */
export const confirmDamage = async <T>(path: string, inspect: (file: SectorFile) => T | Promise<T>): Promise<T> => {
  const pausesMs = [...RETRY_PAUSES_MS];
  let wasDamaged = false;
  for (;;) {
    const outcome = await withSectorFile(path, (file) => attempt(file, inspect));
    if (outcome.kind === "intact") return outcome.result;
    if (outcome.kind === "damaged" && wasDamaged) throw outcome.error;
    wasDamaged = outcome.kind === "damaged";
    const pauseMs = wasDamaged ? 1 : pausesMs.shift();
    if (pauseMs === undefined) break;
    await pause(pauseMs);
  }
  await assertDiskWorks(`${path}.read-probe`);
  throw damageError(path, "the disk cannot read a part of it");
};

type Outcome<T> =
  | { readonly kind: "intact"; readonly result: T }
  | { readonly kind: "damaged"; readonly error: unknown }
  | { readonly kind: "unreadable" };

const attempt = async <T>(file: SectorFile, inspect: (file: SectorFile) => T | Promise<T>): Promise<Outcome<T>> => {
  try {
    const result = await inspect(file);
    return file.hasUnreadableBlocks ? { kind: "unreadable" } : { kind: "intact", result };
  } catch (error) {
    if (!isDamage(error)) throw error;
    return file.hasUnreadableBlocks ? { kind: "unreadable" } : { kind: "damaged", error };
  }
};

/** Throws the system's error if the whole disk has failed or is disconnected. */
const assertDiskWorks = async (probe: string): Promise<void> => {
  try {
    await writeSynced(probe, "probe");
  } catch (error) {
    if (!isDiskFull(error)) throw error;
  } finally {
    await rm(probe, { force: true }).catch(() => undefined);
  }
};
