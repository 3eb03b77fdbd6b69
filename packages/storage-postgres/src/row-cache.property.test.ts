import type { Operation } from "@concordat/storage";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { RowCache } from "./row-cache.js";

// The cache runs in front of a model of the server. The scheduler decides when each statement reaches the server, and
// when its answer arrives. Every read must return one state that the server had while the read was running.

type State = ReadonlyMap<number, number | undefined>;

const key = fc.integer({ min: 1, max: 3 });
const step = fc.oneof(
  { weight: 4, arbitrary: fc.record({ reads: fc.array(key, { minLength: 1, maxLength: 3 }) }) },
  {
    weight: 2,
    arbitrary: fc.record({
      writes: fc.array(fc.record({ key, isDeleted: fc.boolean() }), { minLength: 1, maxLength: 2 }),
      outcome: fc.constantFrom("applied", "applied", "rejected", "applied without an answer"),
    }),
  },
);
const clients = fc.array(fc.array(step, { maxLength: 12, size: "max" }), { minLength: 2, maxLength: 4 });

const bytesOf = (value: number | undefined): Uint8Array | undefined =>
  value === undefined ? undefined : Uint8Array.of(value);

describe("RowCache", () => {
  it("returns a current state during overlapping reads, failed commits and commits with an unknown outcome", async () => {
    const property = fc.property(
      fc.scheduler(),
      clients,
      fc.constantFrom(1_200, 1 << 20),
      async (scheduler, drawn, bytesMax) => {
        const travel = (): Promise<void> => scheduler.schedule(Promise.resolve());
        const states: State[] = [new Map()];
        let lastCommit: Promise<unknown> = Promise.resolve();
        let lastValue = 0;
        const cache = new RowCache(bytesMax, async (keys) => {
          const names = keys.map(([name]) => name as number);
          await travel();
          const values = names.map((name) => bytesOf(states.at(-1)?.get(name)));
          await travel();
          return values;
        });

        const read = async (names: readonly number[]): Promise<void> => {
          const first = states.length - 1;
          const keys = names.map((name) => Uint8Array.of(name));
          const reading = cache.getMany(keys);
          for (const given of keys) given.fill(0);
          const values = await reading;
          const allowed = states.slice(first).map((state) => names.map((name) => state.get(name)));
          expect(allowed).toContainEqual(values.map((value) => value?.[0]));
          for (const value of values) value?.fill(0);
        };

        const commit = (operations: readonly Operation[], outcome: string): Promise<void> =>
          cache.commit({ operations }, () => {
            const committed = lastCommit.then(async () => {
              await travel();
              const changes = operations.map(({ key, value }) => [key[0] as number, value?.[0]] as const);
              if (outcome !== "rejected") states.push(new Map([...(states.at(-1) as State), ...changes]));
              await travel();
              if (outcome !== "applied") throw new Error(outcome);
            });
            lastCommit = committed.catch(() => {});
            return committed;
          });

        const running = drawn.map(async (steps) => {
          for (const one of steps) {
            await travel();
            if ("reads" in one) await read(one.reads);
            else {
              const operations = one.writes.map(({ key, isDeleted }) => ({
                key: Uint8Array.of(key),
                value: bytesOf(isDeleted ? undefined : ++lastValue),
              }));
              await commit(operations, one.outcome).catch((error) => expect(error.message).toBe(one.outcome));
            }
          }
        });
        await scheduler.waitFor(Promise.all(running));
        await scheduler.waitFor(read([1, 2, 3]));
      },
    );
    await fc.assert(property, { numRuns: Math.max(500, fc.readConfigureGlobal().numRuns ?? 0) });
  });

  /** Returns a cache in front of a server on which every row has `valueBytes` bytes. */
  const countedCache = (bytesMax: number, valueBytes: number) => {
    const counts = { rowsRead: 0 };
    const cache = new RowCache(bytesMax, async (keys) => {
      counts.rowsRead += keys.length;
      return keys.map(() => new Uint8Array(valueBytes));
    });
    return { cache, counts };
  };

  it("reads a row from the server once, even if commits change the row", async () => {
    const { cache, counts } = countedCache(1 << 20, 1);
    const key = Uint8Array.of(1);
    await cache.getMany([key]);
    for (const value of [Uint8Array.of(7), undefined]) {
      await cache.commit({ operations: [{ key, value }] }, async () => {});
      expect(await cache.getMany([key])).toEqual([value]);
    }
    expect(counts.rowsRead).toBe(1);
  });

  it("stays within its limit, and keeps a row that is read often", async () => {
    const { cache, counts } = countedCache(100_000, 1_000);
    const keys = Array.from({ length: 250 }, (_, at) => Uint8Array.of(at + 1));
    for (const key of keys) await cache.getMany([key, Uint8Array.of(0)]);
    expect(counts.rowsRead).toBe(251);
    await cache.getMany(keys);
    const cachedRows = 250 - (counts.rowsRead - 251);
    expect(cachedRows).toBeGreaterThan(25);
    expect(cachedRows).toBeLessThanOrEqual(100);
  });
});
