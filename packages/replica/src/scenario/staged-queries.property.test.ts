// Repeats queries between the writes of one large transaction, which makes it follow them instead of starting again.
import { memoryStorage } from "@concordat/storage";
import * as fc from "fast-check";
import { expect, onTestFinished, test, vi } from "vitest";
import { defineKinds, type KindReplica, openReplica, type Uuid } from "../index.js";
import { WrittenEntries } from "../query/written-entries.js";
import { countingStorage, readsOf } from "../testing/counted-reads.js";

const kinds = defineKinds({
  task: {
    area: { type: "string", index: true },
    code: { type: "string", index: true },
    points: { type: "integer", ordered: true },
  },
});

interface Task {
  readonly area: string;
  readonly points: number;
}

const times = <T>(length: number, make: (at: number) => T): T[] => Array.from({ length }, (_, at) => make(at));
/** The HTTP API passes a filter to a kind, although the types of kinds do not offer one. */
const filterBy = (filter: (entry: { attributes: Partial<Task> }) => boolean): object => ({ filter });
const BY_AREA = { by: "area" } as const;
const task = fc.record({ area: fc.constantFrom("north", "south"), points: fc.nat(9) });

test("counts and pages agree with a plain list after each write", async () => {
  const step = fc.record({ write: fc.constantFrom("create", "modify", "modify", "delete"), at: fc.nat(), task });
  const tasks = fc.array(task, { maxLength: 40, size: "max" });
  const steps = fc.array(step, { minLength: 30, maxLength: 50 });
  await fc.assert(
    fc.property(tasks, steps, async (stored, writes) => {
      const db = await openReplica({ storage: memoryStorage(), kinds });
      const model = new Map<Uuid, Task>();
      for (const one of stored) model.set(await db.kinds.task.create({ ...one }), one);
      await db.transact(async ({ kinds }) => {
        for (const [number, { write, at, task }] of writes.entries()) {
          const uuid = write === "create" ? undefined : [...model.keys()][at % model.size];
          if (uuid === undefined) model.set(await kinds.task.create({ ...task }), task);
          else if (write === "delete") await kinds.task.delete(uuid).then(() => model.delete(uuid));
          else await kinds.task.modify(uuid, { ...task }).then(() => model.set(uuid, task));
          if (number % 3 === 1) continue;

          const high = [...model].filter(([, { points }]) => points >= 3);
          expect(await kinds.task.count({ points: { gte: 3 } })).toBe(high.length);
          const equal = [...model.values()].filter(({ points }) => points === task.points);
          expect(await kinds.task.count({ points: task.points })).toBe(equal.length);
          const sorted = high.sort(([a, one], [b, other]) => one.points - other.points || (a < b ? -1 : 1));
          const options = { where: { points: { gte: 3 } }, orderBy: "points", limit: 3 } as const;
          const first = await kinds.task.query(options);
          const second = first.next ? await kinds.task.query({ ...options, after: first.next }) : { entries: [] };
          const found = [...first.entries, ...second.entries].map((entry) => entry.uuid);
          expect(found).toEqual(sorted.slice(0, 6).map(([one]) => one));
          const hasParity = ({ attributes }: { attributes: Partial<Task> }) =>
            Number(attributes.points) % 2 === number % 2;
          const filtered = await kinds.task.query({ ...options, ...filterBy(hasParity) });
          const accepted = sorted.filter(([, attributes]) => hasParity({ attributes }));
          expect(filtered.entries.map((entry) => entry.uuid)).toEqual(accepted.slice(0, 3).map(([one]) => one));
          for (const area of ["north", "south"]) {
            const points = [...model.values()].flatMap((one) => (one.area === area ? one.points : []));
            const found = await kinds.task.query({ search: area, searchIn: ["area"] });
            const [sums, maxima] = [await kinds.task.sum("points", BY_AREA), await kinds.task.max("points", BY_AREA)];
            const expected =
              points.length > 0 ? [points.reduce((a, b) => a + b), Math.max(...points)] : [undefined, undefined];
            expect([found.entries.length, sums.get(area), maxima.get(area)]).toEqual([points.length, ...expected]);
          }
          const lowest = await kinds.task.query({ limit: 2 });
          expect(lowest.entries.map((entry) => entry.uuid)).toEqual([...model.keys()].sort().slice(0, 2));
        }
      });
      await db.close();
    }),
    { numRuns: 30 },
  );
}, 120_000);

// Totals and searches read the stored entries in every call, as they do outside a transaction.
type Tasks = KindReplica<typeof kinds>["kinds"]["task"];

test.for<
  [
    name: string,
    read: (tasks: Pick<Tasks, "count" | "first" | "max" | "sum">, at: number) => Promise<unknown>,
    isScanning?: true,
  ]
>([
  [
    "a lookup whose first condition matches every entry",
    (tasks, at) => tasks.first({ where: { area: "north", code: `c${at}` } }),
  ],
  ["a count of one value", (tasks, at) => tasks.count({ code: `c${at}` })],
  ["a count of all entries", (tasks) => tasks.count({ area: "north" })],
  ["a sorted query", (tasks) => tasks.first({ orderBy: "points", reverse: true })],
  ["a sum", (tasks) => tasks.sum("points", { where: { code: { startsWith: "c" } } }), true],
  ["a maximum by group", (tasks) => tasks.max("points", BY_AREA), true],
  ["a search", (tasks) => tasks.first({ search: "absent" }), true],
  ["a filter that most entries pass", (tasks) => tasks.first(filterBy(() => true))],
])("%s examines only a few of the transaction's writes", async ([, read, isScanning]) => {
  const db = await openReplica({ storage: countingStorage(), kinds });
  onTestFinished(() => db.close());
  await Promise.all(times(300, (at) => db.kinds.task.create({ area: "north", code: `c${at}`, points: at })));
  const examine = vi.spyOn(WrittenEntries.prototype, "stateOf");
  onTestFinished(() => examine.mockRestore());
  const { entries } = await readsOf(() =>
    db.transact(async ({ kinds }) => {
      for (let at = 0; at < 300; at += 1) {
        await read(kinds.task, at);
        await kinds.task.create({ area: "north", code: `c${at}`, points: at });
      }
    }),
  );
  // Examining every write in each call would take 45,000 steps.
  expect(examine.mock.calls.length + (isScanning ? 0 : entries)).toBeLessThan(9_000);
});
