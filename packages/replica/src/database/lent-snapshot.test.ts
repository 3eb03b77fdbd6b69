import { setImmediate as turn } from "node:timers/promises";
import { memoryStorage } from "@concordat/storage";
import * as fc from "fast-check";
import { expect, it, test } from "vitest";
import { openReplica } from "../index.js";
import { REPLICA_LIMITS } from "../runtime/replica-limits.js";
import { type ManualClock, manualClock } from "../testing/manual-clock.js";

const IDLE_MS = REPLICA_LIMITS.readerIdleMsMax;
const ENTRIES = 12;

/** Advances the clock in steps, so that timers fire in between. */
const pass = async (clock: ManualClock, ms: number): Promise<void> => {
  const step = IDLE_MS / 4;
  for (let left = ms; left > 0; left -= step) {
    clock.advance(Math.min(left, step));
    await turn();
  }
};

const openFilled = async () => {
  const clock = manualClock();
  const replica = await openReplica({ storage: memoryStorage(), clock });
  await replica.transact(async (tx) => {
    for (let number = 0; number < ENTRIES; number += 1) await tx.create({ number });
  });
  return { clock, replica };
};

test("a snapshot stays open for a slow reader, but expires with an error for an idle reader", async () => {
  const { clock, replica } = await openFilled();
  // The timer that monitors commits stops when there have been no commits for a while.
  await pass(clock, IDLE_MS);
  const pauses = fc.array(fc.constantFrom(0, 0.5, 0.9, 2.5), { minLength: ENTRIES, maxLength: ENTRIES });
  await fc.assert(
    fc.property(pauses, async (lengths) => {
      const asleepBefore = clock.sleepsMs.length;
      const read = async (): Promise<number> => {
        let count = 0;
        for await (const _ of replica.entries()) {
          await pass(clock, (lengths[count] ?? 0) * IDLE_MS);
          count += 1;
        }
        return count;
      };
      const standsAt = lengths.findIndex((length) => length > 2);
      if (standsAt === -1) expect(await read()).toBe(ENTRIES);
      else await expect(read()).rejects.toMatchObject({ code: "read_expired" });
      expect(clock.sleepsMs.length).toBe(asleepBefore);
    }),
    { numRuns: 60 },
  );
  await replica.close();
});

it("a backup expires when its reader is inactive", async () => {
  const { clock, replica } = await openFilled();
  const backup = replica.backup()[Symbol.asyncIterator]();
  // Read the signature, the header and the first rows.
  for (const _ of [1, 2, 3]) expect((await backup.next()).done).toBe(false);
  await pass(clock, 3 * IDLE_MS);
  await expect(backup.next()).rejects.toMatchObject({ code: "read_expired" });
  await replica.close();
});
