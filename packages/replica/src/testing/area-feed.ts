import { setImmediate } from "node:timers/promises";
import { readAreaFeed } from "../database/area-feed-state.js";
import { withSnapshot } from "../database/snapshot-reads.js";
import type { ExposedStorage } from "./raw-rows.js";

/** Resolves when the background build has completed the area feed. */
export const areaFeedBuilt = async (storage: ExposedStorage): Promise<void> => {
  while ((await withSnapshot(storage.store, readAreaFeed))?.phase !== "complete") await setImmediate();
};
