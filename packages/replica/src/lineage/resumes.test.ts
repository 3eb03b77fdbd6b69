import type { Uuid } from "@concordat/crdt";
import type { Message } from "@concordat/protocol";
import type { Storage } from "@concordat/storage";
import { afterEach, beforeEach, describe, expect, onTestFinished, test } from "vitest";
import { seededRandom } from "../../../../scripts/testing/seeded-random.js";
import { outcomeOf } from "../api/failed-outcome.js";
import { encodeWritten } from "../database/rows.js";
import { goBack, photographDisk, reboot } from "../testing/disks.js";
import { admit, follow } from "../testing/sites.js";
import {
  closeAll,
  createEntries,
  dial,
  expectConverged,
  heal,
  pullOnce,
  restart,
  type TestNode,
  testNode,
  topology,
} from "../testing/test-topology.js";
import { tampered } from "../testing/wire.js";

const HOUR_MS = 3_600_000;

let a: TestNode;
let b: TestNode;
let c: TestNode;
let counter: Uuid;

beforeEach(async () => {
  [a, b, c] = (await topology(["a", "b", "c"])) as [TestNode, TestNode, TestNode];
  counter = await a.replica.create({ hits: 10 });
  for (const _ of ["the write", "its confirmation"]) await heal([a, b, c]);
});
afterEach(() => closeAll([a, b, c]));

const pass = (ms: number): void => {
  for (const { clock } of [a, b, c]) clock.advance(ms);
};
const jump = (ms: number): void => {
  a.clock.micros += ms * 1_000;
};
const add = (increment: number) => a.replica.modify(counter, { hits: { increment } });
const writerOfA = () => a.replica.status().writerUuid;
const lossesOf = ({ replica }: TestNode) => replica.status().losses ?? [];

/** Takes a snapshot of A, which then adds 5 that only B receives. An hour passes. */
const snapshotAndContinue = async (): Promise<Storage> => {
  const snapshot = await photographDisk(a);
  pass(HOUR_MS / 2);
  await add(5);
  await pullOnce(b, a);
  pass(HOUR_MS / 2);
  return snapshot;
};

/** Resumes A with the snapshot's clock. */
const resume = async (snapshot: Storage): Promise<void> => {
  jump(-HOUR_MS);
  a = await goBack(a, snapshot);
};

/** C relays A's new writes to B, which replaces the evidence in B's version vector. */
const relay = async (): Promise<void> => {
  await pullOnce(c, a);
  await pullOnce(b, c);
};

describe("a jump of the clock", () => {
  test("makes a resume an ordinary rollback, even if the new writes are relayed first", async () => {
    await resume(await snapshotAndContinue());
    jump(HOUR_MS);
    await add(1);
    await relay();
    await heal([a, b, c]);
    await expectConverged([a, b, c]);
    expect((await c.replica.get(counter))?.attributes.hits).toBe(16);
    expect([a, b, c].flatMap(lossesOf)).toEqual([]);
  });

  test("gives two resumes different writers, although they draw the same random bytes", async () => {
    const writers = new Set();
    for (const hours of [1, 2]) {
      await restart(a, { random: seededRandom(1) });
      jump(hours * HOUR_MS);
      await add(1);
      writers.add(writerOfA());
    }
    expect(writers.size).toBe(2);
  });

  test("keeps the writer after a suspend, a small correction, a step back or a stall", async () => {
    let suspendedMs = 0;
    const { clock } = a;
    const uptimeMs = (): number => clock.monotonicMs() + suspendedMs;
    await restart(a, { clock: { ...clock, wallMicros: () => clock.wallMicros(), uptimeMs } });
    const writer = writerOfA();
    const suspend = (ms: number): void => {
      suspendedMs += ms;
      jump(ms);
    };
    for (const event of [() => suspend(HOUR_MS), () => jump(4_000), () => jump(-60_000), () => pass(HOUR_MS)]) {
      event();
      await add(1);
      expect(writerOfA()).toBe(writer);
    }
    jump(HOUR_MS);
    await add(1);
    expect(writerOfA()).not.toBe(writer);
  });

  test("raises no alarm once the former writer's commits have been purged", async () => {
    await add(1);
    await pullOnce(b, a);
    jump(10_000);
    await add(1);
    await pullOnce(c, a);
    pass(15 * 24 * HOUR_MS);
    await outcomeOf(a.replica.purge());
    await heal([a, b, c]);
    expect(lossesOf(a)).toEqual([]);
  });

  test("costs at most seven writers a week", async () => {
    const jumpOften = async (): Promise<number> => {
      const { size } = a.replica.ruv();
      for (let count = 0; count < 20; count += 1) {
        jump(10_000);
        await add(1);
      }
      return a.replica.ruv().size - size;
    };
    expect(await jumpOften()).toBe(7);
    pass(7 * 24 * HOUR_MS);
    expect(await jumpOften()).toBe(7);
    expect(a.replica.status().writerWarnings).toBeUndefined();
  });

  test("does not disturb a running verification", async () => {
    await createEntries(a, 600);
    const writes: Promise<unknown>[] = [];
    const onProgress = (): void => {
      jump(10_000);
      writes.push(add(1));
    };
    expect((await a.replica.verify({ onProgress })).problems).toEqual([]);
    await Promise.all(writes);
  });
});

