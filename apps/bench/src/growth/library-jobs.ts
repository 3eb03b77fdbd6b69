import type { Replica } from "@concordat/replica";
import { sampleAttributes, sampleUuid } from "../sample/sample-entries.js";

/** A benchmark job that calls a replica through the library. */
export interface LibraryJob {
  readonly what: string;
  readonly readsAll: boolean;
  run(replica: Replica): Promise<unknown>;
}

const drain = async (items: AsyncIterable<unknown>): Promise<void> => {
  for await (const _ of items);
};

/** Opens identical live queries, creates an entry, and waits until every query has reported it. */
const followByMany = async (replica: Replica, count: number): Promise<void> => {
  const live = Array.from({ length: count }, () =>
    replica.live({ orderBy: "name", limit: 50 })[Symbol.asyncIterator](),
  );
  await Promise.all(live.map((one) => one.next()));
  const told = live.map((one) => one.next());
  const uuid = await replica.create({ ...sampleAttributes(0), name: "a" });
  await Promise.all(told);
  await Promise.all(live.map((one) => one.return?.()));
  await replica.delete(uuid);
};

export const LIBRARY_JOBS: readonly LibraryJob[] = [
  { what: "create", readsAll: false, run: (replica) => replica.create(sampleAttributes(0)) },
  { what: "modify", readsAll: false, run: (replica) => replica.modify(sampleUuid(1), { city: "Ulm" }) },
  { what: "get", readsAll: false, run: (replica) => replica.get(sampleUuid(1)) },
  {
    what: "find by an indexed attribute",
    readsAll: false,
    run: (replica) => replica.find({ attribute: "name", value: sampleAttributes(1).name as string }),
  },
  { what: "list one page", readsAll: false, run: (replica) => replica.list({ limit: 100 }) },
  {
    what: "query one sorted page",
    readsAll: false,
    run: (replica) => replica.query({ orderBy: "name", limit: 50 }),
  },
  {
    what: "count using an index",
    readsAll: false,
    run: (replica) => replica.count({ city: sampleAttributes(1).city }),
  },
  { what: "100 identical live queries", readsAll: false, run: (replica) => followByMany(replica, 100) },
  { what: "list with a filter", readsAll: true, run: (replica) => replica.list({ filter: () => false }) },
  { what: "conflicts", readsAll: false, run: (replica) => replica.conflicts() },
  { what: "status", readsAll: false, run: async (replica) => replica.status() },
  { what: "entries", readsAll: true, run: (replica) => drain(replica.entries()) },
  { what: "count", readsAll: false, run: (replica) => replica.count() },
  { what: "digest", readsAll: true, run: (replica) => replica.digest() },
  { what: "verify", readsAll: true, run: (replica) => replica.verify() },
  { what: "backup", readsAll: true, run: (replica) => drain(replica.backup()) },
  { what: "purge", readsAll: false, run: (replica) => replica.purge() },
];
