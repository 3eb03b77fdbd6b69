// Two tabs and a server write at random, while transactions are rejected and the user's rights change. Each query and
// each live query must give the answer of a plain scan of the entries that `getMany` returns, which uses no index.
// The device has tiny pages and stored indexes, and its storage is slow and sometimes fails.
import { setImmediate } from "node:timers/promises";
import { subscribe } from "@concordat/client";
import type { KindReplica, Kinds, Uuid } from "@concordat/replica";
import {
  type Entry,
  type EntryKind,
  type KindQueryOptions,
  KindReader,
  MemorySource,
  type Where,
} from "@concordat/replica/portable";
import { unindexedKindsOf } from "@concordat/replica/portable/internal";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { Device, SyncWorld } from "../testing/sync-world.js";
import { withTinyPages } from "../testing/tiny-pages.js";

const validator = { "~standard": { version: 1, vendor: "test", validate: (value: unknown) => ({ value }) } } as const;

const task = {
  area: { type: "string", index: true, indexWith: ["status", "due"] },
  status: { type: "string", index: true, default: "open", indexWith: ["rank"] },
  title: { type: validator, stored: "name", ordered: true },
  rank: { type: "integer", ordered: true },
  due: { type: "date", ordered: true },
  tags: { merge: "set", ordered: true },
  votes: { merge: "counter", ordered: true },
  extra: { type: "json", ordered: true },
  parent: { reference: "task" },
} as const;

/** The client requires `rank`, so it shows the placeholder 0 for the server's entries without a rank. */
const CLIENT_KINDS = { task: { ...task, rank: { ...task.rank, required: true } } } as const;

const rank = fc.integer({ min: 1, max: 5 });
const due = fc.nat(4).map((day) => new Date(day * 86_400_000));
const tag = fc.constantFrom("a", "b", "c");
const status = fc.constantFrom("open", "done");
const title = fc.constantFrom(
  "",
  "a",
  "ab",
  "B",
  "ä",
  "green tea",
  "Teapot",
  `${"x".repeat(300)}a`,
  `${"x".repeat(300)}b`,
);
const extra = fc.constantFrom<unknown>(1, "1", true, [1, 2], [], { a: 1 }, [{ a: 1 }, { a: 2 }]);
const area = fc.constantFrom("north", "south");

const values = fc.record({ area, status, title, rank, due, tags: fc.uniqueArray(tag), extra }, { requiredKeys: [] });

const compared = <T>(value: fc.Arbitrary<T>) =>
  fc.oneof(
    value.map((eq) => ({ eq })),
    fc.array(value, { maxLength: 3 }).map((some) => ({ in: some })),
    fc.record({ gte: value, lt: value }),
    fc.record({ gt: value }),
    fc.record({ lte: value }),
    fc.record({ ne: value }),
  );

const condition: fc.Arbitrary<object> = fc.oneof(
  fc.record({ status: compared(status) }),
  fc.record({ area }),
  fc.record({ area, status }),
  fc.record({ rank: compared(rank) }),
  fc.record({ due: compared(due) }),
  fc.record({ tags: compared(tag) }),
  fc.record({ title: fc.oneof(compared(title), fc.record({ startsWith: title })) }),
  fc.record({ extra: fc.record({ eq: extra }) }),
  fc.record({ parent: fc.record({ where: fc.record({ status }) }) }),
);

const where = fc
  .array(fc.oneof(condition, condition, fc.record({ or: fc.array(condition, { maxLength: 2 }) })), { maxLength: 2 })
  .map((parts): Where => Object.assign({}, ...parts));

const direction = fc.constantFrom("asc", "desc");
const sortKey = fc.oneof(
  { weight: 6, arbitrary: fc.record({ attribute: fc.constantFrom(...Object.keys(task)), direction }) },
  { weight: 1, arbitrary: fc.record({ attribute: fc.constant("title"), direction, locale: fc.constant("de") }) },
  { weight: 1, arbitrary: fc.record({ meta: fc.constant("modifiedAt"), direction }) },
);

const query = fc.record(
  {
    where,
    orderBy: fc.oneof(
      {
        weight: 3,
        arbitrary: fc.uniqueArray(sortKey, { maxLength: 2, selector: (key) => ("meta" in key ? "" : key.attribute) }),
      },
      {
        weight: 1,
        arbitrary: fc.constantFrom(["status", "rank"], ["status", "due"], ["area", "status", "due", "rank"]),
      },
    ),
    search: fc.constantFrom("", "", "tea", "xxxb", "open TEA", "a", "1970-01-02"),
    reverse: fc.boolean(),
    missing: fc.constantFrom("omit", "last"),
    limit: fc.constantFrom(1, 2, 3, undefined),
  },
  { requiredKeys: ["where", "limit"] },
) as fc.Arbitrary<KindQueryOptions>;

const step = fc.record({
  name: fc.constantFrom("create", "create", "modify", "modify", "modify", "link", "delete", "sync", "rights"),
  by: fc.nat(2),
  at: fc.nat(30),
  values,
});

type Reads = Pick<KindReader, "query" | "count" | "totals" | "getMany">;

interface Tasks extends Reads {
  create(values: object): Promise<Uuid>;
  modify(uuid: Uuid, values: object): Promise<void>;
  delete(uuid: Uuid): Promise<void>;
  live(options: KindQueryOptions): AsyncIterable<Awaited<ReturnType<Reads["query"]>>>;
  liveTotals(options: object): AsyncIterable<unknown>;
}

