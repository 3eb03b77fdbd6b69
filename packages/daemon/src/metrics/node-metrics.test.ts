import { setImmediate } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { statusJson } from "@concordat/http-api/json";
import { openReplica } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { expect, test } from "vitest";
import type { NodeStatus } from "../admin/node-status.js";
import { conflictCount } from "./conflict-count.js";
import { createNodeMetrics, type MetricSources } from "./node-metrics.js";

setFlagsFromString("--expose-gc");
const collectGarbage: () => void = runInNewContext("gc");

/** Opens a replica, scrapes it once, and closes it. */
const scrapeOnce = async (countConflicts?: MetricSources["countConflicts"]) => {
  const replica = await openReplica({ storage: memoryStorage() });
  const metrics = createNodeMetrics();
  metrics.serve({
    status: () => ({ ...statusJson(replica.status(), "1.0.0"), refusedConnections: [] }) as unknown as NodeStatus,
    countConflicts: countConflicts ?? conflictCount(replica, () => 0),
  });
  const text = await metrics.text();
  await replica.close();
  return { text, replica: new WeakRef(replica) };
};

test("the number of conflicts comes with its age, and is absent without a count", async () => {
  const samples = ({ text }: { text: string }) => text.match(/^concordat_conflicts.*/gm);
  expect(samples(await scrapeOnce())).toEqual(["concordat_conflicts 0", "concordat_conflicts_age_seconds 0"]);
  expect(samples(await scrapeOnce(async () => undefined))).toBeNull();
});

test("closed replicas are collected although they were scraped", async () => {
  const scrapes = [await scrapeOnce(), await scrapeOnce(), await scrapeOnce()];
  for (const { text } of scrapes) expect(text).toMatch(/^process_cpu_seconds_total \d/m);
  const countKept = async (): Promise<number> => {
    await setImmediate();
    collectGarbage();
    return scrapes.filter(({ replica }) => replica.deref()).length;
  };
  await expect.poll(countKept, { timeout: 5_000 }).toBe(0);
});
