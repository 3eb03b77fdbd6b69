import { statusJson } from "@concordat/http-api/json";
import { openReplica } from "@concordat/replica";
import { internalsOf } from "@concordat/replica/internal";
import { memoryStorage } from "@concordat/storage";
import { expect, onTestFinished, test } from "vitest";
import type { NodeStatus } from "../admin/node-status.js";
import { STATUS_METRICS } from "./status-metrics.js";

test("a client's gap is counted and names its user, and the node stays ready", async () => {
  const replica = await openReplica({ storage: memoryStorage() });
  onTestFinished(() => replica.close());
  const status = () => statusJson(replica.status(), "1.0.0") as NodeStatus;
  const read = (metric: string) => STATUS_METRICS.find(({ name }) => name === metric)?.read(status())[0]?.value;
  expect(read("concordat_sync_gaps")).toBe(0);

  const gap = { user: "ann", device: "till", first: 2, last: 3 };
  await internalsOf(replica).lossReports.observeGap({ gap, awaited: undefined });
  expect([read("concordat_sync_gaps"), read("concordat_ready")]).toEqual([1, 1]);
  expect(status().conditions).toMatchObject([{ code: "writes-lost", message: expect.stringContaining('"ann"') }]);

  for (let at = 1; at < 40; at += 1)
    await internalsOf(replica).lossReports.observeGap({ gap: { ...gap, device: `till ${at}` }, awaited: undefined });
  expect(read("concordat_sync_gaps")).toBe(40);
});