const scannerOf = async (tasks: Reads, uuids: readonly Uuid[]): Promise<Reads> => {
  const entries = (await tasks.getMany(uuids)).flatMap((view): Entry[] => {
    if (view === undefined) return [];
    const { rank: ownRank, title: name, ...others } = view.attributes;
    const attributes = {
      ...others,
      kind: "task",
      ...(name !== undefined && { name }),
      ...(ownRank && { rank: ownRank }),
    };
    return [{ ...view, attributes }];
  });
  const kinds = unindexedKindsOf(CLIENT_KINDS);
  const source = new MemorySource(kinds, {
    get: (uuid: Uuid) => entries.find((one) => one.uuid === uuid),
    ofKind: () => entries,
  });
  return new KindReader(kinds.byName.get("task") as EntryKind, source);
};

/** A live query keeps the former `version` after a write that has changed no value. */
const summaryOf = ({ entries, next, previous }: Awaited<ReturnType<Reads["query"]>>) => ({
  entries: entries.map(({ attributes, uuid }) => ({ uuid, attributes })),
  next,
  previous,
});

/** Reads the first page, the page after it, and the page before that one. */
const answersOf = async (tasks: Reads, options: KindQueryOptions): Promise<unknown[]> => {
  const first = await tasks.query(options);
  const second = await tasks.query({ ...options, after: first.next });
  const back = await tasks.query({ ...options, before: second.previous });
  return [...[first, second, back].map(summaryOf), await tasks.count(options.where)];
};

const history = fc.record({
  /** One read in this many fails. */
  failurePeriod: fc.integer({ min: 5, max: 50 }),
  initial: fc.array(values, { minLength: 8, maxLength: 14 }),
  steps: fc.array(step, { minLength: 10, maxLength: 10 }),
  queries: fc.array(query, { minLength: 4, maxLength: 4 }),
});

test("a client gives the same answers with and without its indexes", async () => {
  const property = fc.property(history, async ({ failurePeriod, initial, queries, steps }) => {
    const world = new SyncWorld({ replica: { kinds: { task } } });
    try {
      const server = ((await world.addNode()).db as unknown as KindReplica<Kinds>).kinds.task as unknown as Tasks;
      const uuids: Uuid[] = [];
      for (const one of initial) uuids.push(await server.create({ area: "north", ...one }));
      const grant = (areas: string[]) => world.grant("ann", areas, { kinds: ["task"] });
      grant(["north", "south"]);
      const device = new Device(world, "ann");
      let [reads, waiting] = [0, 0];
      // A client gives up after three attempts at one read, and concurrent reads can put all three on the period.
      const failures = new WeakMap<readonly string[], number>();
      device.storage = withTinyPages(undefined, async (keys) => {
        reads += 1;
        const failed = failures.get(keys) ?? 0;
        if (reads % failurePeriod === 0 && failed < 2) {
          failures.set(keys, failed + 1);
          throw new Error("The connection to the storage was lost.");
        }
        waiting += 1;
        if (reads % 7 === 0) await setImmediate();
        waiting -= 1;
      });
      const tabs = [
        await device.openTab({ kinds: CLIENT_KINDS }),
        await device.openTab({ kinds: CLIENT_KINDS }),
      ] as const;
      const writers = [...tabs.map(({ kinds }) => kinds.task as unknown as Tasks), server];
      await tabs[0].sync();

      const followed = writers[0] as Tasks;
      const shown = queries.map((options) => {
        const latest = {
          options,
          totals: { where: options.where, of: "rank", by: "status" },
          page: {},
          rows: {} as unknown,
        };
        subscribe(followed.live(options), (result) => Object.assign(latest, { page: summaryOf(result) }));
        subscribe(followed.liveTotals(latest.totals), (rows) => Object.assign(latest, { rows }));
        return latest;
      });

      for (const { at, by, name, values: given } of steps) {
        const [tasks, uuid] = [writers[by] as Tasks, uuids[at % uuids.length] as Uuid];
        const ignoreMissing = (error: { code?: string }) => expect(error.code).toBe("entry_not_found");
        if (name === "create") uuids.push(await tasks.create({ area: "north", rank: 3, ...given }));
        if (name === "modify") await tasks.modify(uuid, { ...given, votes: { increment: 1 } }).catch(ignoreMissing);
        if (name === "link" && by < 2) await tasks.modify(uuid, { parent: uuids[0] }).catch(ignoreMissing);
        if (name === "delete" && uuid !== uuids[0]) await tasks.delete(uuid).catch(ignoreMissing);
        if (name === "rights") grant(at % 2 ? ["north"] : ["north", "south"]);
        if (name === "sync" || name === "rights") await tabs[by % 2]?.sync();

        // The transaction first reads what the other tab has written. Its own write is never stored.
        const abandoned = new Error("abandoned");
        const checking = tabs[at % 2]?.transact(async ({ kinds }) => {
          const own = kinds.task as unknown as Tasks;
          const all = [...uuids, await own.create({ area: "north", rank: 2, ...given })];
          await own.modify(uuid, given).catch(ignoreMissing);
          const scanner = await scannerOf(own, all);
          for (const one of queries) expect(await answersOf(own, one)).toEqual(await answersOf(scanner, one));
          throw abandoned;
        });
        await checking?.catch((error: unknown) => (error === abandoned ? undefined : Promise.reject(error)));

        do await setImmediate();
        while (waiting > 0);
        const scanner = await scannerOf(followed, uuids);
        for (const { options, page, rows, totals } of shown) {
          expect(await answersOf(followed, options)).toEqual(await answersOf(scanner, options));
          expect([page, rows]).toEqual([summaryOf(await scanner.query(options)), await scanner.totals(totals)]);
        }
      }
    } finally {
      await world.close();
    }
  });
  const numRuns = Math.ceil((fc.readConfigureGlobal().numRuns ?? 100) / 4);
  await fc.assert(property, { numRuns, endOnFailure: true });
});