describe("a fork is reported", () => {
  const FORK = { message: expect.stringMatching(/snapshot.*repl:\/\/b/) };

  test("if only a cursor reveals it, once, and across a restart", async () => {
    a = await goBack(a, await snapshotAndContinue());
    await add(1);
    await relay();
    await pullOnce(b, a);
    await restart(a);
    expect(lossesOf(a)).toMatchObject([FORK]);
    await a.replica.acknowledgeLoss(lossesOf(a)[0]?.id ?? "");
    await heal([a, b, c]);
    expect(lossesOf(a)).toEqual([]);
  });

  test("even after a site has claimed a fork that reaches into the future", async () => {
    const site = await testNode("s1");
    onTestFinished(() => site.replica.close());
    admit(a, [site]);
    await follow(site, a);
    await add(1);
    const written = encodeWritten(writerOfA() ?? a.replica.serverUuid, { at: 2 * a.clock.micros, hash: 1n });
    const forge = (message: Message): Message =>
      "cursor" in message && message.cursor ? { ...message, cursor: { ...message.cursor, written } } : message;
    await outcomeOf(site.replica.pullFrom(tampered(dial(site, a), forge)));
    await pullOnce(site, a);
    await a.replica.acknowledgeLoss(lossesOf(a)[0]?.id ?? "");
    await heal([a, b, c]);

    a = await goBack(a, await snapshotAndContinue());
    await add(1);
    await relay();
    await pullOnce(b, a);
    expect(lossesOf(a)).toMatchObject([FORK]);
  });

  test("if the witness has received only a part of a stream", async () => {
    const snapshot = await photographDisk(a);
    pass(1_000);
    await add(5);
    await createEntries(a, 10);
    expect(await pullOnce(b, a, { afterFrames: 6 })).toBe("cut");
    expect((await b.replica.get(counter))?.attributes.hits).toBe(15);
    pass(1_000);
    a = await goBack(a, snapshot);
    await add(1);
    await relay();
    await pullOnce(b, a);
    expect(lossesOf(a)).toMatchObject([FORK]);
  });

  test("if the node has written before it set its clock", async () => {
    await resume(await snapshotAndContinue());
    await add(1);
    jump(HOUR_MS);
    await add(2);
    await heal([a, b, c]);
    expect(lossesOf(a)).toMatchObject([FORK]);
  });

  test.each([0, 1])("by its healing only if changes have to move (%i writes)", async (writes) => {
    a = await goBack(a, await snapshotAndContinue());
    await (writes > 0 && add(1));
    expect(await pullOnce(a, b)).toMatchObject({ kind: "forked" });
    await restart(a);
    expect(lossesOf(a)).toHaveLength(writes);
  });

  test("but a rollback with a reboot is not", async () => {
    a = await goBack(a, await snapshotAndContinue());
    await reboot(a);
    await add(1);
    await relay();
    await heal([a, b, c]);
    expect(lossesOf(a)).toEqual([]);
  });
});
