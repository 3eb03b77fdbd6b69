// Each case makes one of a replica's real jobs due. The tests then hold or fail that job's steps.
import type { Uuid } from "@concordat/crdt";
import { memoryStorage, StorageError } from "@concordat/storage";
import { afterEach, describe, expect, test, vi } from "vitest";
import { type BackgroundJob, NOW } from "../database/background-job.js";
import { internalsOf } from "../internals/internals-of.js";
import { setRetention } from "../internals/retention-access.js";
import { Purging } from "../purge/purging.js";
import type { StorageFailures } from "../replication/link/storage-failures.js";
import type { HubSilence } from "../replication/site/hub-silence.js";
import { backupOf, inPieces } from "../testing/backups.js";
import { settled } from "../testing/event-loop.js";
import { Gate } from "../testing/gate.js";
import { refused } from "../testing/links.js";
import { admit, follow, give } from "../testing/sites.js";
import { restart, type TestNode, testNode } from "../testing/test-topology.js";
import { Scheduler } from "./scheduler.js";

const HOUR_MS = 3_600_000;

const KINDS = {
  order: { area: {}, zone: {}, at: { type: "date", ordered: true } },
  line: { area: {}, zone: {}, order: { reference: "order", belongs: true } },
} as const;

const databaseOf = ({ replica }: TestNode) => internalsOf(replica).queries.database;

const write = ({ replica }: TestNode): Promise<Uuid> => replica.create({ kind: "order", area: "s2" });

const changeArea = ({ replica }: TestNode, round: number): void =>
  replica.adjust({ area: round === 0 ? "area" : "zone" });

/** The ways to make each job due, in the order of the scheduler's list. `round` is 0 the first time, and then 1. */
const CASES: Record<string, (node: TestNode, round: number, job: BackgroundJob) => unknown> = {
  "the migration": (node) => {
    databaseOf(node).rejectCommits(new StorageError("store_full", "The disk is full."));
    node.replica.adjust({});
  },
  "the index build": ({ replica }, round) => replica.setSchema({ [`name${round}`]: { index: true } }),
  "the family sweep": changeArea,
  "the followers of an interrupted write": (node) => {
    const deletions = ["66666666-6666-4666-8666-666666666666" as Uuid];
    databaseOf(node).followers = { deletions, moves: [], republications: [] };
    node.replica.adjust({});
  },
  "the erasure of a withdrawn area": (node) => {
    const rights = { attribute: "area", reads: ["s2"], writes: ["s2"] };
    const site = { follows: "repl://hub", copiedAtMicros: 1, rights, withdrawal: "replaced" };
    Object.assign(databaseOf(node), { site });
    node.replica.adjust({});
  },
  "the build of the area feed": changeArea,
  "the count of waiting writes": async ({ replica }) => {
    await replica.renewServerUuid();
  },
  "the review of losses": async (node) => {
    const missing = ["66666666-6666-4666-8666-666666666666" as Uuid];
    databaseOf(node).losses = [{ id: "0123abcd", atMicros: 1, message: "Lost.", uuids: missing, missing }];
    node.replica.adjust({});
    await write(node);
  },
  "the purge": ({ replica }, round) => replica.adjust({ changelogMaxAgeMs: (round + 1) * HOUR_MS }),
  "the trim of the history": async (node) => {
    // A purge would trim the history too.
    vi.spyOn(Purging.prototype, "run").mockResolvedValue({ kind: "no-clock-heard" });
    await node.replica.setHistory({ enabled: true, bytesMax: 1 });
    await write(node);
  },
  "the end of holes in the history": (node, round) => {
    const record = "ffffffff-0001-8000-8000-000000000001" as Uuid;
    const holes = { id: "0123abcd", ranges: [{ first: record, last: record }], need: {}, named: [], sinceMicros: 1 };
    databaseOf(node).holes = { ...holes, isRepeated: false, ...(round > 0 && { isAcknowledged: true }) };
    node.replica.adjust({});
  },
  "the trial commit after a storage failure": (_node, _round, job) => {
    (job as StorageFailures).observe("repl://partner", new StorageError("store_full", "The disk is full."));
    (job as StorageFailures).observe("repl://partner");
  },
  "the storing of a hub's silence": (node, _round, job) => {
    node.replica.adjust({ switchAfterMs: 24 * HOUR_MS });
    const rights = { attribute: "area", reads: ["s2"], writes: ["s2"] };
    Object.assign(databaseOf(node), { site: { follows: "repl://hub", copiedAtMicros: 1, rights } });
    (job as HubSilence).observe("silent");
  },
  "the storing of the text indexes": async (node, round) => {
    databaseOf(node).hasTextIndexes = true;
    await node.replica.setSchema({ [`title${round}`]: {} });
  },
  "the comparison": ({ replica }) =>
    replica.setPartners([{ origin: "repl://partner", type: "pull", automaticRefresh: false, connect: refused }]),
  retention: ({ replica }) => setRetention(replica, { order: { by: "at", keepMs: HOUR_MS } }),
};

const open = async (options = {}) => {
  const start = vi.spyOn(Scheduler.prototype, "start");
  const node = await testNode("hq", { storage: memoryStorage(), attributes: {}, ...options });
  const scheduler = start.mock.contexts.at(-1) as Scheduler;
  start.mockRestore();
  await write(node);
  await settled();
  return { node, scheduler };
};

const passHour = async ({ clock }: TestNode): Promise<void> => {
  await settled();
  clock.advance(HOUR_MS);
  await settled();
};

afterEach(() => void vi.restoreAllMocks());

test("every job has a case", async () => {
  const { node, scheduler } = await open();
  expect(scheduler.jobs).toHaveLength(Object.keys(CASES).length);
  await node.replica.close();
});

