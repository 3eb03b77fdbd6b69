import type { ConflictJson } from "@concordat/http-api/json";
import { useEffect, useState } from "preact/hooks";
import { withChange } from "../model/data/entry-change.js";
import type { ChangeFeed, OnChange } from "./change-feed.js";
import { DaemonProblem } from "./daemon-problem.js";
import type { DataApi, ReadEntry } from "./data-api.js";
import { keepReading } from "./keep-reading.js";

export type EntryReading =
  | { readonly kind: "reading" }
  | { readonly kind: "found"; readonly read: ReadEntry; readonly conflicts: readonly ConflictJson[] }
  /** The entry was deleted or never existed. A deleted entry can still have a deletion conflict. */
  | { readonly kind: "missing"; readonly message: string; readonly conflicts: readonly ConflictJson[] }
  | { readonly kind: "failed"; readonly message: string };

const RELOADED_EVERY_MS = 50;

/** Loads an entry with its conflicts, and reloads it whenever it changes. */
export const useEntry = (api: DataApi, feed: ChangeFeed, uuid: string): EntryReading => {
  const [reading, setReading] = useState<EntryReading>({ kind: "reading" });
  useEffect(() => {
    setReading({ kind: "reading" });
    const isAffected = (...[changed, own]: Parameters<OnChange>): boolean => {
      if (own)
        setReading((now) =>
          now.kind === "found" ? { ...now, read: { ...now.read, entry: withChange(now.read.entry, own) } } : now,
        );
      return changed === undefined || changed === uuid;
    };
    return keepReading(feed, { leastMs: RELOADED_EVERY_MS, isAffected }, async (signal) => {
      const next = await readOnce(api, uuid, signal);
      // Keep showing the previous data while the server is unreachable.
      if (!signal.aborted)
        setReading((before) => (next.kind === "failed" && before.kind !== "reading" ? before : next));
    });
  }, [api, feed, uuid]);
  return reading;
};

const readOnce = async (api: DataApi, uuid: string, signal: AbortSignal): Promise<EntryReading> => {
  const conflictsOf = async (): Promise<readonly ConflictJson[]> => (await api.conflictsOf(uuid, signal)).conflicts;
  try {
    const [read, conflicts] = await Promise.all([api.entry(uuid, signal), conflictsOf()]);
    return { kind: "found", read, conflicts };
  } catch (error) {
    const message = error instanceof Error ? error.message : String(error);
    const status = error instanceof DaemonProblem ? error.status : undefined;
    if (status !== 404 && status !== 410) return { kind: "failed", message };
    return { kind: "missing", message, conflicts: await conflictsOf().catch(() => []) };
  }
};
