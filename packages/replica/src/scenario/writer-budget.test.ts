// A node that restarts too often without a boot marker keeps its writer UUID, unless there is a sign of a rollback.
import type { Uuid } from "@concordat/crdt";
import { memoryStorage } from "@concordat/storage";
import { expect, onTestFinished, test } from "vitest";
import { type Log, openReplica, type ReplicaOptions } from "../index.js";
import { goBack, photographDisk, photographDiskAlone, reboot } from "../testing/disks.js";
import {
  closeAll,
  expectConverged,
  heal,
  pullOnce,
  restart,
  type TestNode,
  topology,
} from "../testing/test-topology.js";

const HOUR_MS = 3_600_000;
const BUDGET = 6;

const writerOf = ({ replica }: TestNode) => replica.status().writerUuid;

/** Reboots the job's node `times` times, one second apart, and increments the counter after each reboot. */
const runJob = async (job: TestNode, uuid: Uuid, times = 1): Promise<void> => {
  for (let start = 0; start < times; start += 1) {
    job.clock.advance(1_000);
    await reboot(job);
    await job.replica.modify(uuid, { hits: { increment: 1 } });
  }
};

const jobAndHub = async (options: Partial<ReplicaOptions> = { writerBudget: BUDGET }) => {
  const warnings: string[] = [];
  const ignore = (): void => undefined;
  const warn = (event: string): void => {
    if (event !== "partner_failed") warnings.push(event);
  };
  const log: Log = { debug: ignore, info: ignore, warn, error: ignore };
  const nodes = await topology(["job", "hub"], { ...options, log });
  onTestFinished(() => closeAll(nodes));
  const [job, hub] = nodes as [TestNode, TestNode];
  const uuid = await job.replica.create({ hits: 0 });
  return { job, hub, nodes, uuid, warnings };
};

/** Returns a node that has exhausted its writer budget, and the writer UUID that it now reuses. */
const overBudget = async () => {
  const cluster = await jobAndHub();
  await runJob(cluster.job, cluster.uuid, BUDGET);
  return { ...cluster, kept: writerOf(cluster.job) };
};

test("a restart loop adds at most 200 version vector rows, loses no writes, and does not use other nodes' budgets", async () => {
  const { job, hub, uuid } = await jobAndHub({});
  await runJob(job, uuid, 230);
  await pullOnce(hub, job);
  expect([hub.replica.ruv().size, (await hub.replica.get(uuid))?.attributes.hits]).toEqual([200, 230]);
  await hub.replica.create({});
  const writer = writerOf(hub);
  await reboot(hub);
  expect(writerOf(hub)).not.toBe(writer);
});

test("without a writer budget, every startup generates a new writer UUID, and no warning is logged", async () => {
  const { job, uuid } = await jobAndHub({ writerBudget: false });
  await runJob(job, uuid, 205);
  expect([job.replica.ruv().size, job.replica.status().writerWarnings]).toEqual([206, undefined]);
});

test.each([0, -1, 1.5, true, "false"])("rejects the invalid writer budget %o", async (writerBudget) => {
  const opening = openReplica({ storage: memoryStorage(), writerBudget: writerBudget as number });
  await expect(opening).rejects.toMatchObject({ code: "invalid_argument" });
});

test.each([
  { hours: 5, isKept: true },
  { hours: 7, isKept: false },
  { hours: -7, isKept: false },
])(
  "a node reuses its writer UUID only if its last change is within six hours of the current time (%o)",
  async ({ hours, isKept }) => {
    const { job, kept } = await overBudget();
    job.clock.micros += hours * HOUR_MS * 1_000;
    await reboot(job);
    expect(writerOf(job) === kept).toBe(isKept);
  },
);

test("a boot marker that does not match the disk forces a new writer UUID, even if the machine reboots before a write", async () => {
  const { job, kept, nodes, uuid } = await overBudget();
  const snapshot = await photographDisk(job);
  await job.replica.modify(uuid, { hits: { increment: 1 } });
  snapshot.marker?.write(job.options.storage.marker?.read() ?? "");
  nodes[0] = await goBack(job, snapshot);
  expect(writerOf(nodes[0])).not.toBe(kept);
  await reboot(nodes[0]);
  expect(writerOf(nodes[0])).not.toBe(kept);
});

test("a storage failover forces a new writer UUID, and no write is lost", async () => {
  const { job, hub, kept, nodes, uuid } = await overBudget();
  const standby = await photographDiskAlone(job);
  await runJob(job, uuid);
  await pullOnce(hub, job);
  await job.replica.close();
  await restart(job, { storage: Object.assign(standby, { incarnation: async () => "promoted standby" }) });
  expect(writerOf(job)).not.toBe(kept);
  await runJob(job, uuid, 2);
  const writer = writerOf(job);
  await runJob(job, uuid);
  expect(writerOf(job)).toBe(writer);
  await heal(nodes);
  await expectConverged(nodes);
  expect((await hub.replica.get(uuid))?.attributes.hits).toBe(BUDGET + 4);
});

test("a node warns when its writer budget is half used and when it is exhausted, and stops warning after a week", async () => {
  const { job, uuid, warnings } = await jobAndHub();
  await runJob(job, uuid);
  expect([job.replica.status().writerWarnings, warnings]).toEqual([undefined, []]);
  await runJob(job, uuid);
  expect(job.replica.status().writerWarnings).toMatchObject([{ writers: BUDGET / 2, isReached: false }]);
  expect(warnings).toEqual(["writer_budget_near"]);
  await runJob(job, uuid, BUDGET);
  expect(job.replica.status().writerWarnings).toMatchObject([{ writers: BUDGET, isReached: true }]);
  job.clock.advance(8 * 24 * HOUR_MS);
  expect(job.replica.status().writerWarnings).toBeUndefined();
});

test("a hub reports a partner that has exhausted its writer budget, even after the hub restarts", async () => {
  const { job, hub, warnings } = await overBudget();
  for (let start = 1; start <= 2; start += 1) {
    await pullOnce(hub, job);
    expect(hub.replica.status().writerWarnings).toMatchObject([
      { origin: expect.stringContaining("job"), writers: BUDGET },
    ]);
    expect(warnings.filter((event) => event === "partner_restarts_often")).toHaveLength(start);
    await restart(hub);
  }
});