describe.each(Object.entries(CASES).map(([name, makeDue], at) => ({ name, makeDue, at })))(
  "$name",
  ({ makeDue, at }) => {
    /** Returns a node on which every step of the job fails, so that the job is waiting for its next attempt. */
    const failing = async () => {
      const { node, scheduler } = await open({ kinds: KINDS });
      const job = scheduler.jobs[at] as BackgroundJob;
      const step = vi.spyOn(job, "step").mockRejectedValue(new Error("The disk is full."));
      await makeDue(node, 0, job);
      await passHour(node);
      expect(step).toHaveBeenCalled();
      step.mockClear();
      return { job, node, step };
    };

    test("is retried after a failure, until the replica closes", async () => {
      const { node, step } = await failing();
      await passHour(node);
      expect(step).toHaveBeenCalledOnce();
      await node.replica.close();
      expect(node.clock.sleepsMs).toEqual([]);
      await passHour(node);
      expect(step).toHaveBeenCalledOnce();
    });

    test("waits while the database is damaged, unless it reports the damage", async () => {
      const { job, node, step } = await failing();
      databaseOf(node).damage = { reason: "A page is damaged." };
      await passHour(node);
      expect(step).toHaveBeenCalledTimes(job.needs === "status" ? 1 : 0);
      step.mockClear();
      databaseOf(node).damage = undefined;
      node.replica.adjust({});
      await passHour(node);
      expect(step).toHaveBeenCalled();
      await node.replica.close();
    });

    test("runs again after a wake-up that arrives during its step", async () => {
      const { node, scheduler } = await open({ kinds: KINDS });
      const job = scheduler.jobs[at] as BackgroundJob;
      const [gate, realStep] = [new Gate(), job.step.bind(job)];
      const step = vi.spyOn(job, "step").mockImplementationOnce((locked) => realStep(locked).then(() => gate.pass()));
      await makeDue(node, 0, job);
      await passHour(node);
      await gate.reached;
      await makeDue(node, 1, job);
      await passHour(node);
      expect(step).toHaveBeenCalledOnce();
      gate.open();
      await settled();
      expect(step.mock.calls.length).toBeGreaterThan(1);
      await node.replica.close();
    });
  },
);

test("a job that is stuck in its step delays no other job", async () => {
  const { node, scheduler } = await open();
  const [gate, retention] = [new Gate(), scheduler.jobs.at(-1) as BackgroundJob];
  vi.spyOn(retention, "dueAtMs").mockReturnValue(NOW);
  vi.spyOn(retention, "step").mockImplementation(() => gate.pass());
  node.replica.adjust({ area: "area" });
  await gate.reached;
  await vi.waitFor(() => expect(databaseOf(node).state.areaFeed?.phase).toBe("complete"));
  await node.replica.close();
  gate.open();
});

test("a step that has waited for the write lock does nothing if the database has been damaged meanwhile", async () => {
  const { node } = await open();
  const gate = new Gate();
  const holding = node.replica.transact(() => gate.pass());
  await gate.reached;
  node.replica.adjust({ area: "area" });
  databaseOf(node).damage = { reason: "A page is damaged." };
  gate.open();
  await holding;
  await settled();
  expect(databaseOf(node).state.areaFeed).toBeUndefined();
  await node.replica.close();
});

test("a commit on a node without sites, history or losses asks no job whether it is due", async () => {
  const { node, scheduler } = await open();
  const asked = scheduler.jobs.map((job) => vi.spyOn(job, "dueAtMs"));
  await write(node);
  for (const spy of asked) expect(spy).not.toHaveBeenCalled();
  await node.replica.close();
});

test("no timer of a job keeps the process alive", async () => {
  const { node, scheduler } = await open({ kinds: KINDS });
  const sleep = vi.spyOn(node.clock, "sleep");
  for (const job of scheduler.jobs) {
    vi.spyOn(job, "dueAtMs").mockReturnValue(NOW);
    vi.spyOn(job, "step").mockRejectedValue(new Error("The disk is full."));
  }
  scheduler.wake();
  await settled();
  expect(sleep.mock.calls.map(([, , isIdle]) => isIdle)).toEqual(scheduler.jobs.map(() => true));
  await node.replica.close();
});

test("a waiting write is counted even if the jobs are woken just before its commit", async () => {
  const { node: hq, scheduler } = await open();
  const site = await testNode("s1", { attributes: {} });
  admit(hq, [site]);
  const uuid = await hq.replica.create({ area: "s2" });
  const backup = await backupOf(hq);
  await hq.replica.modify(uuid, { area: "s1" });
  await follow(site, hq);
  await site.replica.modify(uuid, { note: "paid" });
  // The restore loses the move, so the site's write now concerns another site's entry.
  await hq.replica.restore({ backup: inPieces(backup), discardLocalChanges: true });
  await follow(site, hq);
  const { store } = databaseOf(hq);
  const commit = store.commit.bind(store);
  store.commit = async (batch) => {
    scheduler.wake();
    await settled();
    return commit(batch);
  };
  await give(site, hq);
  await vi.waitFor(() => expect(hq.replica.status().waitingWrites).toEqual({ entries: 1, sites: ["repl://s1"] }));
  await Promise.all([hq.replica.close(), site.replica.close()]);
});

test("an overdue purge starts only after the application has had a turn to add its partners", async () => {
  const { node } = await open({ changelogMaxAgeMs: HOUR_MS });
  await passHour(node);
  await node.replica.close();
  node.clock.advance(2 * HOUR_MS);
  const run = vi.spyOn(Purging.prototype, "run");
  await restart(node);
  await settled();
  expect(run).not.toHaveBeenCalled();
  node.clock.advance(0);
  await settled();
  expect(run).toHaveBeenCalledOnce();
  await node.replica.close();
});
